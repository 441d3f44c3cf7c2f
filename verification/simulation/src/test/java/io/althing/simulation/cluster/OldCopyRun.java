package io.althing.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.node.environment.PeerMessage;
import io.althing.raft.RaftMessage;
import io.althing.raft.membership.MemberId;
import io.althing.simulation.check.ReplicaCheck;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.LinkConditions;
import io.althing.simulation.script.Randomness;
import io.althing.simulation.script.ScriptText;
import io.althing.simulation.script.SimulationScript;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Simulates a cluster under a writer, whose members return with old copies of their disks. The copies
/// are taken at any moment, between crashes, pauses and partitions.
///
/// A run begins with reverts that peers can notice. No write may be lost then, and no member may need
/// an operator. It ends with a revert of most members, or with one that may go unnoticed. The
/// [SimOperator] then follows the advice of the members.
public final class OldCopyRun implements SimNetwork.Observer {
    private static final long MILLI = 1_000_000L;
    private static final long SECOND = 1_000 * MILLI;

    private final SimScheduler scheduler;
    private final RandomGenerator random;
    private final SimCluster cluster;
    private final ReplicaCheck replicas;
    private final List<SimMember> members;
    private final Map<SimMember, List<SimMember.DiskImage>> copies = new HashMap<>();
    private final Set<String> acknowledged = new TreeSet<>();
    private final Set<MemberId> reverted = new HashSet<>();

    /// The members that have voted after a revert, before a leader let them rejoin.
    private final Set<MemberId> unsafeVoters = new HashSet<>();

    private final Set<String> reached = new TreeSet<>();
    private boolean hasOneHistory = true;
    private int writes;

    private OldCopyRun(long seed, TraceListener trace) {
        scheduler = new SimScheduler(new Randomness(seed), trace);
        random = scheduler.randomness().of("old copies", 0);
        String script = ScriptText.format(SimulationScript.draw(SimulationScript.FIRST_OLD_COPY_SEED + seed))
                .replaceAll("(?m)^members .*", "members " + (random.nextInt(3) == 0 ? 5 : 3))
                .replaceAll("(?m)^electionMillis .*", "electionMillis 400")
                .replaceAll("(?m)^diskNanos .*", "diskNanos 2000000")
                .replaceAll("(?m)^controllers .*", "controllers false");
        cluster = new SimCluster(scheduler, ScriptText.parse(script).simConditions(), List.of(this));
        cluster.network.conditions(LinkConditions.GOOD);
        replicas = new ReplicaCheck(scheduler);
        members = List.copyOf(cluster.members());
    }

    /// Runs one seed, and returns the names of the situations that it has reached.
    public static Set<String> run(long seed, TraceListener trace) {
        var run = new OldCopyRun(seed, trace);
        run.write();
        run.awaitHealthy();
        for (int round = 0; round < 3; round++) {
            switch (run.random.nextInt(3)) {
                case 0 -> run.revertAFollowerAtOnce();
                case 1 -> run.revertALeaderWithStaleEntries();
                default -> run.revertBetweenOtherFaults();
            }
            run.awaitHealthy();
            assertThat(run.unsafeVoters)
                    .as("members that have voted on an old copy")
                    .isEmpty();
        }
        if (run.random.nextInt(4) == 0) {
            run.revertMostMembers();
        } else {
            run.revertUnnoticed();
        }
        return run.reached;
    }

    @Override
    public void sent(MemberId from, MemberId to, PeerMessage message) {
        if (message instanceof PeerMessage.Consensus(var inner)) {
            boolean isVote = inner instanceof RaftMessage.VoteReply reply && reply.isGranted() && !reply.isPreVote()
                    || inner instanceof RaftMessage.VoteRequest request && !request.isPreVote();
            if (isVote && reverted.contains(from)) {
                unsafeVoters.add(from);
            }
            if (inner instanceof RaftMessage.BarrierReply && reverted.remove(to)) {
                reached.add("rejoined");
            }
        }
    }

    /// The copy lacks only one acknowledgement or a few, of which no report may have told the peers.
    private void revertAFollowerAtOnce() {
        SimMember leader = cluster.leader().orElseThrow();
        SimMember victim = pick(others(leader));
        SimMember.DiskImage copy = victim.image();
        long index = victim.member().control().consensus().last().index();
        // The leader announces only a commit index that the victim has acknowledged, or entries that the others have.
        await("the victim commits more", () -> victim.member().status().commitIndex() > index + 1);
        revert(victim, copy);
        cluster.start(victim);
    }

    private void revertALeaderWithStaleEntries() {
        SimMember victim = cluster.leader().orElseThrow();
        isolate(victim);
        put(victim);
        pass(50 * MILLI);
        SimMember.DiskImage copy = victim.image();
        await(
                "another leader is elected",
                () -> cluster.leader().filter(each -> !each.equals(victim)).isPresent());
        awaitHealthy();
        revert(victim, copy);
        cluster.start(victim);
        reached.add("stale entries");
    }

    private void revertBetweenOtherFaults() {
        injectFaults();
        SimMember victim = pick(members);
        copy(victim);
        awaitHealthy();
        SimMember.DiskImage copy = pick(copies.get(victim));
        injectFaults();
        revert(victim, copy);
        injectFaults();
    }

    private void revertMostMembers() {
        List<SimMember> victims = new ArrayList<>(members);
        Collections.shuffle(victims, random);
        victims.subList(members.size() / 2 + 1, members.size()).clear();
        victims.forEach(this::copy);
        awaitHealthy();
        members.forEach(member -> member.crash(CrashPolicy.PROCESS));
        victims.forEach(victim -> revert(victim, copies.get(victim).getLast()));
        Set<String> left = keysOfIntactMembers();
        members.forEach(cluster::start);
        pass(5 * SECOND);

        assertThat(cluster.leader()).as("a leader that old copies have elected").isEmpty();
        List<SimMember> intact =
                members.stream().filter(each -> !victims.contains(each)).toList();
        left.removeAll(SimOperator.recoverFromNewestLog(intact));
        assertThat(left).as("acknowledged writes that the recovery has lost").isEmpty();
        reached.add("most members reverted");
    }

    /// Some members are away while the victim promises more. They then meet only the old copy.
    private void revertUnnoticed() {
        SimMember victim = pick(members);
        List<SimMember> others = new ArrayList<>(others(victim));
        Collections.shuffle(others, random);
        List<SimMember> away = others.subList(0, members.size() / 2);
        List<SimMember> keepers = others.subList(members.size() / 2, others.size());
        away.forEach(this::takeAway);
        pass(random.nextLong(SECOND));
        SimMember.DiskImage copy = victim.image();
        Set<String> beforeCopy = Set.copyOf(acknowledged);
        long copyAgeNanos = random.nextLong(4 * SECOND);
        pass(copyAgeNanos);
        keepers.forEach(this::takeAway);
        revert(victim, copy);
        Set<String> left = keysOfIntactMembers();
        // A leader reports its own progress within two ticks, and a peer saves that within a second. A member that
        // is cut off or crashes earlier has no evidence that the leader has forgotten anything.
        long unheardNanos = keepers.stream().allMatch(SimMember::isUp) ? 200 * MILLI : SECOND;
        if (copyAgeNanos < unheardNanos) {
            left.retainAll(beforeCopy);
        }
        hasOneHistory = false;
        members.forEach(SimMember::allowStop);
        Set<String> earlier = Set.copyOf(acknowledged);
        cluster.network.faults.heal(Stream.concat(away.stream(), Stream.of(victim))
                .map(each -> each.id)
                .toList());
        away.forEach(cluster::start);
        cluster.start(victim);
        pass(random.nextLong(6 * SECOND));
        cluster.healNetwork();
        keepers.forEach(cluster::start);
        pass(5 * SECOND);
        acknowledged.stream().filter(key -> !earlier.contains(key)).forEach(left::add);

        var operator = new SimOperator(cluster, random, this::await, unsafeVoters, reached);
        left.removeAll(operator.followAdvice());
        assertThat(left)
                .as("acknowledged writes that are neither served nor saved")
                .isEmpty();
    }

    private void takeAway(SimMember member) {
        if (random.nextInt(4) == 0) {
            isolate(member);
        } else {
            member.crash(CrashPolicy.ofPowerLoss(random));
        }
    }

    /// Returns the acknowledged keys that a member without an old copy has on its disk.
    private Set<String> keysOfIntactMembers() {
        Set<String> keys = new TreeSet<>();
        members.stream()
                .filter(member -> !reverted.contains(member.id))
                .forEach(member -> keys.addAll(SimOperator.keysOnDisk(member)));
        keys.retainAll(acknowledged);
        return keys;
    }

    private void injectFaults() {
        for (int left = random.nextInt(6); left > 0; left--) {
            SimMember member = pick(members);
            switch (random.nextInt(6)) {
                case 0 -> member.crash(CrashPolicy.ofPowerLoss(random));
                case 1 -> isolate(member);
                case 2 -> member.pause(random.nextLong(SECOND));
                case 3 -> cluster.healNetwork();
                default -> cluster.start(member);
            }
            pass(random.nextLong(random.nextBoolean() ? 50 * MILLI : SECOND));
        }
    }

    private void copy(SimMember member) {
        copies.computeIfAbsent(member, _ -> new ArrayList<>()).add(member.image());
    }

    private void revert(SimMember member, SimMember.DiskImage copy) {
        member.revert(copy);
        reverted.add(member.id);
    }

    private void isolate(SimMember member) {
        for (SimMember other : others(member)) {
            cluster.network.faults.cut(member.id, other.id);
            cluster.network.faults.cut(other.id, member.id);
        }
    }

    /// Ends all faults, and waits until every member has all acknowledged writes, and has had the time
    /// to save what the others have promised since.
    private void awaitHealthy() {
        cluster.healNetwork();
        members.forEach(cluster::start);
        Set<String> expected = Set.copyOf(acknowledged);
        await("a write succeeds", () -> acknowledged.size() > expected.size());
        long index = cluster.up().stream()
                .mapToLong(each -> each.member().status().lastIndex())
                .max()
                .orElseThrow();
        await(
                "all members catch up",
                () -> reverted.isEmpty()
                        && members.stream()
                                .allMatch(each -> each.member().status().appliedIndex() > index));
        pass(3 * SECOND / 2);
        members.forEach(member ->
                assertThat(SimOperator.keysOf(member.member().store())).containsAll(expected));
    }

    private void write() {
        put(pick(cluster.members()));
        scheduler.after(random.nextLong(100 * MILLI), this::write);
    }

    private void put(SimMember member) {
        String key = "key-" + writes++;
        var put = new Command.Put(Bytes.utf8(key), Bytes.utf8(key), 0, false, false, false);
        if (member.isUp()) {
            member.attempt(() -> member.member().write(put, outcome -> {
                if (outcome instanceof Outcome.Answered<CommandResult>(var result)
                        && !(result instanceof CommandResult.Failed)) {
                    acknowledged.add(key);
                }
            }));
        }
    }

    private List<SimMember> others(SimMember member) {
        return members.stream().filter(each -> !each.equals(member)).toList();
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private void pass(long nanos) {
        scheduler.run(nanos, this::check, () -> false);
    }

    private void await(String what, BooleanSupplier condition) {
        if (!scheduler.run(60 * SECOND, this::check, condition)) {
            throw new AssertionError("it does not happen that " + what + ": "
                    + cluster.up().stream()
                            .map(each -> each.member().control().consensus())
                            .toList());
        }
    }

    private void check() {
        for (SimMember member : members) {
            if (member.takeHasRun() && hasOneHistory) {
                replicas.check(member);
            }
        }
    }
}
