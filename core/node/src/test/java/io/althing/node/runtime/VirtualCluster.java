package io.althing.node.runtime;

import io.althing.journal.JournalOptions;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.BootstrapInfo;
import io.althing.node.CorruptDataException;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.Outcome;
import io.althing.node.StorageQuota;
import io.althing.node.condition.MemberCondition;
import io.althing.node.environment.Cancellable;
import io.althing.node.environment.Environment;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.node.environment.SerialScheduler;
import io.althing.node.metrics.NodeMetrics;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.StateMachineModules;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Real members in a [VirtualEnvironment], with journals on disk and stores in memory.
final class VirtualCluster {
    static final long SECOND = 1_000_000_000L;
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private record Running(RunningMember node, VirtualEnvironment.MemberRun memberRun) {}

    final VirtualEnvironment virtualEnvironment;
    private final Path root;
    private final List<MemberOptions.InitialMember> initialMembers = new ArrayList<>();
    private final SortedMap<MemberId, MemoryDirectory> engines = new TreeMap<>();
    private final SortedMap<MemberId, Running> running = new TreeMap<>();
    private final SortedMap<MemberId, String> stopReasons = new TreeMap<>();
    private final long flushEntries;
    private final MemberOptions.WarmUp warmUp;

    /// How long members must be connected before a membership change; null for no check.
    @Nullable
    Duration connectedMin = Duration.ofSeconds(5);

    /// The feature level of members that start from now on.
    int featureLevelMax;

    /// Of members that start from now on.
    StateMachineModules modules = StateMachineModules.NONE;

    /// Of members that start from now on.
    StorageQuota quota = StorageQuota.NONE;

    /// Whether members that start from now on compare their state before they serve reads.
    boolean checksInitialState;

    /// Whether the test expects commands to fail with an exception.
    boolean isFailureExpected;

    /// Returns how long a member's next batch of journal writes takes.
    ToLongFunction<MemberId> journalDelayNanos = _ -> 0;

    private record SlowScheduler(SerialScheduler real, LongSupplier delayNanos) implements SerialScheduler {
        @Override
        public void execute(Runnable task) {
            real.schedule(delayNanos.getAsLong(), task);
        }

        @Override
        public Cancellable schedule(long nanos, Runnable task) {
            return real.schedule(nanos, task);
        }

        @Override
        public void close() {
            real.close();
        }
    }

    VirtualCluster(Path root, long seed, int members, long flushEntries) {
        this(root, seed, members, flushEntries, FeatureLevel.NEWEST);
    }

    VirtualCluster(Path root, long seed, int members, long flushEntries, int featureLevelMax) {
        this(root, seed, members, flushEntries, featureLevelMax, MemberOptions.WarmUp.OFF);
    }

    VirtualCluster(
            Path root, long seed, int members, long flushEntries, int featureLevelMax, MemberOptions.WarmUp warmUp) {
        this.warmUp = warmUp;
        this.featureLevelMax = featureLevelMax;
        this.root = root;
        this.virtualEnvironment = new VirtualEnvironment(seed);
        this.flushEntries = flushEntries;
        for (int i = 1; i <= members; i++) {
            MemberId id = new MemberId(i);
            initialMembers.add(new MemberOptions.InitialMember(id, urls(id)));
            engines.put(id, new MemoryDirectory());
        }
        initialMembers.forEach(member -> start(member.id()));
    }

    /// Starts an initial member, or restarts any member.
    void start(MemberId id) {
        start(id, BootstrapInfo.forNewCluster(initialMembers));
    }

    /// Gives an empty store the state that the initial members begin with.
    void initialize(Store store) {
        BootstrapInfo.forNewCluster(initialMembers).initializeStore(store);
    }

    /// Starts a member that was added.
    void join(MemberId id) {
        engines.put(id, new MemoryDirectory());
        List<MemberOptions.InitialMember> known = new ArrayList<>(initialMembers);
        known.add(new MemberOptions.InitialMember(id, urls(id)));
        start(id, BootstrapInfo.forExistingCluster(known));
    }

    static List<String> urls(MemberId id) {
        return List.of("http://127.0.0.1:" + (1000 + id.value()));
    }

    private void start(MemberId id, BootstrapInfo bootstrapInfo) {
        VirtualEnvironment.MemberRun memberRun = new VirtualEnvironment.MemberRun();
        SerialScheduler scheduler = virtualEnvironment.scheduler(memberRun);
        Environment environment = new Environment(
                virtualEnvironment::nowNanos,
                virtualEnvironment::nowMillis,
                virtualEnvironment.random,
                new LocalDisk(),
                engines.get(id),
                virtualEnvironment.network(id, memberRun),
                scheduler,
                new SlowScheduler(scheduler, () -> journalDelayNanos.applyAsLong(id)),
                scheduler,
                scheduler,
                scheduler,
                scheduler,
                scheduler::execute,
                new StopHandler(id, memberRun),
                new NodeMetrics(Long.MAX_VALUE),
                new MemberCondition(),
                modules);
        MemberOptions options = new MemberOptions(
                77,
                id,
                "m" + id,
                bootstrapInfo,
                List.of("http://127.0.0.1:" + (2000 + id.value())),
                new MemberOptions.Storage(
                        root.resolve("m" + id),
                        root.resolve("m" + id).resolve("journal"),
                        new JournalOptions(1 << 20, 16 << 20),
                        StoreOptions.DEFAULT,
                        quota),
                new MemberOptions.Consensus(Duration.ofMillis(100), ELECTION_TIMEOUT, connectedMin, warmUp),
                new MemberOptions.Snapshots(flushEntries, 5, 0),
                new MemberOptions.StateCheck(Duration.ofSeconds(10), checksInitialState),
                1 << 20,
                featureLevelMax,
                List.of());
        try {
            running.put(id, new Running(MemberStartup.start(options, environment), memberRun));
            virtualEnvironment.notifyOthers(id, true);
        } catch (MemberStartException e) {
            throw new AssertionError("member " + id + " does not start", e);
        }
    }

    /// Stops a member at once; data that its engine has not flushed is lost.
    void crash(MemberId id) {
        Running member = running.remove(id);
        member.memberRun.hasEnded = true;
        member.node.crash();
        engines.get(id).crash(0);
        virtualEnvironment.notifyOthers(id, false);
    }

    /// Copies all data of a stopped member, and returns an action that puts the copy back.
    Closeable copyData(MemberId id) throws IOException {
        Path directory = root.resolve("m" + id);
        Path copy = root.resolve("copy-of-m" + id);
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(directory.relativize(file)));
            }
        }
        MemoryDirectory store = engines.get(id).copy();
        return () -> {
            new LocalDisk().deleteTree(directory);
            Files.move(copy, directory);
            engines.put(id, store);
        };
    }

    /// The reason for which a member stopped; null if it did not.
    @Nullable
    String stopReason(MemberId id) {
        return stopReasons.get(id);
    }

    /// A member may stop, but only because of damaged data or a refusal by its peers.
    private final class StopHandler implements FatalErrorHandler {
        private final MemberId id;
        private final VirtualEnvironment.MemberRun memberRun;

        StopHandler(MemberId id, VirtualEnvironment.MemberRun memberRun) {
            this.id = id;
            this.memberRun = memberRun;
        }

        @Override
        public void halt(String reason, @Nullable Throwable cause) {
            if (!CorruptDataException.isCauseOf(cause)) {
                throw new AssertionError(reason, cause);
            }
            rejectedByPeers(reason);
        }

        @Override
        public void contained(String reason, RuntimeException cause) {
            if (!isFailureExpected) {
                throw new AssertionError(reason, cause);
            }
        }

        @Override
        public void rejectedByPeers(String reason) {
            if (!memberRun.hasEnded) {
                stopReasons.put(id, reason);
                crash(id);
            }
        }
    }

    /// Stops a member and changes the state hash in its store.
    void tamper(MemberId id) {
        Running member = running.remove(id);
        member.memberRun.hasEnded = true;
        member.node.store().flush();
        member.node.crash();
        engines.get(id).crash(0);
        virtualEnvironment.notifyOthers(id, false);
        byte[] state = {'A'};
        try (Engine engine = engines.get(id).open()) {
            byte[] row = engine.get(Column.META, state).clone();
            row[5 * Long.BYTES] ^= 1; // the last byte of the hash of the state
            Engine.Batch batch = engine.newBatch();
            batch.put(Column.META, state, row);
            engine.write(batch);
            engine.flush();
        }
    }

    RunningMember member(MemberId id) {
        return running.get(id).node;
    }

    List<RunningMember> members() {
        return running.values().stream().map(Running::node).toList();
    }

    MemberId awaitLeader() {
        MemberId[] found = {null};
        boolean isFound = virtualEnvironment.run(20 * SECOND, () -> {
            found[0] = leader();
            return found[0] != null;
        });
        if (!isFound) {
            throw new AssertionError("no leader after 20 s of virtual time");
        }
        return found[0];
    }

    private @Nullable MemberId leader() {
        for (SortedMap.Entry<MemberId, Running> entry : running.entrySet()) {
            if (entry.getValue().node.status().leaderId() == entry.getKey().value()) {
                return entry.getKey();
            }
        }
        return null;
    }

    MemberId follower(MemberId leader) {
        return running.keySet().stream()
                .filter(id -> !id.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /// Runs until the request is answered.
    <T> Outcome<T> await(Pending<T> pending) {
        virtualEnvironment.run(60 * SECOND, () -> pending.outcome != null);
        if (pending.outcome == null) {
            throw new AssertionError("no reply after 60 s of virtual time");
        }
        return pending.outcome;
    }

    Outcome<CommandResult> put(MemberId at, String key, String value) {
        return await(putLater(at, key, value, 0));
    }

    Pending<CommandResult> putLater(MemberId at, String key, String value, long lease) {
        Pending<CommandResult> pending = new Pending<>();
        member(at).write(new Command.Put(Bytes.utf8(key), Bytes.utf8(value), lease, false, false, false), pending::set);
        return pending;
    }

    @Nullable
    String get(MemberId at, String key) {
        Pending<CommandResult> pending = new Pending<>();
        member(at).read(RangeQuery.of(KeyRange.single(Bytes.utf8(key))), pending::set);
        return switch (await(pending)) {
            case Outcome.Answered<CommandResult>(CommandResult.Range range) ->
                range.pairs().isEmpty()
                        ? null
                        : range.pairs().getFirst().value().toString();
            case Outcome<CommandResult> other -> throw new AssertionError("read answered " + other);
        };
    }

    static final class Pending<T> {
        @Nullable
        Outcome<T> outcome;

        void set(Outcome<T> value) {
            if (outcome != null) {
                throw new AssertionError("answered twice: " + outcome + " and " + value);
            }
            outcome = value;
        }
    }
}
