package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageNode;
import io.althing.lab.stage.StageRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Models Zab, ZooKeeper's atomic broadcast. The source is Junqueira, Reed and Serafini, "Zab:
/// High-performance broadcast for primary-backup systems" (DSN 2011), section IV. The comments use
/// the paper's step numbers, where `l` is the leader and `f` a follower.
///
/// The election only names a prospective leader; safety comes from the three phases that follow. As
/// in ZooKeeper, the election prefers the node with the newest history. On a tie this model prefers
/// the lowest id, whereas ZooKeeper prefers the highest.
final class ZabModel implements StageModel {
    static final String IGNORES_EPOCH = "old-epoch-not-fenced";

    private static final int TICK_MILLIS = 150;
    private static final int FOLLOWER_TIMEOUT_MILLIS = 1_300;
    private static final int LEADER_TIMEOUT_MILLIS = 4_000;

    /// A change with its zxid: the epoch of the leader that proposed it, and a counter within that epoch.
    record Change(int epoch, int counter, String value) {
        @Override
        public String toString() {
            return epoch + ":" + counter + " " + value;
        }
    }

    /// A node's log of changes, with the epoch of the last leader that synchronised it.
    record History(int epoch, List<Change> changes) {
        static final Comparator<History> NEWNESS =
                Comparator.comparingInt(History::epoch).thenComparingInt(history -> history.changes.size());

        @Override
        public String toString() {
            return changes.isEmpty() ? "empty" : "up to " + changes.getLast();
        }
    }

    record Looking(History history) implements StageMessage {}

    record Leading() implements StageMessage {}

    record CurrentEpoch(int epoch) implements StageMessage {}

    record NewEpoch(int epoch) implements StageMessage.Round {}

    /// A follower's acknowledgement of a new epoch, with its history.
    ///
    /// @param isPromise false if the sender had acknowledged this epoch before, possibly to another
    ///     leader
    record AckEpoch(int epoch, History history, boolean isPromise) implements StageMessage {}

    record NewLeader(int epoch, History history) implements StageMessage.Round {}

    record Propose(int position, Change change) implements StageMessage.Round {}

    /// Acknowledges a new leader's history or a proposal. It covers all changes up to `position`.
    record Ack(int epoch, int position) implements StageMessage {}

    record Commit(int epoch, int position) implements StageMessage {}

    record Forward(String value) implements StageMessage {}

    record Ping(int epoch, int position, int committed) implements StageMessage.Background {}

    record Pong(int epoch, int position) implements StageMessage.Background {}

    private enum Phase {
        ELECTION,
        DISCOVERY,
        SYNCHRONISATION,
        BROADCAST
    }

    private static final class Disk {
        /// The last new epoch that this node has acknowledged (`f.p` in the paper).
        int promisedEpoch;

        /// The node's history with its epoch (`h` and `f.a` in the paper).
        History history = new History(0, List.of());
    }

    private final ModelOptions options;
    private final Agreement agreement = new Agreement();

    ZabModel(ModelOptions options) {
        this.options = options;
    }

    @Override
    public Layout layout() {
        return LogRegister.LAYOUT;
    }

    @Override
    public StageNode start(NodeContext context) {
        return new Server(context);
    }

    /// The leader's state for one epoch. The node that runs the leader also acts as one of its
    /// followers.
    private static final class Leader {
        private final NodeContext node;
        private final Map<Integer, Integer> epochs = new TreeMap<>();
        private final Map<Integer, History> promises = new TreeMap<>();
        private final Set<Integer> followers = new TreeSet<>();
        private final Map<Integer, Integer> acknowledged = new TreeMap<>();
        private final Map<Integer, Integer> heardMillis = new TreeMap<>();
        private final List<Change> changes = new ArrayList<>();
        private final int startMillis;
        private Phase phase = Phase.DISCOVERY;
        private int epoch;
        private int counter;
        private int committed;

        Leader(NodeContext node) {
            this.node = node;
            startMillis = node.nowMillis();
        }

        boolean hasQuorum() {
            int since = node.nowMillis() - LEADER_TIMEOUT_MILLIS;
            return phase == Phase.BROADCAST
                    ? heardMillis.values().stream()
                                    .filter(heard -> heard > since)
                                    .count()
                            >= MAJORITY
                    : startMillis > since;
        }

        /// Collects the followers' epochs. With a quorum, proposes a new epoch that is later than
        /// all of them (step l.1.1).
        void onCurrentEpoch(int from, int promised) {
            epochs.put(from, promised);
            if (epoch > 0) {
                node.send(from, new NewEpoch(epoch));
            } else if (epochs.size() == MAJORITY) {
                epoch = Collections.max(epochs.values()) + 1;
                node.send(epochs.keySet(), new NewEpoch(epoch));
            }
        }

        /// Collects the followers' histories. With a quorum, adopts the newest one, which contains
        /// every committed change, and sends it to the followers (steps l.1.2 and l.2.1). A
        /// follower that joins later gets the current history (step l.3.3).
        void onAckEpoch(int from, AckEpoch ack) {
            if (ack.epoch != epoch) {
                return;
            }
            followers.add(from);
            if (ack.isPromise) {
                promises.put(from, ack.history);
            }
            if (phase != Phase.DISCOVERY) {
                node.send(from, new NewLeader(epoch, new History(epoch, List.copyOf(changes))));
            } else if (promises.size() == MAJORITY) {
                phase = Phase.SYNCHRONISATION;
                changes.addAll(Collections.max(promises.values(), History.NEWNESS).changes);
                node.send(followers, new NewLeader(epoch, new History(epoch, List.copyOf(changes))));
            }
        }

        /// Appends a change and proposes it to the followers (step l.3.1).
        void propose(String value) {
            if (phase == Phase.BROADCAST) {
                changes.add(new Change(epoch, ++counter, value));
                node.send(followers, new Propose(changes.size(), changes.getLast()));
            }
        }

        /// Counts an acknowledgement, and commits all changes that a quorum has acknowledged (steps
        /// l.2.2 and l.3.2).
        void onAck(int from, int ackEpoch, int position) {
            if (ackEpoch != epoch || phase == Phase.DISCOVERY) {
                return;
            }
            heardMillis.put(from, node.nowMillis());
            acknowledged.merge(from, position, Math::max);
            int reached = acknowledged.values().stream()
                    .sorted(Comparator.reverseOrder())
                    .skip(MAJORITY - 1)
                    .findFirst()
                    .orElse(-1);
            if (reached > committed || (reached >= 0 && phase == Phase.SYNCHRONISATION)) {
                if (phase == Phase.SYNCHRONISATION) {
                    node.note("zab.leads", epoch, changes.size());
                }
                phase = Phase.BROADCAST;
                committed = reached;
                node.send(followers, new Commit(epoch, committed));
            }
        }
    }

    private final class Server implements StageNode {
        private final NodeContext node;
        private final Disk disk;
        private final LogRegister register;
        private final TreeMap<Integer, History> candidates = new TreeMap<>();
        private Phase phase = Phase.ELECTION;
        private int leaderId;
        private int heardMillis;
        private @Nullable Leader leader;

        Server(NodeContext node) {
            this.node = node;
            disk = node.disk(Disk.class, Disk::new);
            register = new LogRegister(node, agreement);
            node.every(TICK_MILLIS, this::tick);
        }

        private void tick() {
            if (phase == Phase.ELECTION) {
                elect();
            } else if (leader != null
                    ? !leader.hasQuorum()
                    : node.nowMillis() - heardMillis > FOLLOWER_TIMEOUT_MILLIS) {
                look();
            } else if (leader != null && leader.phase == Phase.BROADCAST) {
                node.send(leader.followers, new Ping(leader.epoch, leader.changes.size(), leader.committed));
            }
        }

        @Override
        public void request(StageRequest request) {
            if (phase == Phase.BROADCAST) {
                node.send(leaderId, new Forward(register.entryFor(request)));
            }
        }

        @Override
        public void receive(int from, StageMessage message) {
            heardMillis = from == leaderId && !(message instanceof Looking) ? node.nowMillis() : heardMillis;
            switch (message) {
                case Looking(History history) -> onLooking(from, history);
                case Leading _ -> join(from);
                case NewEpoch(int epoch) -> onNewEpoch(from, epoch);
                case NewLeader proposal -> onNewLeader(from, proposal);
                case Propose proposal -> onPropose(from, proposal);
                case Commit(int epoch, int position) -> onCommit(from, epoch, position);
                case Ping ping -> onPing(from, ping);
                case CurrentEpoch(int epoch) -> asLeader(own -> own.onCurrentEpoch(from, epoch));
                case AckEpoch ack -> asLeader(own -> own.onAckEpoch(from, ack));
                case Ack(int epoch, int position) -> asLeader(own -> own.onAck(from, epoch, position));
                case Pong(int epoch, int position) -> asLeader(own -> own.onAck(from, epoch, position));
                case Forward(String value) -> asLeader(own -> own.propose(value));
                default -> throw new IllegalArgumentException(message.label());
            }
        }

        private void asLeader(Consumer<Leader> step) {
            if (leader != null) {
                step.accept(leader);
            }
        }

        // The election.

        private void look() {
            phase = Phase.ELECTION;
            leaderId = 0;
            leader = null;
            candidates.clear();
        }

        /// Runs one round of the election. This node becomes the prospective leader if a quorum is
        /// looking for one and its own history is the best among them. Otherwise it announces its
        /// history again.
        private void elect() {
            boolean isBest = candidates.entrySet().stream().allMatch(other -> {
                int order = History.NEWNESS.compare(disk.history, other.getValue());
                return order > 0 || (order == 0 && node.id() <= other.getKey());
            });
            if (candidates.size() >= MAJORITY && isBest) {
                leader = new Leader(node);
                node.send(candidates.keySet(), new Leading());
                join(node.id());
            } else {
                node.send(SERVERS, new Looking(disk.history));
            }
            if (node.nowMillis() - heardMillis > FOLLOWER_TIMEOUT_MILLIS) {
                // Forgets candidates that may have failed.
                candidates.clear();
                heardMillis = node.nowMillis();
            }
        }

        private void onLooking(int from, History history) {
            if (leader != null) {
                node.send(from, new Leading());
            } else if (phase == Phase.ELECTION) {
                candidates.put(from, history);
            }
        }

        // Phase 1, discovery.

        /// Starts to follow a prospective leader, and sends it the last epoch that this node has
        /// acknowledged (step f.1.1).
        private void join(int prospective) {
            if (phase == Phase.ELECTION && (prospective != node.id() || leader != null)) {
                phase = Phase.DISCOVERY;
                leaderId = prospective;
                heardMillis = node.nowMillis();
                node.send(leaderId, new CurrentEpoch(disk.promisedEpoch));
            }
        }

        /// Acknowledges the leader's new epoch. From now on, this follower refuses leaders of
        /// earlier epochs (step f.1.2).
        private void onNewEpoch(int from, int epoch) {
            if (from == leaderId && phase == Phase.DISCOVERY && epoch >= disk.promisedEpoch) {
                node.send(from, new AckEpoch(epoch, disk.history, epoch > disk.promisedEpoch));
                disk.promisedEpoch = epoch;
                phase = Phase.SYNCHRONISATION;
            }
        }

        // Phase 2, synchronisation.

        /// Replaces this follower's history with the leader's (step f.2.1).
        private void onNewLeader(int from, NewLeader proposal) {
            if (from == leaderId && phase == Phase.SYNCHRONISATION && proposal.epoch == disk.promisedEpoch) {
                disk.history.changes.stream()
                        .filter(change -> !proposal.history.changes.contains(change))
                        .forEach(change -> node.note("zab.drops", change));
                disk.history = proposal.history;
                phase = Phase.BROADCAST;
                node.send(from, new Ack(proposal.epoch, disk.history.changes.size()));
            }
        }

        // Phase 3, broadcast.

        private boolean isFromLeader(int from, int epoch) {
            return from == leaderId && phase == Phase.BROADCAST && epoch == disk.promisedEpoch;
        }

        /// Appends and acknowledges a proposal (step f.3.1). A gap in the positions means that a
        /// message was lost, so the follower returns to the election.
        private void onPropose(int from, Propose proposal) {
            int epoch = proposal.change.epoch;
            if (epoch < disk.promisedEpoch && !options.isOn(IGNORES_EPOCH)) {
                node.note("zab.fenced", epoch, disk.promisedEpoch);
            } else if (epoch < disk.promisedEpoch
                    || (isFromLeader(from, epoch) && proposal.position == disk.history.changes.size() + 1)) {
                disk.history = new History(
                        disk.history.epoch,
                        Stream.concat(disk.history.changes.stream(), Stream.of(proposal.change))
                                .toList());
                node.send(from, new Ack(epoch, proposal.position));
            } else if (isFromLeader(from, epoch)) {
                look();
            }
        }

        /// Applies the committed changes in the order of their zxids (steps f.2.2 and f.3.2).
        private void onCommit(int from, int epoch, int position) {
            while (isFromLeader(from, epoch) && register.applied() < Math.min(position, disk.history.changes.size())) {
                register.apply(disk.history.changes.get(register.applied()).value);
            }
        }

        private void onPing(int from, Ping ping) {
            if (isFromLeader(from, ping.epoch) && ping.position <= disk.history.changes.size()) {
                onCommit(from, ping.epoch, ping.committed);
                node.send(from, new Pong(ping.epoch, ping.position));
            } else if (from == leaderId && leader == null && phase != Phase.DISCOVERY) {
                look();
            }
        }

        @Override
        public View view() {
            List<Change> changes = disk.history.changes;
            Phase shown = leader != null ? leader.phase : phase;
            return new View(
                    phase == Phase.ELECTION ? "candidate" : leader != null ? "leader" : "follower",
                    "epoch " + disk.promisedEpoch + ", " + shown.name().toLowerCase(Locale.ROOT),
                    IntStream.range(0, changes.size())
                            .mapToObj(i -> changes.get(i) + (i < register.applied() ? "" : "?"))
                            .toList());
        }
    }
}
