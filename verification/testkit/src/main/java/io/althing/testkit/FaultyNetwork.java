package io.althing.testkit;

import io.althing.node.environment.HandshakeRefusal;
import io.althing.node.environment.KnownPeers;
import io.althing.node.environment.PeerListener;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerNetwork;
import io.althing.node.environment.SerialScheduler;
import io.althing.raft.membership.MemberId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Wraps a member's peer network to inject faults. A broken link drops all messages in both
/// directions, and the member is notified of a disconnect. A lossy or slow link affects only
/// outgoing messages, and the member is not notified.
final class FaultyNetwork implements PeerNetwork {
    private final PeerNetwork real;
    private final SerialScheduler core;
    private final Set<MemberId> broken = ConcurrentHashMap.newKeySet();
    private final Set<MemberId> lossy = ConcurrentHashMap.newKeySet();
    private final Map<MemberId, DelayedLink> slow = new ConcurrentHashMap<>();
    private volatile @Nullable PeerListener events;

    /// Wraps a real network.
    ///
    /// @param core the scheduler on which the real network delivers its events
    FaultyNetwork(PeerNetwork real, SerialScheduler core) {
        this.real = real;
        this.core = core;
    }

    /// The state of the link to a peer.
    ///
    /// @param isBroken whether connections are broken
    /// @param isLossy whether sent messages are lost without an error
    /// @param delayNanos extra delay of sent messages
    record Link(boolean isBroken, boolean isLossy, long delayNanos) {}

    void link(MemberId peer, Link link) {
        slow.computeIfAbsent(peer, any -> new DelayedLink(core)).delay(link.delayNanos());
        if (link.isBroken()) {
            cut(peer);
        } else {
            heal(peer);
        }
        if (link.isLossy()) {
            lossy.add(peer);
        } else if (lossy.remove(peer) && !link.isBroken()) {
            // Simulate a reconnect, so that the member recovers from the lost messages as it does after any broken
            // connection.
            core.execute(() -> {
                Objects.requireNonNull(events).disconnected(peer, false);
                Objects.requireNonNull(events).connected(peer);
            });
        }
    }

    private void cut(MemberId peer) {
        if (broken.add(peer)) {
            core.execute(() -> Objects.requireNonNull(events).disconnected(peer, false));
        }
    }

    /// Restores a broken link and reports the peer as connected. If the real connection is down,
    /// the real network reports the next connection itself.
    private void heal(MemberId peer) {
        if (broken.remove(peer)) {
            core.execute(() -> Objects.requireNonNull(events).connected(peer));
        }
    }

    @Override
    public void start(UUID directory, PeerListener listener) {
        events = listener;
        real.start(directory, new Filter(listener));
    }

    @Override
    public void send(MemberId to, PeerMessage message) {
        if (broken.contains(to) || lossy.contains(to)) {
            return;
        }
        DelayedLink link = slow.get(to);
        if (link == null) {
            real.send(to, message);
        } else {
            link.pass(() -> real.send(to, message));
        }
    }

    @Override
    public void findClusters(List<String> urls, Consumer<Map<String, Long>> clusters) {
        real.findClusters(urls, clusters);
    }

    @Override
    public void knownPeers(KnownPeers known) {
        real.knownPeers(known);
    }

    @Override
    public void close() {
        real.close();
    }

    /// Drops the messages and connection events of peers whose link is broken.
    private final class Filter implements PeerListener {
        private final PeerListener listener;

        Filter(PeerListener listener) {
            this.listener = listener;
        }

        @Override
        public void received(MemberId from, PeerMessage message) {
            if (!broken.contains(from)) {
                listener.received(from, message);
            }
        }

        @Override
        public void connected(MemberId peer) {
            if (!broken.contains(peer)) {
                listener.connected(peer);
            }
        }

        @Override
        public void disconnected(MemberId peer, boolean isBulk) {
            if (!broken.contains(peer)) {
                listener.disconnected(peer, isBulk);
            }
        }

        @Override
        public void peerDown(MemberId peer) {
            if (!broken.contains(peer)) {
                listener.peerDown(peer);
            }
        }

        @Override
        public void accepted(MemberId peer, UUID directory) {
            listener.accepted(peer, directory);
        }

        @Override
        public void unknownPeerConnected(MemberId stranger, List<String> urls) {
            listener.unknownPeerConnected(stranger, urls);
        }

        @Override
        public void replacementRequested(MemberId lost, UUID directory, Consumer<String> answer) {
            listener.replacementRequested(lost, directory, answer);
        }

        @Override
        public void refused(MemberId by, HandshakeRefusal reason) {
            listener.refused(by, reason);
        }
    }
}
