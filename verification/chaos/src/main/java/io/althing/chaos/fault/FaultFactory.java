package io.althing.chaos.fault;

import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.cluster.MemberProcess;
import io.althing.chaos.cluster.NetworkConditions;
import io.althing.chaos.cluster.WallClocks;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Creates the faults of a plan and chooses their targets, depending on the current leader.
public final class FaultFactory {
    private static final long MILLI = 1_000_000L;
    private static final long DAY_SECONDS = 86_400;

    private final ChaosCluster chaosCluster;
    private int clockJumps;

    public FaultFactory(ChaosCluster chaosCluster) {
        this.chaosCluster = chaosCluster;
    }

    /// Creates the fault for a planned fault, or returns empty if no suitable target is left.
    ///
    /// @param leader the current leader
    /// @param harmed the indexes of the members that other faults currently affect
    public Optional<Fault> make(FaultPlan.PlannedFault plannedFault, MemberProcess leader, Set<Integer> harmed) {
        Random random = new Random(plannedFault.seed());
        List<MemberProcess> whole = chaosCluster.members().stream()
                .filter(memberProcess -> !harmed.contains(memberProcess.number))
                .toList();
        List<MemberProcess> followers =
                whole.stream().filter(memberProcess -> memberProcess != leader).toList();
        if (whole.size() < 2 || followers.isEmpty()) {
            return Optional.empty();
        }
        MemberProcess any = any(whole, random);
        MemberProcess mostlyLeader = whole.contains(leader) && random.nextInt(3) > 0 ? leader : any;
        boolean isLeaderHarmed = harmed.contains(leader.number);
        MemberProcess follower = any(followers, random);
        return Optional.ofNullable(
                switch (plannedFault.kind()) {
                    case KILL_LEADER -> isLeaderHarmed ? null : MachineFaults.crash(List.of(leader));
                    case KILL_FOLLOWER -> MachineFaults.crash(List.of(follower));
                    case KILL_MINORITY -> MachineFaults.crash(minority(random));
                    case KILL_ALL -> MachineFaults.crash(chaosCluster.members());
                    case PAUSE -> MachineFaults.pause(mostlyLeader);
                    case ISOLATE -> isolate(mostlyLeader, random);
                    case ONE_WAY -> isLeaderHarmed ? null : oneWay(leader);
                    case DEAF -> deaf(mostlyLeader);
                    case BRIDGE -> bridge(isLeaderHarmed ? any(followers, random) : leader, follower, random);
                    case STALL -> between("stall", leader, follower, NetworkConditions.STALLED);
                    case DELAY ->
                        everywhere(
                                "delay",
                                NetworkConditions.delayed(
                                        random.nextLong(5, 60) * MILLI, random.nextLong(1, 40) * MILLI));
                    case FLIP -> everywhere("flip bits", NetworkConditions.flipping(random.nextDouble(0.002, 0.03)));
                    case TEAR ->
                        everywhere("break connections", NetworkConditions.breaking(random.nextDouble(0.002, 0.02)));
                    case DISK_FULL -> MachineFaults.fullDisk(mostlyLeader);
                    case SYNC_FAILURE -> MachineFaults.syncFailure(mostlyLeader);
                    case POWER_LOSS -> MachineFaults.powerLoss(List.of(mostlyLeader));
                    case POWER_LOSS_ALL -> MachineFaults.powerLoss(chaosCluster.members());
                    case CLOCK -> clockJump(leader, follower, random);
                    case ROLLING_RESTART -> OperatorFaults.rollingRestart(chaosCluster);
                    case HANDOVER -> OperatorFaults.handOver(leader, follower);
                    case REPLACE -> OperatorFaults.replacement(chaosCluster, any);
                });
    }

    /// Creates a clock jump that is longer than the retention of messages. The jumps rotate, so
    /// that any six in a row hit the leader, a follower and all members, each in both directions. A
    /// random choice could miss some of these cases in a short run.
    private Fault clockJump(MemberProcess leader, MemberProcess follower, RandomGenerator random) {
        int turn = clockJumps++;
        long seconds = random.nextLong(4 * DAY_SECONDS, 10 * DAY_SECONDS) * (turn % 2 == 0 ? -1 : 1);
        WallClocks clocks = chaosCluster.clocks();
        return switch (turn % 3) {
            case 0 -> MachineFaults.clockJump("the leader " + leader.name(), List.of(leader), clocks, seconds);
            case 1 -> MachineFaults.clockJump("the follower " + follower.name(), List.of(follower), clocks, seconds);
            default -> MachineFaults.clockJump("all members", chaosCluster.members(), clocks, seconds);
        };
    }

    private static MemberProcess any(List<MemberProcess> memberProcesses, RandomGenerator random) {
        return memberProcesses.get(random.nextInt(memberProcesses.size()));
    }

    private List<MemberProcess> minority(RandomGenerator random) {
        int first = random.nextInt(chaosCluster.size());
        return Stream.iterate(first, each -> (each + 1) % chaosCluster.size())
                .limit(chaosCluster.minority())
                .map(chaosCluster::member)
                .toList();
    }

    private Fault isolate(MemberProcess victim, RandomGenerator random) {
        boolean isSilent = random.nextBoolean();
        return links(
                "cut " + victim.name() + " off" + (isSilent ? "" : ", with broken connections"),
                List.of(victim),
                isSilent ? NetworkConditions.LOST : NetworkConditions.REFUSED,
                (from, to) -> from == victim || to == victim);
    }

    private Fault oneWay(MemberProcess leader) {
        String words = "lose what the leader " + leader.name() + " sends";
        return links(words, List.of(leader), NetworkConditions.LOST, (from, _) -> from == leader);
    }

    private Fault deaf(MemberProcess victim) {
        String words = "lose what " + victim.name() + " is sent";
        return links(words, List.of(victim), NetworkConditions.LOST, (_, to) -> to == victim);
    }

    private Fault bridge(MemberProcess one, MemberProcess other, RandomGenerator random) {
        return between(
                "cut the link", one, other, random.nextBoolean() ? NetworkConditions.LOST : NetworkConditions.REFUSED);
    }

    private Fault between(String words, MemberProcess one, MemberProcess other, NetworkConditions conditions) {
        // Count the second member as harmed, because it cannot serve without messages from the leader.
        return links(
                words + ": " + one.name() + " and " + other.name(),
                List.of(other),
                conditions,
                (from, to) -> List.of(one, other).containsAll(List.of(from, to)));
    }

    private Fault everywhere(String words, NetworkConditions conditions) {
        return links(words + " between all members", List.of(), conditions, (_, _) -> true);
    }

    /// Creates a fault of the network.
    ///
    /// @param isAffected selects the directions by their sender and receiver
    private Fault links(
            String words,
            List<MemberProcess> harmed,
            NetworkConditions conditions,
            BiPredicate<MemberProcess, MemberProcess> isAffected) {
        Consumer<NetworkConditions> set = next -> {
            for (MemberProcess from : chaosCluster.members()) {
                chaosCluster.members().stream()
                        .filter(to -> to != from && isAffected.test(from, to))
                        .forEach(to -> chaosCluster.network().setConditions(from.number, to.number, next));
            }
        };
        return new Fault(words, harmed, () -> set.accept(conditions), () -> set.accept(NetworkConditions.NORMAL));
    }
}
