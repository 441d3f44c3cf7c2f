package io.althing.threads;

import static io.althing.threads.Scenario.require;

import io.althing.journal.JournalOptions;
import io.althing.node.BootstrapInfo;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.Outcome;
import io.althing.node.StorageQuota;
import io.althing.node.condition.MemberCondition;
import io.althing.node.environment.Cancellable;
import io.althing.node.environment.Environment;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.node.environment.KnownPeers;
import io.althing.node.environment.PeerListener;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerNetwork;
import io.althing.node.environment.SerialScheduler;
import io.althing.node.environment.SingleThreadScheduler;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.request.WriteQueue;
import io.althing.node.runtime.MemberStartup;
import io.althing.node.runtime.RunningMember;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.StateMachineModules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/// Whole members on real threads, with a disk, an engine and a network in memory.
///
/// Time stands still, and periodic timers never fire. In production, the tick of the core thread
/// would repair a lost wake-up after 100 ms. Here, the request waits forever, and Fray reports it.
final class ThreadedCluster {
    static final FatalErrorHandler FAIL = (reason, cause) -> {
        throw new AssertionError(reason, cause);
    };

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private final List<Machine> machines = new ArrayList<>();

    /// Not volatile, so that reading the clock does not switch threads. Fray runs one at a time.
    private long nowNanos = 1;

    /// Starts the members, and waits until each has served a read. The first member leads.
    ThreadedCluster(int size) throws MemberStartException, InterruptedException {
        for (int i = 1; i <= size; i++) {
            machines.add(new Machine(new MemberId(i)));
        }
        for (Machine machine : machines) {
            machine.member = MemberStartup.start(options(machine.id), machine.environment);
        }
        for (Machine machine : machines) {
            machines.stream()
                    .filter(other -> !other.equals(machine))
                    .forEach(other -> machine.core.execute(() -> machine.listener.connected(other.id)));
        }
        nowNanos += 2 * ELECTION_TIMEOUT.toNanos();
        var served = new CountDownLatch(size);
        machines.forEach(machine -> machine.member.awaitLinearizable(outcome -> {
            require(outcome instanceof Outcome.Answered<?>, "the first read has failed");
            served.countDown();
        }));
        served.await();
    }

    private MemberOptions options(MemberId id) {
        List<MemberOptions.InitialMember> founders = machines.stream()
                .map(machine -> new MemberOptions.InitialMember(machine.id, List.of("http://m" + machine.id + ":1")))
                .toList();
        return new MemberOptions(
                77,
                id,
                "m" + id,
                BootstrapInfo.forNewCluster(founders),
                List.of("http://m" + id + ":2"),
                new MemberOptions.Storage(
                        Path.of("data"),
                        Path.of("data", "journal"),
                        new JournalOptions(2_000, 1 << 16),
                        StoreOptions.TINY,
                        StorageQuota.NONE),
                new MemberOptions.Consensus(
                        Duration.ofMillis(100),
                        // Only the first member starts an election, because without time a split vote would never end.
                        id.value() == 1 ? ELECTION_TIMEOUT : Duration.ofMinutes(1),
                        null,
                        MemberOptions.WarmUp.OFF),
                new MemberOptions.Snapshots(/* flushEntries= */ 3, /* catchUpEntries= */ 5, 0),
                new MemberOptions.StateCheck(Duration.ZERO, false),
                1 << 15,
                FeatureLevel.NEWEST,
                List.of());
    }

    RunningMember member(int index) {
        return machines.get(index).member;
    }

    boolean haveAllSynced(String text) {
        return machines.stream().allMatch(machine -> machine.disk.hasSynced(text));
    }

    /// Stops all members in order, and checks that they have closed their files.
    void close() throws InterruptedException {
        machines.forEach(machine -> machine.member.close());
        endThreads();
        machines.forEach(machine -> require(machine.disk.openFiles() == 0, "a stopped member has left a file open"));
    }

    void endThreads() throws InterruptedException {
        for (Machine machine : machines) {
            machine.end();
        }
    }

    /// The threads, the disk and the network of one member.
    private final class Machine implements PeerNetwork {
        final MemberId id;
        final SharedDisk disk = new SharedDisk();
        final List<SingleThreadScheduler> threads = new ArrayList<>();
        final SingleThreadScheduler core;
        final Environment environment;
        RunningMember member;
        PeerListener listener;

        Machine(MemberId id) {
            this.id = id;
            this.core = thread("core");
            this.environment = new Environment(
                    () -> nowNanos,
                    () -> 1_800_000_000_000L + nowNanos / 1_000_000,
                    new Random(id.value()),
                    disk,
                    new MemoryDirectory(),
                    this,
                    new WithoutTicks(core),
                    new WithoutTicks(thread("journal")),
                    new WithoutTicks(thread("journal-end")),
                    new WithoutTicks(thread("apply")),
                    new WithoutTicks(thread("lease")),
                    new WithoutTicks(thread("background")),
                    thread("read"),
                    FAIL,
                    new NodeMetrics(Long.MAX_VALUE),
                    new MemberCondition(),
                    StateMachineModules.NONE);
        }

        private SingleThreadScheduler thread(String name) {
            threads.add(new SingleThreadScheduler(name + "-" + id, FAIL));
            return threads.getLast();
        }

        void end() throws InterruptedException {
            threads.forEach(SingleThreadScheduler::close);
            for (SingleThreadScheduler thread : threads) {
                thread.awaitTermination();
            }
        }

        @Override
        public void start(UUID directory, PeerListener events) {
            listener = events;
        }

        /// Delivers the message on the receiver's core thread, as the real network does. A member
        /// that has not started yet receives nothing.
        @Override
        public void send(MemberId to, PeerMessage message) {
            Machine target = machines.get((int) to.value() - 1);
            target.core.execute(() -> {
                if (target.listener != null) {
                    target.listener.received(id, message);
                }
            });
        }

        @Override
        public void findClusters(List<String> urls, Consumer<Map<String, Long>> clusters) {
            clusters.accept(Map.of());
        }

        @Override
        public void knownPeers(KnownPeers known) {}

        /// Waits for the end of the core thread, which is the event loop of the real network.
        @Override
        public void close() {
            try {
                core.awaitTermination();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    /// Runs the short timers that release held writes without delay, and drops all other timers.
    private final class WithoutTicks implements SerialScheduler {
        private final SingleThreadScheduler thread;

        WithoutTicks(SingleThreadScheduler thread) {
            this.thread = thread;
        }

        @Override
        public void execute(Runnable task) {
            thread.execute(task);
        }

        @Override
        public Cancellable schedule(long delayNanos, Runnable task) {
            if (delayNanos > WriteQueue.DEFER_NANOS) {
                return () -> {};
            }
            long dueNanos = nowNanos + delayNanos;
            return thread.schedule(0, () -> {
                nowNanos = Math.max(nowNanos, dueNanos);
                task.run();
            });
        }

        @Override
        public void close() {
            thread.close();
        }
    }
}
