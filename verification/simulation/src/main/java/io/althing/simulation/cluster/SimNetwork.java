package io.althing.simulation.cluster;

import io.althing.node.environment.HandshakeRefusal;
import io.althing.node.environment.KnownPeers;
import io.althing.node.environment.Peer;
import io.althing.node.environment.PeerListener;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerNetwork;
import io.althing.node.transport.FrameCodec;
import io.althing.raft.membership.MemberId;
import io.althing.simulation.run.TraceListener.TraceKind;
import io.althing.simulation.script.LinkConditions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The network between members. As in production, each direction of a link is a connection that
/// its sender opens, with a handshake that contains the id of the sender's directory.
///
/// Messages pass through the frame codec of production. Consensus messages may also be repeated and
/// overtake each other, because the consensus core must not depend on their order.
public final class SimNetwork {
    private static final long REDIAL_NANOS = 100_000_000L;

    /// The longest delay of a duplicated message. It is much longer than the election timeout.
    private static final long LATE_NANOS = 4_000_000_000L;

    private final SimScheduler scheduler;
    private final RandomGenerator random;
    private final SortedMap<MemberId, Socket> sockets = new TreeMap<>();
    private final List<Observer> observers;
    final SimLinkFaults faults;
    private LinkConditions conditions;

    public SimNetwork(SimScheduler simScheduler, LinkConditions conditions, List<Observer> observers) {
        this.scheduler = simScheduler;
        this.observers = new ArrayList<>(observers);
        this.random = simScheduler.randomness().of("network", 0);
        this.faults = new SimLinkFaults(simScheduler);
        this.conditions = conditions;
    }

    void reverted(MemberId member) {
        observers.forEach(each -> each.reverted(member));
    }

    void observe(Observer observer) {
        observers.add(observer);
    }

    public void conditions(LinkConditions next) {
        conditions = next;
    }

    /// Observes all sent messages and accepted connections.
    public interface Observer {
        void sent(MemberId from, MemberId to, PeerMessage message);

        /// Called when member `one` has learned the id of the data directory of member `other`.
        default void peerLearned(MemberId one, MemberId other, UUID directory) {}

        default void admitted(MemberId by, MemberId dialler, UUID directory) {}

        /// Called when the disk of a member is put back to an old copy.
        default void reverted(MemberId member) {}
    }

    /// Returns whether member `one` has durably stored the id of the data directory of member
    /// `other`.
    public boolean knows(MemberId one, MemberId other) {
        Socket socket = sockets.get(one);
        return socket != null && socket.book.directories().containsKey(other);
    }

    /// Returns what a running member has told its network about the cluster.
    KnownPeers peersKnownTo(MemberId member) {
        return Objects.requireNonNull(sockets.get(member)).book;
    }

    private static boolean isAboutClocks(PeerMessage message) {
        return message instanceof PeerMessage.ClockQuery || message instanceof PeerMessage.ClockReport;
    }

    /// Creates the network endpoint for a new process of a member. It replaces the endpoint of the
    /// previous process.
    public PeerNetwork socket(MemberId self, SimProcess simProcess) {
        Socket socket = new Socket(self, simProcess);
        sockets.put(self, socket);
        return socket;
    }

    /// Decodes the byte stream of one member into messages. An incomplete message is buffered until
    /// the rest arrives.
    private static final class FrameReader {
        private final List<PeerMessage> messages = new ArrayList<>(1);
        private final EmbeddedChannel channel;

        FrameReader(MemberId from) {
            channel = new EmbeddedChannel(FrameCodec.reader(from.toString(), messages::add, () -> {}));
        }

        List<PeerMessage> read(ByteBuf stream) {
            channel.writeInbound(stream);
            List<PeerMessage> complete = List.copyOf(messages);
            messages.clear();
            return complete;
        }
    }

    private static final class Connection {
        final MemberId to;
        boolean isUp;

        /// Whether the peer was removed from the cluster. The connection is then never opened
        /// again.
        boolean isDropped;

        @Nullable
        Socket target;

        long lastArrivalNanos;

        /// A counter that is incremented when the connection breaks. Ordered messages that were
        /// sent before then never arrive complete.
        int epoch;

        Connection(MemberId to) {
            this.to = to;
        }
    }

    private final class Socket implements PeerNetwork {
        private final MemberId self;
        private final SimProcess simProcess;
        private final SortedMap<MemberId, Connection> connections = new TreeMap<>();
        private KnownPeers book = KnownPeers.EMPTY;
        private @Nullable UUID directory;
        private @Nullable PeerListener events;
        private final FrameReader frameReader;

        Socket(MemberId self, SimProcess simProcess) {
            this.self = self;
            this.simProcess = simProcess;
            this.frameReader = new FrameReader(self);
        }

        @Override
        public void start(UUID own, PeerListener listener) {
            directory = own;
            events = listener;
            connections.values().forEach(this::dial);
        }

        /// Reports no other clusters, because the simulator never reuses an address.
        @Override
        public void findClusters(List<String> urls, Consumer<Map<String, Long>> clusters) {
            clusters.accept(Map.of());
        }

        @Override
        public void knownPeers(KnownPeers known) {
            book = known;
            known.directories()
                    .forEach((other, where) -> observers.forEach(each -> each.peerLearned(self, other, where)));
            connections.values().stream()
                    .filter(each -> !known.knows(each.to))
                    .toList()
                    .forEach(this::drop);
            sockets.values().forEach(other -> other.disconnectIfRefused(this));
            for (Peer peer : known.others(self)) {
                if (!connections.containsKey(peer.id())) {
                    Connection connection = new Connection(peer.id());
                    connections.put(peer.id(), connection);
                    if (events != null) {
                        dial(connection);
                    }
                }
            }
        }

        private void drop(Connection gone) {
            connections.remove(gone.to);
            gone.isDropped = true;
            gone.epoch++;
            if (gone.isUp) {
                gone.isUp = false;
                tell(listener -> listener.disconnected(gone.to, false));
            }
        }

        /// Breaks the connection to `target` if the target has learned that this member was removed
        /// or had another data directory. Like a real member, the target gives the reason only at
        /// the next attempt to connect.
        private void disconnectIfRefused(Socket target) {
            Connection connection = connections.get(target.self);
            if (connection != null && connection.isUp && refusal(target.book) != null) {
                scheduler.after(1, () -> reset(connection));
            }
        }

        private void dial(Connection connection) {
            scheduler.after(REDIAL_NANOS / 2 + random.nextLong(REDIAL_NANOS), () -> connect(connection));
        }

        private void connect(Connection connection) {
            if (simProcess.isOver() || connection.isUp || connection.isDropped) {
                return;
            }
            Socket target = sockets.get(connection.to);
            boolean isCut = faults.isCut(self, connection.to) || faults.isCut(connection.to, self);
            if (isCut || target == null || target.simProcess.isOver() || target.events == null) {
                if (!isCut) {
                    tell(listener -> listener.peerDown(connection.to));
                }
                dial(connection);
                return;
            }
            HandshakeRefusal refusal = refusal(target.book);
            if (refusal != null) {
                tell(listener -> listener.refused(connection.to, refusal));
                dial(connection);
                return;
            }
            if (!target.book.knows(self)) {
                List<String> urls = book.urls().getOrDefault(self, List.of());
                target.tell(listener -> listener.unknownPeerConnected(self, urls));
            }
            UUID own = Objects.requireNonNull(directory);
            target.tell(listener -> listener.accepted(self, own));
            observers.forEach(each -> each.admitted(target.self, self, own));
            connection.isUp = true;
            connection.target = target;
            tell(listener -> listener.connected(connection.to));
        }

        private @Nullable HandshakeRefusal refusal(KnownPeers peersOfTarget) {
            if (peersOfTarget.removed().contains(self)) {
                return HandshakeRefusal.REMOVED;
            }
            return peersOfTarget.hasOtherDirectory(self, Objects.requireNonNull(directory))
                    ? HandshakeRefusal.WRONG_DIRECTORY
                    : null;
        }

        private void tell(Consumer<PeerListener> news) {
            PeerListener listener = events;
            if (listener != null && !simProcess.isOver()) {
                simProcess.attempt(() -> news.accept(listener));
            }
        }

        private void reset(Connection connection) {
            if (connection.isUp) {
                connection.isUp = false;
                connection.target = null;
                connection.epoch++;
                tell(listener -> listener.disconnected(connection.to, false));
                // Sometimes report the peer as down, even if it is up.
                if (random.nextBoolean()) {
                    tell(listener -> listener.peerDown(connection.to));
                }
                dial(connection);
            }
        }

        @Override
        public void send(MemberId to, PeerMessage message) {
            Connection connection = connections.get(to);
            if (simProcess.isOver() || connection == null || !connection.isUp) {
                return;
            }
            Socket target = connection.target;
            if (isAboutClocks(message)) {
                report(target, message);
                return;
            }
            if (target == null || target.simProcess.isOver()) {
                scheduler.after(1, () -> reset(connection));
                return;
            }
            if (random.nextDouble() < conditions.reset()) {
                scheduler.after(1, () -> reset(connection));
            }
            observers.forEach(each -> each.sent(self, to, message));
            faults.sending(self, message);
            if (faults.isLost(self, message) || random.nextDouble() < conditions.loss()) {
                return;
            }
            boolean isFree = message instanceof PeerMessage.Consensus;
            ByteBuf bytes = FrameCodec.encode(message, Unpooled.buffer(64));
            transmit(connection, target, bytes, isFree && random.nextDouble() < conditions.reorder(), 1);
            for (int copies = copies(message); copies > 0; copies--) {
                long lateNanos = random.nextBoolean() ? 0 : random.nextLong(LATE_NANOS);
                ByteBuf again = bytes.copy();
                scheduler.after(lateNanos, () -> transmit(connection, target, again, true, 20));
            }
        }

        /// Delivers a clock query or report. This draws no random numbers, so that it does not
        /// change the events of the checked-in scripts. The message is late only if its link is
        /// clogged or its receiver is paused.
        private void report(@Nullable Socket target, PeerMessage message) {
            if (target != null) {
                long atNanos = faults.startNanos(self, target.self) + conditions.latencyNanos();
                ByteBuf bytes = FrameCodec.encode(message, Unpooled.buffer(64));
                scheduler.after(atNanos - scheduler.nowNanos(), () -> receive(frameReader, bytes, target));
            }
        }

        /// Returns how many duplicates of the message to send. Vote requests are rare, so in a run
        /// with duplicates every one is repeated, to provoke a second vote.
        private int copies(PeerMessage message) {
            if (!(message instanceof PeerMessage.Consensus) || conditions.repeat() == 0) {
                return 0;
            }
            return MessageKind.VOTE_REQUEST.matches(message) ? 3 : random.nextDouble() < conditions.repeat() ? 1 : 0;
        }

        private void transmit(Connection connection, Socket target, ByteBuf bytes, boolean isFree, int slowness) {
            long jitterNanos = (long) (-Math.log(1 - random.nextDouble()) * conditions.jitterNanos());
            long atNanos = faults.startNanos(self, target.self) + (conditions.latencyNanos() + jitterNanos) * slowness;
            if (!isFree) {
                atNanos = Math.max(atNanos, connection.lastArrivalNanos + 1);
                connection.lastArrivalNanos = atNanos;
            }
            int epoch = connection.epoch;
            scheduler.after(atNanos - scheduler.nowNanos(), () -> {
                if (isFree) {
                    // A late message may reach the receiver's next process, after a restart.
                    receive(frameReader, bytes, sockets.getOrDefault(target.self, target));
                } else if (epoch == connection.epoch) {
                    receive(frameReader, bytes, target);
                } else {
                    // The connection has broken, so only a random prefix of the message arrives.
                    ByteBuf part = bytes.slice(0, random.nextInt(bytes.readableBytes()));
                    receive(new FrameReader(self), part, target);
                }
            });
        }

        private void receive(FrameReader reader, ByteBuf stream, Socket target) {
            int bytes = stream.readableBytes();
            reader.read(stream).forEach(message -> arrive(target, message, bytes));
        }

        private void arrive(Socket target, PeerMessage message, int bytes) {
            PeerListener listener = target.events;
            if (target.simProcess.isOver() || listener == null || faults.isCut(self, target.self)) {
                return;
            }
            if (scheduler.isTraced()) {
                scheduler.traceDetail(
                        TraceKind.MESSAGE,
                        "m" + target.self.value(),
                        "<- m" + self.value() + " " + MessageText.of(message));
            }
            scheduler.traceFact(bytes * 31L + target.self.value());
            if (isAboutClocks(message)) {
                target.simProcess.read(() -> listener.received(self, message));
            } else {
                target.simProcess.attempt(() -> listener.received(self, message));
            }
        }

        @Override
        public void close() {
            connections.values().forEach(connection -> connection.isUp = false);
        }
    }
}
