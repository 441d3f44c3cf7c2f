package io.althing.node.maintenance;

import io.althing.node.ApplyStep;
import io.althing.node.SkipResult;
import io.althing.node.SkipState;
import io.althing.node.condition.ApplyHealth;
import io.althing.node.environment.Environment;
import io.althing.node.environment.PeerMessage;
import io.althing.node.recovery.SkippedCommands;
import io.althing.raft.Raft;
import io.althing.raft.RaftInput;
import io.althing.raft.RaftRole;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.MemberId;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Lets the members agree to skip a command that blocks them. They cannot use the log for that,
/// because they cannot apply it. Used on the core thread only, unless noted.
///
/// 1. The member that has the operator's request asks all members for their [SkipState].
/// 2. It decides only if a majority of the voters is blocked, and no member reports that it has
///    applied the command.
/// 3. It saves the decision, and announces it. A member that learns of a decision does the same.
///    Members also announce their decisions on each new connection, so late members learn them.
/// 4. A member that learns of the decision after it has passed the entry serves no linearizable
///    read until a majority has confirmed its state. If its state differs, it stops.
///
/// Members never decide by themselves. A member that is blocked now may have applied the command
/// and responded to the client before a crash, so only an operator may accept the loss.
public final class SkipAgreement {
    private static final System.Logger LOG = System.getLogger(SkipAgreement.class.getName());
    private static final long QUERY_NANOS = 500_000_000L;

    /// How long a request waits for the members in each of its two phases.
    private static final long PHASE_NANOS = 2_000_000_000L;

    /// How long a member that must restart stays up, so that its last messages leave.
    private static final long EXIT_NANOS = 1_000_000_000L;

    /// The size of the committed entries that a blocked member keeps in memory while the other
    /// members go on.
    private static final long BACKLOG_BYTES_MAX = 8 << 20;

    /// What the agreement needs from the other parts of its member.
    public interface Host {
        /// Returns the step at which this member is blocked, or null.
        @Nullable
        ApplyStep blockedAt();

        /// Returns whether readers see all changes of users and roles that this member has applied.
        boolean areUsersCurrent();

        long appliedIndex();

        /// Lets the apply thread try again.
        void resume();

        /// Runs a task on the core thread. Thread-safe.
        void post(Runnable task);

        void step(RaftInput input);

        String nameOf(MemberId id);
    }

    /// The states that the members have reported for one step.
    private record Poll(ApplyStep step, SortedMap<MemberId, SkipState> states) {
        Poll(ApplyStep step) {
            this(step, new TreeMap<>());
        }

        List<MemberId> membersWith(Predicate<SkipState> condition) {
            return states.keySet().stream()
                    .filter(id -> states.get(id) instanceof SkipState state && condition.test(state))
                    .toList();
        }
    }

    private record Request(
            Poll poll, boolean ignoresAbsent, Consumer<SkipResult> reply, boolean isDecided, long deadlineNanos) {}

    private final Raft raft;
    private final Environment environment;
    private final ApplyHealth health;
    private final SkippedCommands skipped;
    private final StateHashCheck stateCheck;
    private final Host host;

    /// The decisions that this member has learned since its start, or is saving now.
    private final List<ApplyStep> learned = new ArrayList<>();

    /// The poll for the step at which this member is blocked.
    private @Nullable Poll own;

    private @Nullable Request request;
    private @Nullable Long exitNanos;
    private long queryNanos;
    private long backlogBytes;
    private volatile boolean isBacklogFull;

    public SkipAgreement(
            Raft raft, Environment environment, SkippedCommands skipped, StateHashCheck stateCheck, Host host) {
        this.raft = raft;
        this.environment = environment;
        this.health = environment.condition().apply();
        this.skipped = skipped;
        this.stateCheck = stateCheck;
        this.host = host;
        this.queryNanos = now();
    }

    /// See [io.althing.node.Member#skip].
    public void request(ApplyStep step, boolean ignoresAbsent, Consumer<SkipResult> reply) {
        if (request != null) {
            reply.accept(new SkipResult.Refused("another request to skip a command is in progress: try again"));
        } else if (!host.areUsersCurrent() && host.blockedAt() != null) {
            reply.accept(new SkipResult.Refused(
                    "this member hangs before a change of users has taken effect: use another member"));
        } else {
            request = new Request(new Poll(step), ignoresAbsent, reply, false, now() + PHASE_NANOS);
            query(request.poll);
        }
    }

    public void onQuery(MemberId from, ApplyStep step) {
        environment.peerNetwork().send(from, new PeerMessage.SkipReport(step, stateOf(step)));
    }

    public void onReport(MemberId from, ApplyStep step, SkipState state) {
        if (state.isDecided()) {
            learn(step);
        }
        if (own != null && own.step.equals(step)) {
            own.states.put(from, state);
        }
        if (request != null && request.poll.step.equals(step)) {
            request.poll.states.put(from, state);
        }
    }

    /// Announces all decisions to a member that may have missed them. Thread-safe.
    public void connected(MemberId peer) {
        for (ApplyStep step : skipped.steps()) {
            environment.peerNetwork().send(peer, new PeerMessage.SkipReport(step, SkipState.SKIPS));
        }
    }

    private SkipState stateOf(ApplyStep step) {
        if (skipped.steps().contains(step)) {
            return skipped.needsRestart() ? SkipState.SKIPS_AFTER_RESTART : SkipState.SKIPS;
        }
        if (host.blockedAt() instanceof ApplyStep blocked && blocked.isInEntryOf(step)) {
            return step.covers(blocked) ? SkipState.BLOCKED : SkipState.BLOCKED_NEARBY;
        }
        return host.appliedIndex() >= step.index() ? SkipState.APPLIED : SkipState.BEHIND;
    }

    private void query(Poll poll) {
        poll.states.put(raft.status().self(), stateOf(poll.step));
        sendToOthers(new PeerMessage.SkipQuery(poll.step));
    }

    private void sendToOthers(PeerMessage message) {
        for (MemberId id : members()) {
            if (!id.equals(raft.status().self())) {
                environment.peerNetwork().send(id, message);
            }
        }
    }

    private void learn(ApplyStep step) {
        if (skipped.steps().contains(step) || learned.contains(step)) {
            return;
        }
        learned.add(step);
        if (host.appliedIndex() >= step.index()) {
            saved(step, SkipState.APPLIED);
            return;
        }
        environment.background().execute(() -> {
            try {
                SkipState state = skipped.add(step);
                host.post(() -> saved(step, state));
            } catch (IOException e) {
                environment.fatalErrorHandler().halt("cannot save the skip of " + step + ": " + e.getMessage(), e);
            }
        });
    }

    private void saved(ApplyStep step, SkipState state) {
        if (state == SkipState.APPLIED) {
            LOG.log(
                    Level.WARNING,
                    "event=skip_check command=" + step + " note=\"other members skip this command, and this member"
                            + " is already past it; it compares its state with theirs\"");
            stateCheck.distrust();
            return;
        }
        LOG.log(Level.WARNING, "event=skip_saved command=" + step);
        sendToOthers(new PeerMessage.SkipReport(step, state));
        if (state == SkipState.SKIPS_AFTER_RESTART) {
            exitNanos = now() + EXIT_NANOS;
        }
        host.resume();
    }

    public void tick(long nowNanos) {
        boolean isDue = nowNanos - queryNanos >= 0;
        if (isDue) {
            queryNanos = nowNanos + QUERY_NANOS;
        }
        watchOwnStep(isDue);
        if (request != null) {
            advance(request, isDue, nowNanos);
        } else if (exitNanos != null && nowNanos - exitNanos >= 0) {
            exitNanos = null;
            String reason = "this member hangs in a command that is now skipped, so it stops: start it again";
            environment.fatalErrorHandler().halt(reason, null);
        }
    }

    private void watchOwnStep(boolean isDue) {
        ApplyStep blocked = host.blockedAt();
        health.blockedCommand = blocked == null ? "" : blocked.toString();
        if (blocked == null) {
            own = null;
            backlogBytes = 0;
            isBacklogFull = false;
            health.isMajorityBlocked = false;
        } else if (own == null || !own.step.equals(blocked)) {
            own = new Poll(blocked);
            query(own);
        } else if (isDue) {
            List<MemberId> ahead = own.membersWith(state -> state == SkipState.APPLIED);
            health.isMajorityBlocked = ahead.isEmpty() && isMajorityBlocked(own) && host.areUsersCurrent();
            isBacklogFull = !ahead.isEmpty() && backlogBytes > BACKLOG_BYTES_MAX;
            if (raft.status().role() == RaftRole.LEADER) {
                ahead.stream()
                        .filter(raft.status().configuration()::isVoter)
                        .findFirst()
                        .ifPresent(id -> host.step(new RaftInput.TransferLeadership(id)));
            }
            own = new Poll(blocked);
            query(own);
        }
    }

    private boolean isMajorityBlocked(Poll poll) {
        List<MemberId> blocked = poll.membersWith(SkipState::isBlocked);
        var configuration = raft.status().configuration();
        return isMajority(blocked, configuration.voters())
                && (!configuration.isJoint() || isMajority(blocked, configuration.outgoing()));
    }

    private static boolean isMajority(List<MemberId> some, Collection<MemberId> voters) {
        return 2 * voters.stream().filter(some::contains).count() > voters.size();
    }

    private void advance(Request current, boolean isDue, long nowNanos) {
        Poll poll = current.poll;
        poll.states.put(raft.status().self(), stateOf(poll.step));
        boolean isComplete = current.isDecided
                ? poll.states.values().stream().allMatch(state -> state.isDecided() || state == SkipState.APPLIED)
                : poll.states.keySet().containsAll(members());
        if (!isComplete && nowNanos - current.deadlineNanos < 0) {
            if (isDue) {
                query(poll);
            }
        } else if (current.isDecided) {
            List<MemberId> skipping = poll.membersWith(SkipState::isDecided);
            respond(new SkipResult.Decided(
                    names(skipping),
                    names(poll.membersWith(state -> state == SkipState.SKIPS_AFTER_RESTART)),
                    names(membersExcept(skipping))));
        } else if (refusal(poll, current.ignoresAbsent) instanceof String reason) {
            respond(new SkipResult.Refused(reason));
        } else {
            request = new Request(poll, current.ignoresAbsent, current.reply, true, nowNanos + PHASE_NANOS);
            learn(poll.step);
        }
    }

    private @Nullable String refusal(Poll poll, boolean ignoresAbsent) {
        if (!poll.membersWith(SkipState::isDecided).isEmpty()) {
            return null;
        }
        List<MemberId> ahead = poll.membersWith(state -> state == SkipState.APPLIED);
        if (!ahead.isEmpty()) {
            return "these members have already applied that log entry: " + String.join(", ", names(ahead))
                    + "; give the blocked members more memory or the same plug-ins, or replace them";
        }
        if (!poll.states.containsValue(SkipState.BLOCKED)) {
            return "no member is blocked at the command " + poll.step + ": copy the value from `ctl doctor`";
        }
        if (!isMajorityBlocked(poll)) {
            return "a majority of the voters must be blocked at that command, but only these are: "
                    + String.join(", ", names(poll.membersWith(SkipState::isBlocked)))
                    + "; restart the other members until they stay up";
        }
        List<MemberId> absent = membersExcept(poll.states.keySet());
        return absent.isEmpty() || ignoresAbsent
                ? null
                : "these members do not respond, and may have applied the command: " + String.join(", ", names(absent))
                        + "; start them, or add --ignore-absent";
    }

    private void respond(SkipResult result) {
        if (request instanceof Request current) {
            request = null;
            exitNanos = exitNanos == null ? null : now() + EXIT_NANOS;
            current.reply.accept(result);
        }
    }

    /// Counts entries that wait in memory because this member is blocked.
    public void committed(List<LogEntry> entries) {
        if (own != null) {
            backlogBytes += entries.stream().mapToLong(LogEntry::sizeBytes).sum();
        }
    }

    /// Returns whether this member must ignore further entries, because it is blocked while other
    /// members go on. Thread-safe.
    public boolean isBacklogFull() {
        return isBacklogFull;
    }

    public void stop() {
        respond(new SkipResult.Refused("this member has stopped during the request: repeat it"));
    }

    private Collection<MemberId> members() {
        return raft.status().configuration().members();
    }

    private List<MemberId> membersExcept(Collection<MemberId> some) {
        return members().stream().filter(id -> !some.contains(id)).toList();
    }

    private List<String> names(List<MemberId> ids) {
        return ids.stream().map(host::nameOf).sorted().toList();
    }

    private long now() {
        return environment.monotonicClock().nanoTime();
    }
}
