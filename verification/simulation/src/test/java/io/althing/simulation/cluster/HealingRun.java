package io.althing.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.journal.JournalIdentity;
import io.althing.journal.JournalOptions;
import io.althing.node.Member;
import io.althing.node.MemberOptions;
import io.althing.node.Outcome;
import io.althing.node.StorageQuota;
import io.althing.node.healing.Applicant;
import io.althing.node.healing.MemberList;
import io.althing.node.healing.MemberListController;
import io.althing.node.runtime.RunningMember;
import io.althing.node.transport.ClusterInfo;
import io.althing.raft.Raft;
import io.althing.raft.RaftRole;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.simulation.check.MembershipCheck;
import io.althing.simulation.check.QuorumCheck;
import io.althing.simulation.check.RaftSafetyCheck;
import io.althing.simulation.check.ReplicaCheck;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.LinkConditions;
import io.althing.simulation.script.Randomness;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.index.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Simulates machines that run the real [Applicant] and [MemberListController] under a writer. A
/// supervisor restarts the listed machines, as Kubernetes or systemd does, and no operator helps.
///
/// The faults are crashes, partitions, lost queries, disks that are lost or return later, and
/// changes of the list that reach each machine at another time.
public final class HealingRun {
    private static final long MILLI = 1_000_000L;
    private static final long SECOND = 1_000 * MILLI;
    private static final Path DATA = Path.of("/data");
    private static final int FAULTS = 14;

    private final SimScheduler scheduler;
    private final RandomGenerator random;
    private final MembershipCheck membership = new MembershipCheck();
    private final RaftSafetyCheck safety = new RaftSafetyCheck(membership);
    private final QuorumCheck quorums = new QuorumCheck();
    private final ReplicaCheck replicas;
    private final SimNetwork network;
    private final List<Machine> machines = new ArrayList<>();
    private final Set<Long> clusters = new HashSet<>();
    private final Set<MemberId> usedIds = new HashSet<>();
    private final List<Bytes> acknowledged = new ArrayList<>();
    private final Set<String> reached = new TreeSet<>();
    private int size = 3;
    private int writes;
    private String cutUrl = "";
    private boolean requestsCreation = true;

    private HealingRun(long seed) {
        scheduler = new SimScheduler(new Randomness(seed), TraceListener.NONE);
        random = scheduler.randomness().of("healing", 0);
        replicas = new ReplicaCheck(scheduler);
        network = new SimNetwork(scheduler, LinkConditions.GOOD, List.of(membership, safety, quorums));
        IntStream.range(0, 5).forEach(number -> machines.add(new Machine(number)));
    }

    /// Runs one seed, and returns the names of the situations that it has reached.
    public static Set<String> run(long seed) {
        var run = new HealingRun(seed);
        run.create();
        for (int fault = 0; fault < FAULTS; fault++) {
            run.injectFault();
            run.pass(run.random.nextLong(run.random.nextBoolean() ? SECOND : 5 * SECOND));
        }
        run.awaitHealthy();
        run.keepRunningMembersDespiteAWrongList();
        run.keepAnAbsentMemberWhoseLineIsCutOff();
        run.loseMajority(run.size / 2 + 1);
        run.loseMajority(run.size);
        return run.reached;
    }

    /// Replaces all members, and then starts the first one again with its old disk. A partition keeps
    /// it from learning of its removal during the start.
    public static void returnAfterAllPeersWereReplaced(long seed) {
        var run = new HealingRun(seed);
        run.create();
        run.awaitHealthy();
        for (Machine machine : run.machines.subList(0, run.size)) {
            machine.swapVolume(run.new Volume());
            run.awaitHealthy();
        }
        Machine first = run.machines.getFirst();
        first.isolate(2 * SECOND);
        first.swapVolume(first.detached);
        // Until it learns of its removal, the old member counts itself as a voter, and the cluster looks healthy.
        run.await("the old disk joins", () -> run.reached.contains("old disk joined"));
        run.awaitHealthy();
    }

    private void create() {
        machines.forEach(Machine::supervise);
        write();
        await("a cluster is created", () -> !clusters.isEmpty());
        requestsCreation = false;
        machines.stream().filter(_ -> random.nextBoolean()).forEach(Machine::crash);
        await("a write succeeds", () -> !acknowledged.isEmpty());
    }

    private void injectFault() {
        Machine victim = machines.get(random.nextInt(size));
        switch (random.nextInt(7)) {
            case 0 -> victim.crash();
            case 1 -> victim.isolate(random.nextLong(3 * SECOND));
            case 2, 3 -> resize();
            case 4 -> loseDisk(victim);
            // Prefer a machine whose last replacement has not ended.
            default ->
                loseDisk(machines.stream()
                        .limit(size)
                        .filter(each -> !each.votes())
                        .findFirst()
                        .orElse(victim));
        }
    }

    private void resize() {
        if (size == 5 && !keepsMajority(each -> each.number < 3)) {
            return;
        }
        size = 8 - size;
        reached.add("resized to " + size);
        machines.stream().skip(size).forEach(Machine::crash);
        machines.forEach(each -> scheduler.after(random.nextLong(2 * SECOND), () -> each.listedCount = size));
    }

    private void loseDisk(Machine victim) {
        if (keepsMajority(each -> each.number < size && each.number != victim.number)) {
            reached.add(victim.votes() ? "voter lost" : "joining member lost");
            victim.swapVolume(victim.detached != null && random.nextInt(3) == 0 ? victim.detached : new Volume());
        }
    }

    /// Returns whether the remaining machines have a majority of each configuration that is in use,
    /// even if the leader still promotes the learners that are lost. No cluster survives more.
    private boolean keepsMajority(Predicate<Machine> remains) {
        List<MemberId> left =
                running().filter(remains).map(each -> each.volume.member.id).toList();
        return leader().isPresent()
                && running()
                        .map(each -> each.volume.member.configuration())
                        .filter(each -> !each.voters().isEmpty())
                        .allMatch(each -> !each.isJoint()
                                && 2
                                                * each.voters().stream()
                                                        .filter(left::contains)
                                                        .count()
                                        > addresses(each));
    }

    private long addresses(Configuration configuration) {
        return machines.stream()
                .filter(each -> !Collections.disjoint(each.ids, configuration.members()))
                .count();
    }

    private void keepRunningMembersDespiteAWrongList() {
        Set<MemberId> before = Set.copyOf(usedIds);
        machines.forEach(each -> each.listedCount = 1);
        pass(2 * SECOND);
        awaitHealthy();
        assertThat(usedIds).as("members after a wrong list").isEqualTo(before);
    }

    private void keepAnAbsentMemberWhoseLineIsCutOff() {
        Set<MemberId> before = Set.copyOf(usedIds);
        cutUrl = machines.get(size - 1).url;
        machines.get(size - 1).isolate(3 * SECOND);
        pass(3 * SECOND);
        cutUrl = "";
        awaitHealthy();
        assertThat(usedIds).as("members after a truncated list").isEqualTo(before);
    }

    /// Takes most or all disks away. Nothing may happen until they return.
    private void loseMajority(int count) {
        List<Machine> lost = machines.subList(0, count);
        Set<MemberId> before = Set.copyOf(usedIds);
        lost.forEach(each -> each.swapVolume(new Volume()));
        // Even a mistaken request for a new cluster does no harm while one disk is left.
        requestsCreation = lost.size() < size;
        machines.subList(lost.size(), size).forEach(each -> each.isolate(3 * SECOND));
        pass(6 * SECOND);
        assertThat(usedIds).as("members while the majority is lost").isEqualTo(before);
        lost.forEach(each -> each.swapVolume(each.detached));
        awaitHealthy();
    }

    private void awaitHealthy() {
        machines.forEach(each -> each.listedCount = size);
        // Delayed faults end within this time.
        pass(3 * SECOND);
        await(
                "exactly the listed machines vote",
                () -> machines.stream()
                        .limit(size)
                        .allMatch(
                                each -> each.votes() && each.member().members().size() == size));
        List<Bytes> expected = List.copyOf(acknowledged);
        await("a write succeeds", () -> acknowledged.size() > expected.size());
        await(
                "all members have all acknowledged writes",
                () -> running()
                        .allMatch(each -> expected.reversed().stream().allMatch(key -> has(each.member(), key))));
    }

    private static boolean has(Member member, Bytes key) {
        return member.store().rangeWithoutValues(KeyRange.single(key)).count() == 1;
    }

    private void write() {
        Machine machine = machines.get(random.nextInt(size));
        Bytes key = Bytes.utf8("key-" + writes++);
        if (machine.isRunning()) {
            machine.volume.member.attempt(() -> machine.member()
                    .write(new Command.Put(key, key, 0, false, false, false), outcome -> {
                        if (outcome instanceof Outcome.Answered<CommandResult>(var result)
                                && !(result instanceof CommandResult.Failed)) {
                            acknowledged.add(key);
                        }
                    }));
        }
        scheduler.after(200 * MILLI, this::write);
    }

    private Stream<Machine> running() {
        return machines.stream().filter(Machine::isRunning);
    }

    private Optional<Machine> leader() {
        return running()
                .filter(each -> each.member().status().role() == RaftRole.LEADER)
                .findFirst();
    }

    private void pass(long nanos) {
        scheduler.run(nanos, this::check, () -> false);
    }

    private void await(String what, BooleanSupplier condition) {
        if (!scheduler.run(60 * SECOND, this::check, condition)) {
            throw new AssertionError("it does not happen that " + what + ": " + machines.subList(0, size));
        }
    }

    private void check() {
        for (Machine machine : machines) {
            SimMember member = machine.volume.member;
            if (member == null || !member.takeHasRun()) {
                continue;
            }
            Raft.RaftStatus status = member.member().control().consensus();
            if (member.takeHasStarted()) {
                safety.started(status, false);
            }
            membership.observe(status);
            safety.observe(status);
            quorums.observe(status);
            if (replicas.check(member)) {
                assertThat(addresses(status.configuration())
                                - status.configuration().voters().size())
                        .as("machines that join or leave at once in %s", status)
                        .isLessThanOrEqualTo(1);
            }
        }
    }

    private final class Volume {
        /// The files until the volume has a member.
        final SimDisk empty = new SimDisk(random);
        SimMember member;
        MemberOptions options;
    }

    private final class Machine implements MemberList {
        final int number;
        final String url;
        final Set<MemberId> ids = new HashSet<>();
        Volume volume = new Volume();
        Volume detached;
        Applicant applicant;
        int listedCount = 3;
        int crashes;
        long isolatedUntilNanos;

        Machine(int number) {
            this.number = number;
            this.url = "http://127.0.0.1:" + (1000 + number);
        }

        boolean isRunning() {
            return volume.member != null && volume.member.isUp();
        }

        RunningMember member() {
            return volume.member.member();
        }

        boolean votes() {
            return isRunning() && !member().isLearner();
        }

        void crash() {
            crashes++;
            applicant = null;
            volume.empty.crash(CrashPolicy.NONE);
            if (isRunning()) {
                volume.member.crash(CrashPolicy.ofPowerLoss(random));
            }
        }

        void swapVolume(Volume other) {
            crash();
            detached = volume;
            volume = other;
        }

        void isolate(long nanos) {
            isolatedUntilNanos = scheduler.nowNanos() + nanos;
            for (MemberId own : ids) {
                usedIds.forEach(other -> network.faults.cut(own, other));
                usedIds.forEach(other -> network.faults.cut(other, own));
            }
            scheduler.after(nanos, network.faults::heal);
        }

        @Override
        public List<String> read() {
            return machines.stream()
                    .limit(listedCount)
                    .map(each -> each.url.equals(cutUrl) ? "http://127.0.0.1:10" : each.url)
                    .toList();
        }

        @Override
        public void query(List<String> urls, Consumer<Map<String, ClusterInfo>> reply) {
            Map<String, ClusterInfo> responses = new TreeMap<>();
            for (Machine other : machines) {
                boolean isCut = Math.max(isolatedUntilNanos, other.isolatedUntilNanos) > scheduler.nowNanos();
                if (!urls.contains(other.url) || isCut || random.nextInt(10) == 0) {
                    continue;
                }
                // An outdated DNS record sometimes leads to another machine.
                Machine responder = random.nextInt(20) == 0 ? machines.get(random.nextInt(size)) : other;
                if (responder.applicant != null) {
                    responses.put(other.url, responder.applicant.describe());
                } else if (responder.isRunning()) {
                    MemberOptions its = responder.volume.options;
                    responses.put(
                            other.url, ClusterInfo.of(its.clusterId(), its.self(), network.peersKnownTo(its.self())));
                }
            }
            scheduler.after(random.nextLong(200 * MILLI), () -> reply.accept(responses));
        }

        void supervise() {
            int crashesBefore = crashes;
            List<String> listed = read();
            query(isRunning() ? List.of() : listed, responses -> {
                try {
                    if (number < size && !isRunning() && crashes == crashesBefore) {
                        advance(listed, responses);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                scheduler.after(random.nextLong(300 * MILLI), this::supervise);
            });
        }

        private void advance(List<String> listed, Map<String, ClusterInfo> responses) throws IOException {
            if (applicant == null) {
                JournalIdentity former = volume.member == null
                        ? null
                        : new JournalIdentity(volume.options.clusterId(), volume.member.id.value(), new UUID(0, 0));
                if (former != null && !Applicant.isRemoved(former, responses)) {
                    start(volume.member);
                    return;
                }
                applicant = new Applicant(volume.empty.mount(), DATA, List.of(url), former, random);
            }
            if (requestsCreation && number == 0) {
                applicant.requestCreation();
            }
            if (applicant.advance(listed, responses) instanceof Applicant.Admission admission) {
                clusters.add(admission.clusterId());
                assertThat(clusters).as("clusters").hasSize(1);
                assertThat(usedIds.add(admission.self()))
                        .as("an empty disk gets a new id")
                        .isTrue();
                ids.add(admission.self());
                reached.add(volume.member == null ? "empty disk joined" : "old disk joined");
                applicant = null;
                volume.options = options(admission);
                start(null);
            }
        }

        /// Starts a process with the files of the previous one. A new [SimMember] is needed because
        /// a rejected one does not start again.
        private void start(SimMember previous) {
            MemberOptions options = volume.options;
            var next = new SimMember(scheduler, network, List.of(), options.self(), _ -> options);
            if (previous != null) {
                next.load(previous.image());
                next.succeed(previous);
            }
            volume.member = next;
            next.expectRemoval();
            next.start(new SimMember.StartConditions(1, random.nextLong(1, 5 * MILLI), false));
            if (next.isUp()) {
                MemberListController.start(next.member(), this, next.process().executor(20_000));
            }
        }

        private MemberOptions options(Applicant.Admission admission) {
            return new MemberOptions(
                    admission.clusterId(),
                    admission.self(),
                    "m" + number,
                    admission.bootstrap(),
                    List.of("http://127.0.0.1:2"),
                    new MemberOptions.Storage(
                            DATA,
                            DATA.resolve("journal"),
                            new JournalOptions(1 << 16, 1 << 20),
                            StoreOptions.TINY,
                            StorageQuota.NONE),
                    new MemberOptions.Consensus(
                            Duration.ofMillis(60),
                            Duration.ofMillis(300),
                            Duration.ofMillis(300),
                            MemberOptions.WarmUp.OFF),
                    new MemberOptions.Snapshots(50, 20, 0),
                    new MemberOptions.StateCheck(Duration.ofSeconds(5), false),
                    1 << 19,
                    FeatureLevel.NEWEST,
                    List.of());
        }

        @Override
        public String toString() {
            return "\n" + url + (isRunning() ? " " + member().control().consensus() : " does not run");
        }
    }
}
