package io.althing.node.runtime;

import io.althing.node.environment.Cancellable;
import io.althing.node.environment.HandshakeRefusal;
import io.althing.node.environment.KnownPeers;
import io.althing.node.environment.PeerListener;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerNetwork;
import io.althing.node.environment.SerialScheduler;
import io.althing.raft.RaftMessage;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.MemberId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;

/// One thread, virtual time and one random seed: all schedulers share a queue, and the network
/// delivers messages after a random delay or loses them.
final class VirtualEnvironment {
    private static final long LINK_NANOS_MIN = 50_000;
    private static final long LINK_NANOS_SPREAD = 1_000_000;
    private static final int TASKS_MAX = 5_000_000;

    private record Task(long atNanos, long sequence, MemberRun memberRun, Runnable action) {}

    /// One run of a member, from start to stop; its tasks are skipped afterwards.
    static final class MemberRun {
        boolean hasEnded;
    }

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::sequence));
    private final SortedMap<MemberId, VirtualNetwork> virtualNetworks = new TreeMap<>();
    final RandomGenerator random;
    private long nowNanos = 1;
    private long sequence;

    /// The time that a link needs for each byte of entries and batches.
    long nanosPerByte;

    /// The additional time that each message needs from one member to another.
    long latencyNanos;

    /// Sees each message that a member sends.
    Consumer<PeerMessage> observer = _ -> {};

    VirtualEnvironment(long seed) {
        random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    }

    long nowNanos() {
        return nowNanos;
    }

    long nowMillis() {
        return nowNanos / 1_000_000;
    }

    SerialScheduler scheduler(MemberRun memberRun) {
        return new SerialScheduler() {
            @Override
            public void execute(Runnable task) {
                add(0, memberRun, task);
            }

            @Override
            public Cancellable schedule(long delayNanos, Runnable task) {
                boolean[] isCancelled = {false};
                add(delayNanos, memberRun, () -> {
                    if (!isCancelled[0]) {
                        task.run();
                    }
                });
                return () -> isCancelled[0] = true;
            }

            @Override
            public void close() {
                throw new UnsupportedOperationException("virtual members only crash");
            }
        };
    }

    /// Delivers a message now, even to an isolated member.
    void deliver(MemberId from, MemberId to, PeerMessage message) {
        virtualNetworks.get(to).events.received(from, message);
    }

    private void add(long delayNanos, MemberRun memberRun, Runnable action) {
        tasks.add(new Task(nowNanos + delayNanos, ++sequence, memberRun, action));
    }

    /// Runs until the condition holds, at most for `limitNanos` of virtual time. Returns whether it
    /// holds.
    boolean run(long limitNanos, BooleanSupplier until) {
        long endNanos = nowNanos + limitNanos;
        for (int taken = 0; taken < TASKS_MAX && !until.getAsBoolean(); taken++) {
            Task task = tasks.peek();
            if (task == null || task.atNanos > endNanos) {
                nowNanos = endNanos;
                break;
            }
            tasks.remove();
            nowNanos = task.atNanos;
            if (!task.memberRun.hasEnded) {
                task.action.run();
            }
        }
        return until.getAsBoolean();
    }

    PeerNetwork network(MemberId self, MemberRun memberRun) {
        VirtualNetwork virtualNetwork = new VirtualNetwork(self, memberRun);
        virtualNetworks.put(self, virtualNetwork);
        return virtualNetwork;
    }

    /// Isolates a member from all others, or reconnects it.
    void isolate(MemberId id, boolean isIsolated) {
        VirtualNetwork virtualNetwork = virtualNetworks.get(id);
        if (virtualNetwork != null) {
            virtualNetwork.isIsolated = isIsolated;
        }
    }

    /// Notifies the other members that a member has started or stopped.
    void notifyOthers(MemberId id, boolean isUp) {
        virtualNetworks.forEach((other, virtualNetwork) -> {
            if (!other.equals(id) && virtualNetwork.events != null && virtualNetwork.knownPeers.knows(id)) {
                add(LINK_NANOS_MIN, virtualNetwork.memberRun, () -> {
                    if (isUp) {
                        virtualNetwork.events.connected(id);
                    } else {
                        virtualNetwork.events.disconnected(id, false);
                    }
                });
            }
        });
    }

    final class VirtualNetwork implements PeerNetwork {
        private final MemberId self;
        private final MemberRun memberRun;
        private final SortedMap<MemberId, Long> lastArrival = new TreeMap<>();
        private @Nullable PeerListener events;
        private KnownPeers knownPeers = KnownPeers.EMPTY;
        boolean isIsolated;

        private VirtualNetwork(MemberId self, MemberRun memberRun) {
            this.self = self;
            this.memberRun = memberRun;
        }

        @Override
        public void start(UUID directory, PeerListener peerListener) {
            events = peerListener;
            knownPeers.others(self).forEach(peer -> connect(peer.id()));
        }

        private void connect(MemberId to) {
            add(LINK_NANOS_MIN, memberRun, () -> {
                VirtualNetwork target = virtualNetworks.get(to);
                if (events != null && target != null && !target.memberRun.hasEnded) {
                    events.connected(to);
                }
            });
        }

        @Override
        public void send(MemberId to, PeerMessage message) {
            observer.accept(message);
            VirtualNetwork target = virtualNetworks.get(to);
            if (isIsolated || memberRun.hasEnded || target == null || target.isIsolated || target.memberRun.hasEnded) {
                return;
            }
            if (target.knownPeers.removed().contains(self) && events != null) {
                events.refused(to, HandshakeRefusal.REMOVED);
                return;
            }
            long atNanos = nowNanos + latencyNanos + LINK_NANOS_MIN + random.nextLong(LINK_NANOS_SPREAD);
            atNanos = Math.max(atNanos, lastArrival.getOrDefault(to, 0L) + 1);
            atNanos += nanosPerByte * sizeOf(message);
            lastArrival.put(to, atNanos);
            add(atNanos - nowNanos, target.memberRun, () -> {
                if (!isIsolated && !target.isIsolated && target.events != null) {
                    target.events.received(self, message);
                }
            });
        }

        private static long sizeOf(PeerMessage message) {
            return switch (message) {
                case PeerMessage.Forward forward -> forward.payload().length;
                case PeerMessage.ForwardBulk bulk -> sizeOf(bulk.forward());
                case PeerMessage.Consensus(RaftMessage.AppendRequest append) ->
                    append.entries().stream().mapToLong(LogEntry::sizeBytes).sum();
                default -> 0;
            };
        }

        /// Every address is used by one member only.
        @Override
        public void findClusters(List<String> urls, Consumer<Map<String, Long>> clusters) {
            clusters.accept(Map.of());
        }

        @Override
        public void knownPeers(KnownPeers known) {
            KnownPeers before = knownPeers;
            knownPeers = known;
            if (events != null) {
                known.others(self).stream()
                        .filter(peer -> !before.knows(peer.id()))
                        .forEach(peer -> connect(peer.id()));
            }
        }

        @Override
        public void close() {}
    }
}
