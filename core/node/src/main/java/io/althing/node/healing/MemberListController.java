package io.althing.node.healing;

import io.althing.node.ClusterHealth;
import io.althing.node.Outcome;
import io.althing.node.environment.SerialScheduler;
import io.althing.node.runtime.RunningMember;
import io.althing.node.transport.ClusterInfo;
import io.althing.node.transport.ClusterInfo.ListedMember;
import io.althing.raft.RaftRole;
import io.althing.raft.membership.MemberId;
import io.althing.store.StoreView;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MembershipState;
import io.althing.store.command.MembershipChange;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// On the leader, changes the membership until it matches a [MemberList], one member at a time:
///
/// - An [Applicant] at the address of a member replaces that member.
/// - An applicant at another listed address is added.
/// - A member that is not listed is removed once it has stopped. So a wrong or outdated list cannot
///   remove a running member.
///
/// An applicant cannot request any of this. It proves who it is by responding at the listed
/// address, which also proves that the old member no longer runs there. Used on one thread only.
public final class MemberListController {
    private static final System.Logger LOG = System.getLogger(MemberListController.class.getName());

    private final RunningMember member;
    private final MemberList list;
    private final SerialScheduler scheduler;
    private String lastWarning = "";

    private MemberListController(RunningMember member, MemberList list, SerialScheduler scheduler) {
        this.member = member;
        this.list = list;
        this.scheduler = scheduler;
    }

    /// Starts a controller, which runs until the scheduler is closed.
    public static void start(RunningMember member, MemberList list, SerialScheduler scheduler) {
        new MemberListController(member, list, scheduler).scheduleNext();
    }

    private void scheduleNext() {
        scheduler.schedule(TimeUnit.MILLISECONDS.toNanos(member.status().electionTimeoutMillis()), () -> {
            if (member.status().role() == RaftRole.LEADER) {
                member.health(onScheduler(this::queryAbsentMembers));
            } else if (member.status().leaderId() == 0) {
                stopIfRemoved();
            } else {
                scheduleNext();
            }
        });
    }

    /// A member that starts with an old disk may know only peers that have been replaced since. None
    /// of them can tell it of its removal, so it would occupy its address for ever.
    private void stopIfRemoved() {
        list.query(readList(), onScheduler(responses -> {
            var own = member.status();
            if (responses.values().stream().anyMatch(each -> each.hasRemoved(own.clusterId(), own.memberId()))) {
                member.stopAsRemoved();
            }
            scheduleNext();
        }));
    }

    /// Returns no URLs if the list is invalid.
    private List<String> readList() {
        try {
            return list.read();
        } catch (IOException e) {
            warn("event=members_file_ignored reason=\"" + e.getMessage() + "\"");
            return List.of();
        }
    }

    private <T> Consumer<T> onScheduler(Consumer<T> step) {
        return result -> scheduler.execute(() -> step.accept(result));
    }

    private void queryAbsentMembers(ClusterHealth health) {
        var pass = new Pass(readList(), member.store().membership(), health);
        if (pass.listed.isEmpty()) {
            scheduleNext();
            return;
        }
        list.query(pass.absentUrls(), onScheduler(responses -> {
            if (pass.nextChange(responses) instanceof MembershipChange change) {
                member.awaitLinearizable(onScheduler(outcome -> propose(change, pass, outcome)));
            } else {
                scheduleNext();
            }
        }));
    }

    /// Proposes a change if a majority has confirmed the membership on which the change is based.
    private void propose(MembershipChange change, Pass pass, Outcome<StoreView> confirmed) {
        if (confirmed instanceof Outcome.Answered<StoreView>(var store)
                && store.membership().members().equals(pass.state.members())
                && store.membership().removed().equals(pass.state.removed())
                && member.status().term() == pass.health.term()) {
            warn("event=members_file_change " + describe(change));
            // If the change is refused or lost, a later pass proposes it again.
            member.changeMembers(null, change, onScheduler(_ -> scheduleNext()));
        } else {
            scheduleNext();
        }
    }

    private static String describe(MembershipChange change) {
        String action = change.getClass().getSimpleName().toLowerCase(Locale.ROOT);
        return "action=" + action + " id=" + new MemberId(change.id());
    }

    private void warn(String line) {
        if (!line.equals(lastWarning)) {
            lastWarning = line;
            LOG.log(System.Logger.Level.WARNING, line);
        }
    }

    /// What the leader knew before it queried the addresses.
    private record Pass(List<String> listed, MembershipState state, ClusterHealth health) {
        Stream<MemberRecord> members() {
            return state.members().values().stream()
                    .filter(each -> !state.removed().contains(each.id()));
        }

        /// Returns the member at a URL. During a replacement, that is the new member.
        @Nullable
        MemberRecord memberAt(String url) {
            return members()
                    .filter(each -> each.peerUrls().contains(url))
                    .max(Comparator.comparing(each -> each.replaces() != 0))
                    .orElse(null);
        }

        /// Returns the URLs of the list and of the members at which no member is alive.
        List<String> absentUrls() {
            return Stream.concat(listed.stream(), members().flatMap(each -> each.peerUrls().stream()))
                    .distinct()
                    .filter(url -> !(memberAt(url) instanceof MemberRecord known && health.isAlive(known.id())))
                    .toList();
        }

        @Nullable
        MembershipChange nextChange(Map<String, ClusterInfo> responses) {
            MembershipChange addition = null;
            for (String url : listed) {
                ClusterInfo response = responses.get(url);
                if (response == null || !(response.responderAt(url) instanceof ListedMember responder)) {
                    continue;
                }
                long id = responder.id().value();
                MemberRecord known = memberAt(url);
                if (known != null && known.id() != id && known.replaces() != 0) {
                    // The disk of an unfinished replacement is lost too, or the old disk has returned.
                    return new MembershipChange.Remove(known.id());
                }
                if (!response.isApplicant()
                        || state.members().containsKey(id)
                        || state.removed().contains(id)) {
                    continue;
                }
                if (known != null) {
                    return new MembershipChange.Replace(known.id(), id, responder.peerUrls());
                }
                if (addition == null && members().allMatch(this::hasItsRole)) {
                    addition = new MembershipChange.Add(id, responder.peerUrls(), false, 0);
                }
            }
            boolean isRemoving = members().count() < state.members().size();
            return isRemoving ? null : removal(responses).orElse(addition);
        }

        private Optional<MembershipChange> removal(Map<String, ClusterInfo> responses) {
            // A silent URL of no member may be the truncated or mistyped line of a member that only restarts.
            if (listed.stream().anyMatch(url -> memberAt(url) == null && !responses.containsKey(url))) {
                return Optional.empty();
            }
            return members()
                    .filter(each -> Collections.disjoint(listed, each.peerUrls()) && !health.isAlive(each.id()))
                    .filter(each -> Collections.disjoint(responses.keySet(), each.peerUrls()))
                    .findFirst()
                    .map(each -> new MembershipChange.Remove(each.id()));
        }

        private boolean hasItsRole(MemberRecord wanted) {
            return wanted.votingStatus() == MemberRecord.VotingStatus.LEARNER
                    || health.members().stream().anyMatch(each -> each.id() == wanted.id() && each.isVoter());
        }
    }
}
