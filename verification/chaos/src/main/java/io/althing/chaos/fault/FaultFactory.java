package io.althing.chaos.fault;

import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.cluster.LoopDeviceDisk;
import io.althing.chaos.cluster.MemberProcess;
import io.althing.chaos.cluster.NetworkConditions;
import io.althing.chaos.cluster.WallClocks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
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
                    case KILL_LEADER -> isLeaderHarmed ? null : new Crash(List.of(leader));
                    case KILL_FOLLOWER -> new Crash(List.of(follower));
                    case KILL_MINORITY -> new Crash(minority(random));
                    case KILL_ALL -> new Crash(chaosCluster.members());
                    case PAUSE -> new Pause(mostlyLeader);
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
                    case DISK_FULL -> new FullDisk(mostlyLeader, (LoopDeviceDisk) mostlyLeader.memberDisk);
                    case SYNC_FAILURE -> new SyncFailure(mostlyLeader, (LoopDeviceDisk) mostlyLeader.memberDisk);
                    case POWER_LOSS -> new PowerLoss(List.of(mostlyLeader));
                    case POWER_LOSS_ALL -> new PowerLoss(chaosCluster.members());
                    case CLOCK -> clockJump(leader, follower, random);
                    case ROLLING_RESTART -> new OrderlyRestart(chaosCluster);
                    case HANDOVER -> new LeadershipTransferFault(leader, follower);
                    case REPLACE -> new MemberReplacement(chaosCluster, any);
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
            case 0 -> new ClockJump("the leader " + leader.name(), List.of(leader), clocks, seconds);
            case 1 -> new ClockJump("the follower " + follower.name(), List.of(follower), clocks, seconds);
            default -> new ClockJump("all members", chaosCluster.members(), clocks, seconds);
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
        NetworkConditions networkConditions = random.nextBoolean() ? NetworkConditions.LOST : NetworkConditions.REFUSED;
        List<NetworkFault.Direction> directions = new ArrayList<>(from(victim));
        directions.addAll(to(victim));
        String how = networkConditions.equals(NetworkConditions.LOST) ? "" : ", with broken connections";
        return new NetworkFault(
                "cut " + victim.name() + " off" + how,
                chaosCluster.network(),
                directions,
                networkConditions,
                Set.of(victim.number));
    }

    private Fault oneWay(MemberProcess leader) {
        return new NetworkFault(
                "lose what the leader " + leader.name() + " sends",
                chaosCluster.network(),
                from(leader),
                NetworkConditions.LOST,
                Set.of(leader.number));
    }

    private Fault deaf(MemberProcess victim) {
        return new NetworkFault(
                "lose what " + victim.name() + " is sent",
                chaosCluster.network(),
                to(victim),
                NetworkConditions.LOST,
                Set.of(victim.number));
    }

    private Fault bridge(MemberProcess one, MemberProcess other, RandomGenerator random) {
        NetworkConditions networkConditions = random.nextBoolean() ? NetworkConditions.LOST : NetworkConditions.REFUSED;
        return between("cut the link", one, other, networkConditions);
    }

    private Fault between(String words, MemberProcess one, MemberProcess other, NetworkConditions networkConditions) {
        // Count the second member as harmed, because it cannot serve without messages from the leader.
        return new NetworkFault(
                words + ": " + one.name() + " and " + other.name(),
                chaosCluster.network(),
                List.of(
                        new NetworkFault.Direction(one.number, other.number),
                        new NetworkFault.Direction(other.number, one.number)),
                networkConditions,
                Set.of(other.number));
    }

    private Fault everywhere(String words, NetworkConditions networkConditions) {
        List<NetworkFault.Direction> directions = new ArrayList<>();
        chaosCluster.members().forEach(memberProcess -> directions.addAll(from(memberProcess)));
        return new NetworkFault(
                words + " between all members", chaosCluster.network(), directions, networkConditions, Set.of());
    }

    private List<NetworkFault.Direction> from(MemberProcess memberProcess) {
        return others(memberProcess)
                .map(other -> new NetworkFault.Direction(memberProcess.number, other))
                .toList();
    }

    private List<NetworkFault.Direction> to(MemberProcess memberProcess) {
        return others(memberProcess)
                .map(other -> new NetworkFault.Direction(other, memberProcess.number))
                .toList();
    }

    private Stream<Integer> others(MemberProcess memberProcess) {
        return chaosCluster.members().stream().map(each -> each.number).filter(each -> each != memberProcess.number);
    }
}
