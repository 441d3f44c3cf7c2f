package io.althing.simulation.cluster;

import io.althing.node.Outcome;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MembershipChange;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Injects membership changes. Some changes are sent like a client's request. Others go directly to
/// Raft, so that Raft's configuration differs from the member list in the replicated state until
/// the leader corrects it.
final class MembershipFaults {
    private static final long MILLI = 1_000_000L;

    private static final long LOOK_NANOS = 100 * MILLI;

    /// Members that join during a run get ids above this value, which exceeds the ids of the
    /// founding members.
    private static final long FIRST_JOINED = 10;

    /// Members that are added but never start get ids above this value, which exceeds the ids of
    /// all machines.
    private static final long FIRST_INVITED = 100;

    private final SimScheduler scheduler;
    private final SimCluster cluster;
    private final Consumer<String> say;
    private final BooleanSupplier isResting;
    private boolean hasAny;
    private long lastInvited = FIRST_INVITED;
    private long lastJoined = FIRST_JOINED;
    private boolean isReplacing;

    MembershipFaults(SimScheduler simScheduler, SimCluster cluster, Consumer<String> say, BooleanSupplier isResting) {
        this.scheduler = simScheduler;
        this.cluster = cluster;
        this.say = say;
        this.isResting = isResting;
    }

    /// Returns whether a replacement or a direct change of Raft's configuration was requested in
    /// this run.
    boolean hasAny() {
        return hasAny;
    }

    /// Requests a membership change that `amount` selects, and returns whether it did so. Sometimes
    /// a second change follows while the first is in progress.
    boolean ask(SimMember leader, SimMember victim, long amount) {
        if (amount / 4 % 2 == 0) {
            int life = leader.incarnation();
            scheduler.after(MILLI, () -> {
                if (leader.isUp() && leader.incarnation() == life && !isResting.getAsBoolean()) {
                    reconfigure(leader, cluster.member((int) victim.id.value() + 1), amount / 8);
                }
            });
        }
        return switch ((int) (amount % 5)) {
            case 4 -> addAbsentMember(victim, amount);
            case 2, 3 -> replace(victim, cluster.member((int) (amount / 8)), amount % 5 == 3);
            default -> reconfigure(leader, victim, amount);
        };
    }

    /// Adds a member that never starts, or removes it again. The request may go to a follower.
    private boolean addAbsentMember(SimMember asked, long amount) {
        if (!asked.isUp()) {
            return false;
        }
        MembershipChange command = new MembershipChange.Remove(lastInvited);
        if (!asked.configuration().members().contains(new MemberId(lastInvited))) {
            lastInvited++;
            String url = "http://127.0.0.1:" + lastInvited;
            command = new MembershipChange.Add(lastInvited, List.of(url), amount % 2 == 0, 1);
        }
        MembershipChange change = command;
        say.accept("requests from m" + asked.id.value() + ": " + change);
        asked.attempt(() -> asked.member().changeMembers(Caller.ANONYMOUS, change, outcome -> {}));
        return true;
    }

    /// Replaces a machine as an operator does: in one step, or by adding a member, starting it, and
    /// removing the old one once the new one votes.
    private boolean replace(SimMember asked, SimMember old, boolean isOneStep) {
        if (isReplacing || !asked.isUp() || old.isRemovalExpected() || asked.equals(old)) {
            return false;
        }
        isReplacing = true;
        hasAny = true;
        MemberId id = new MemberId(++lastJoined);
        say.accept("requests from m" + asked.id.value() + ": add m" + id.value() + " in place of m" + old.id.value());
        MembershipChange change = isOneStep
                ? new MembershipChange.Replace(old.id.value(), id.value(), SimCluster.urls(id))
                : new MembershipChange.Add(id.value(), SimCluster.urls(id), false, 1);
        if (isOneStep) {
            // The old member may be removed even if no response arrives.
            old.expectRemoval();
        }
        asked.attempt(() -> asked.member().changeMembers(Caller.ANONYMOUS, change, outcome -> {
            if (outcome instanceof Outcome.Answered<CommandResult>(CommandResult.Done _)) {
                scheduler.after(MILLI, () -> cluster.start(cluster.join(id)));
                onceVoting(id, isOneStep ? leader -> {} : leader -> remove(leader, old));
            } else {
                isReplacing = false;
                if (!(outcome instanceof Outcome.Unavailable<CommandResult> none) || none.isDefinite()) {
                    old.cancelRemoval();
                }
            }
        }));
        return true;
    }

    /// Polls until the new member is a voter, and then calls `next` with the leader. Polling stops
    /// when fault injection ends.
    private void onceVoting(MemberId id, Consumer<SimMember> next) {
        scheduler.after(LOOK_NANOS, () -> {
            if (isResting.getAsBoolean()) {
                return;
            }
            Optional<SimMember> leader = cluster.leader();
            boolean isVoting = leader.isPresent()
                    && leader.get().configuration().voters().contains(id)
                    && !leader.get().configuration().isJoint();
            if (!isVoting) {
                onceVoting(id, next);
                return;
            }
            isReplacing = false;
            next.accept(leader.get());
        });
    }

    private void remove(SimMember leader, SimMember old) {
        old.expectRemoval();
        say.accept("requests from m" + leader.id.value() + ": remove m" + old.id.value());
        MembershipChange remove = new MembershipChange.Remove(old.id.value());
        leader.attempt(() -> leader.member().changeMembers(Caller.ANONYMOUS, remove, outcome -> {}));
    }

    /// Removes or demotes the victim. If a member is missing or demoted already, this may restore
    /// it instead.
    private boolean reconfigure(SimMember leader, SimMember victim, long amount) {
        Configuration now = leader.configuration();
        TreeSet<MemberId> absent = new TreeSet<>();
        cluster.members().stream().filter(each -> !each.isRemovalExpected()).forEach(each -> absent.add(each.id));
        TreeSet<MemberId> addedLearners = new TreeSet<>(now.learners());
        addedLearners.removeAll(absent);
        absent.removeAll(now.members());
        boolean isMemberMissing = now.learners().size() > addedLearners.size() || !absent.isEmpty();
        boolean isReturn = isMemberMissing && (amount % 2 == 0 || now.voters().size() <= 2);
        if (now.isJoint() || !isReturn && now.voters().size() <= 2) {
            return false;
        }
        TreeSet<MemberId> voters = new TreeSet<>(now.voters());
        TreeSet<MemberId> learners = new TreeSet<>(now.learners());
        if (isReturn) {
            learners.removeAll(addedLearners);
            voters.addAll(learners);
            learners.clear();
            learners.addAll(addedLearners);
            (amount / 2 % 2 == 0 ? voters : learners).addAll(absent);
        } else {
            boolean isRemoval = amount / 2 % 2 == 0;
            takeOut(victim.id, voters, learners, isRemoval);
            if (voters.size() > 3) {
                takeOut(voters.first(), voters, learners, isRemoval);
            }
        }
        Configuration target = new Configuration(voters, new TreeSet<>(), learners, new TreeSet<>());
        if (target.equals(now)) {
            return false;
        }
        say.accept("requests from the leader m" + leader.id.value() + ": voters " + voters + ", learners " + learners);
        hasAny = true;
        leader.attempt(() -> leader.member().control().changeConfiguration(target));
        return true;
    }

    private static void takeOut(MemberId id, TreeSet<MemberId> voters, TreeSet<MemberId> learners, boolean isRemoval) {
        voters.remove(id);
        if (isRemoval) {
            learners.remove(id);
        } else {
            learners.add(id);
        }
    }
}
