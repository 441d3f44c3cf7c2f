package io.althing.node.maintenance;

import io.althing.node.environment.Environment;
import io.althing.node.environment.PeerMessage;
import io.althing.raft.Raft;
import io.althing.raft.RaftRole;
import io.althing.raft.membership.MemberId;
import io.althing.store.StoreView;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.Command;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Compares the members' states at runtime. From time to time the leader appends a check to the
/// log, and each member reports the hash of its state right after that entry. A member whose hash
/// differs from the majority's gets an alarm, and stops.
///
/// With the *initial check*, a member that starts requests a check itself, and is not trusted until
/// the leader has replied that a majority has the same hash. Used on the core thread only.
public final class StateHashCheck {
    private static final System.Logger LOG = System.getLogger(StateHashCheck.class.getName());

    /// The minimum time between two checks that this member requests because a command failed with
    /// an exception.
    private static final long AFTER_FAILURE_NANOS = 5_000_000_000L;

    /// The first and the longest wait before the initial check is requested again. The wait
    /// doubles, because a reply counts only if it arrives before the next check is applied.
    private static final long INITIAL_RETRY_NANOS_MIN = 1_000_000_000L;

    private static final long INITIAL_RETRY_NANOS_MAX = 8_000_000_000L;

    private final Raft raft;
    private final Environment environment;
    private final Supplier<StoreView> store;
    private final Consumer<Command> write;
    private final Function<MemberId, String> names;
    private final long everyNanos;
    private final SortedMap<MemberId, Long> reports = new TreeMap<>();

    /// The members in `reports` that still wait for the majority's hash.
    private final SortedSet<MemberId> awaitingReply = new TreeSet<>();

    private long reportedIndex;
    private long checkedIndex;
    private long checkedHash;
    private boolean isTrusted;
    private long nextInitialNanos;
    private long initialRetryNanos = INITIAL_RETRY_NANOS_MIN;
    private long nextNanos;
    private long nextAfterFailureNanos;

    /// Creates the check.
    ///
    /// @param names returns the name of a member, for the log
    /// @param everyNanos the interval between periodic checks; 0 for none
    /// @param checksInitialState whether this member needs the initial check
    public StateHashCheck(
            Raft raft,
            Environment environment,
            Supplier<StoreView> store,
            Consumer<Command> write,
            Function<MemberId, String> names,
            long everyNanos,
            boolean checksInitialState) {
        this.raft = raft;
        this.environment = environment;
        this.store = store;
        this.write = write;
        this.names = names;
        this.everyNanos = everyNanos;
        this.nextNanos = environment.monotonicClock().nanoTime() + everyNanos;
        this.nextAfterFailureNanos = nextNanos - everyNanos;
        this.nextInitialNanos = nextAfterFailureNanos;
        this.isTrusted = !checksInitialState;
        environment.metrics().comparesStates = everyNanos > 0;
    }

    /// Returns whether this member has passed the initial check, or does not need it.
    public boolean isTrusted() {
        return isTrusted;
    }

    /// Requires the initial check again, because this member's state is in doubt.
    public void distrust() {
        isTrusted = false;
        nextInitialNanos = environment.monotonicClock().nanoTime();
        initialRetryNanos = INITIAL_RETRY_NANOS_MIN;
    }

    /// Appends the next check if it is due, unless nothing has changed since the last one.
    public void tick(long nowNanos) {
        checkInitially(nowNanos);
        checkAfterFailure(nowNanos);
        if (everyNanos == 0 || nextNanos - nowNanos > 0) {
            return;
        }
        nextNanos = nowNanos + everyNanos;
        boolean isLeader = raft.status().role() == RaftRole.LEADER;
        if (isLeader && store.get().applied().index() > checkedIndex) {
            write.accept(new Command.CheckState());
        }
    }

    private void checkInitially(long nowNanos) {
        if (isTrusted || nowNanos - nextInitialNanos < 0 || raft.status().leader() == null) {
            return;
        }
        if (initialRetryNanos == INITIAL_RETRY_NANOS_MAX) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=initial_check_pending note=\"no majority has confirmed the state of this member, so it"
                            + " serves no clients: start the other members, and look for event=state_differs in the"
                            + " leader's log\"");
        }
        nextInitialNanos = nowNanos + initialRetryNanos;
        initialRetryNanos = Math.min(2 * initialRetryNanos, INITIAL_RETRY_NANOS_MAX);
        write.accept(new Command.CheckState());
    }

    /// Requests an extra check if a command has failed with an exception on this member. A follower
    /// does so too, because the other members may not have had the failure. The request is repeated
    /// until a check after the failure has been applied.
    private void checkAfterFailure(long nowNanos) {
        long failureIndex = environment.condition().apply().lastFailureIndex;
        if (failureIndex != 0 && failureIndex >= checkedIndex && nowNanos - nextAfterFailureNanos >= 0) {
            nextAfterFailureNanos = nowNanos + AFTER_FAILURE_NANOS;
            write.accept(new Command.CheckState());
        }
    }

    /// Reports this member's state hash to the leader, after the member has applied a check entry.
    public void checked(long index, long stateHash) {
        // One entry can hold several checks, with writes between them. Report only the first check, or the leader
        // would compare hashes from different points of the entry.
        if (index == checkedIndex) {
            return;
        }
        checkedIndex = index;
        checkedHash = stateHash;
        var report = new PeerMessage.StateHashReport(index, stateHash, !isTrusted);
        Raft.RaftStatus status = raft.status();
        MemberId leader = status.leader();
        if (status.role() == RaftRole.LEADER) {
            reported(status.self(), report);
        } else if (leader != null) {
            environment.peerNetwork().send(leader, report);
        }
    }

    /// Passes the initial check if the majority's hash equals this member's hash at the same entry.
    public void replied(PeerMessage.StateHashReply reply) {
        if (!isTrusted && reply.index() == checkedIndex && reply.stateHash() == checkedHash) {
            isTrusted = true;
            LOG.log(System.Logger.Level.INFO, "event=initial_check_passed index={0}", Long.toString(checkedIndex));
        }
    }

    /// On the leader, records the hash that a member has reported, and compares the hashes. Reports
    /// for older checks are ignored.
    public void reported(MemberId from, PeerMessage.StateHashReport report) {
        long index = report.index();
        Raft.RaftStatus status = raft.status();
        if (index < reportedIndex || status.role() != RaftRole.LEADER) {
            return;
        }
        if (index > reportedIndex) {
            reportedIndex = index;
            reports.clear();
            awaitingReply.clear();
        }
        reports.put(from, report.stateHash());
        if (report.wantsReply()) {
            awaitingReply.add(from);
        }
        if (!status.configuration().isJoint()) {
            compare(status.configuration().voters());
        }
    }

    private void compare(SortedSet<MemberId> voters) {
        SortedMap<Long, Integer> votes = new TreeMap<>();
        reports.forEach((member, hash) -> {
            if (voters.contains(member)) {
                votes.merge(hash, 1, Integer::sum);
            }
        });
        for (Map.Entry<Long, Integer> each : votes.entrySet()) {
            if (each.getValue() * 2 > voters.size()) {
                reports.forEach((member, hash) -> {
                    if (!hash.equals(each.getKey())) {
                        raise(new MemberAlarm(member.value(), MemberAlarm.Kind.DIVERGED));
                    }
                });
                reply(new PeerMessage.StateHashReply(reportedIndex, each.getKey()));
                return;
            }
        }
        if (reports.keySet().containsAll(voters)) {
            // No majority agrees on one hash, so it is unknown which state is right. Raise the alarm for every
            // member that reported.
            reports.keySet().forEach(member -> raise(new MemberAlarm(member.value(), MemberAlarm.Kind.CORRUPT)));
        }
    }

    private void reply(PeerMessage.StateHashReply reply) {
        for (MemberId member : awaitingReply) {
            if (member.equals(raft.status().self())) {
                replied(reply);
            } else {
                environment.peerNetwork().send(member, reply);
            }
        }
        awaitingReply.clear();
    }

    private void raise(MemberAlarm memberAlarm) {
        if (!store.get().alarms().contains(memberAlarm)) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "event=state_differs kind={0} member={1} index={2}",
                    memberAlarm.kind(),
                    names.apply(new MemberId(memberAlarm.memberId())),
                    Long.toString(reportedIndex));
            write.accept(new Command.RaiseAlarm(memberAlarm));
        }
    }
}
