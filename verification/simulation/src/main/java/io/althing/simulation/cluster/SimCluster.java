package io.althing.simulation.cluster;

import io.althing.journal.JournalOptions;
import io.althing.node.BootstrapInfo;
import io.althing.node.MemberOptions;
import io.althing.node.StorageQuota;
import io.althing.raft.membership.MemberId;
import io.althing.simulation.script.SimConditions;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.index.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// The simulated cluster of one run: its machines and the network between them.
public final class SimCluster {
    private static final long FIRST_CLUSTER_ID = 77;
    private static final long YEAR_2027_MILLIS = 1_800_000_000_000L;
    private static final int RECORD_BYTES_MAX = 1 << 20;
    private static final long SNAPSHOT_BYTES_PER_SECOND = 256 << 10;

    public final SimNetwork network;
    private final SimScheduler scheduler;
    private final List<SimMember> members = new ArrayList<>();
    private final List<SimMember.Provider> providers = new ArrayList<>();
    private final SimConditions simConditions;
    private final RandomGenerator random;
    private final long clusterId;
    private final int size;

    public SimCluster(SimScheduler simScheduler, SimConditions simConditions, List<SimNetwork.Observer> observers) {
        this(simScheduler, simConditions, observers, 0, simConditions.members());
    }

    /// Creates one of several clusters of a run. Their members have different ids and the newest
    /// version, and their wall clocks show a date in 2027, because promotions depend on the date.
    ///
    /// @param site a number from 1 on
    public static SimCluster atSite(SimScheduler simScheduler, SimConditions simConditions, int site, int size) {
        var cluster = new SimCluster(simScheduler, simConditions, List.of(), site, size);
        cluster.members.forEach(member -> member.wallJumpMillis = YEAR_2027_MILLIS);
        return cluster;
    }

    private SimCluster(
            SimScheduler simScheduler,
            SimConditions simConditions,
            List<SimNetwork.Observer> observers,
            int site,
            int size) {
        this.clusterId = FIRST_CLUSTER_ID + site;
        this.size = size;
        this.simConditions = simConditions;
        this.random = simScheduler.randomness().of("lives", site);
        this.network = new SimNetwork(simScheduler, simConditions.link(), observers);
        this.scheduler = simScheduler;
        List<MemberId> founders = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            founders.add(new MemberId(10L * site + i));
        }
        founders.forEach(id -> members.add(machine(id, true, founders)));
    }

    private SimMember machine(MemberId id, boolean isFounder, List<MemberId> members) {
        // Some machines start with an older version and are upgraded when they restart. The two versions differ
        // only in their feature levels, which exist only in the simulator.
        boolean isOldFirst = isFounder
                && clusterId == FIRST_CLUSTER_ID
                && scheduler.randomness().of("versions", id.value()).nextInt(3) == 0;
        var machine = new SimMember(
                scheduler,
                network,
                providers,
                id,
                run -> options(
                        id,
                        isFounder,
                        members,
                        isOldFirst && run == 1 ? FeatureLevel.NEWEST + 1 : FeatureLevel.NEWEST + 2));
        machine.disk.limit(simConditions.diskBytes());
        return machine;
    }

    private MemberOptions options(MemberId id, boolean isFounder, List<MemberId> members, int featureLevel) {
        List<MemberOptions.InitialMember> initialMembers = members.stream()
                .map(each -> new MemberOptions.InitialMember(each, urls(each)))
                .toList();
        // A standby writes whole pages of its source as entries, which need the limit of a real member.
        int recordMaxBytes = clusterId == FIRST_CLUSTER_ID ? RECORD_BYTES_MAX : JournalOptions.DEFAULT.recordMaxBytes();
        return new MemberOptions(
                clusterId,
                id,
                "m" + id.value(),
                isFounder
                        ? BootstrapInfo.forNewCluster(initialMembers)
                        : BootstrapInfo.forExistingCluster(initialMembers),
                List.of("http://127.0.0.1:2"),
                new MemberOptions.Storage(
                        Path.of("/data"),
                        Path.of("/data/journal"),
                        new JournalOptions(simConditions.segmentBytes(), recordMaxBytes),
                        StoreOptions.TINY,
                        StorageQuota.NONE),
                new MemberOptions.Consensus(
                        Duration.ofMillis(simConditions.electionMillis() / 10),
                        Duration.ofMillis(simConditions.electionMillis()),
                        // Connections break so often here that a longer delay would prevent most changes.
                        Duration.ZERO,
                        new MemberOptions.WarmUp(Duration.ofMillis(simConditions.warmUpMillis()), 1)),
                new MemberOptions.Snapshots(
                        simConditions.flushEntries(), simConditions.catchUpEntries(), SNAPSHOT_BYTES_PER_SECOND),
                new MemberOptions.StateCheck(Duration.ofSeconds(5), false, !simConditions.withoutPromiseCheck()),
                RECORD_BYTES_MAX / 2,
                featureLevel,
                List.of());
    }

    static List<String> urls(MemberId id) {
        return List.of("http://127.0.0.1:" + (1000 + id.value()));
    }

    /// Creates the machine for a member that was added to the cluster. The machine is not started.
    SimMember join(MemberId id) {
        List<MemberId> ids = new ArrayList<>();
        members.stream().filter(each -> !each.isRemovalExpected()).forEach(each -> ids.add(each.id));
        ids.add(id);
        SimMember fresh = machine(id, false, ids);
        members.add(fresh);
        return fresh;
    }

    /// Adds a source of simulated I/O for all machines, including those that join later.
    public void addProvider(SimMember.Provider provider) {
        providers.add(provider);
    }

    /// Returns all machines, including removed and unusable ones.
    public List<SimMember> members() {
        return members;
    }

    /// Returns the machine with the given number. Numbers start at 1, and wrap around after the
    /// last machine.
    public SimMember member(int number) {
        return members.get(Math.floorMod(number - 1, members.size()));
    }

    /// Returns the number of founding members. Machines that joined later are not counted.
    public int size() {
        return size;
    }

    public long id() {
        return clusterId;
    }

    /// Removes all partitions between the members.
    public void healNetwork() {
        network.faults.heal();
    }

    public List<SimMember> up() {
        return members.stream().filter(SimMember::isUp).toList();
    }

    /// Returns the member that considers itself the leader. If several do, returns the one with the
    /// highest term.
    public Optional<SimMember> leader() {
        return up().stream()
                .filter(each -> each.member().status().leaderId() == each.id.value())
                .max(Comparator.comparingLong(each -> each.member().status().term()));
    }

    /// Returns the latest steady time that any running member has applied, or 0 if there is none
    /// yet.
    public long steadyMillis() {
        return up().stream()
                .mapToLong(each -> each.member().store().time().millis())
                .max()
                .orElse(0);
    }

    /// Returns the latest date that any running member has applied, or 0 if there is none
    /// yet.
    public long timeMillis() {
        return up().stream()
                .mapToLong(each -> each.member().store().applied().timeMillis())
                .max()
                .orElse(0);
    }

    public SimConditions conditions() {
        return simConditions;
    }

    /// Starts a machine that is down, with random conditions for this run of its process.
    public void start(SimMember member) {
        double drift = (random.nextDouble() * 2 - 1) * simConditions.clockDrift();
        // Some disks are slower than others.
        long diskNanos = simConditions.diskNanos() * (1 + random.nextInt(8)) / 4 + 1;
        member.start(new SimMember.StartConditions(1 + drift, diskNanos, simConditions.controllers()));
    }

    /// Returns the usable members of the leader's configuration, whether they are running or not.
    /// The list is empty if there is no leader.
    public List<SimMember> currentMembers() {
        return leader().map(leader -> leader.configuration().members())
                .map(members -> usableMembers().stream()
                        .filter(each -> members.contains(each.id))
                        .toList())
                .orElse(List.of());
    }

    /// Returns all machines that were neither removed nor damaged beyond use.
    public List<SimMember> usableMembers() {
        return members.stream().filter(each -> !each.isUnusable()).toList();
    }
}
