package io.althing.node.environment;

import io.althing.raft.RaftMessage;
import io.althing.raft.membership.MemberId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/// Sends messages between members. A message arrives at most once, and the messages of one
/// connection arrive in order. No method blocks.
public interface PeerNetwork extends AutoCloseable {
    /// Starts to connect to the known peers and to accept their connections.
    ///
    /// @param directory the id of this member's data directory, which is sent in every handshake
    void start(UUID directory, PeerListener events);

    /// Sends a message. It is dropped if the peer is unreachable or its queue is full.
    void send(MemberId to, PeerMessage message);

    /// Works like [#send], but writes the reply on the caller's thread if it can, so that the
    /// network's thread need not wake. Each call may cost a system call.
    default void sendDirectly(MemberId to, RaftMessage.AppendReply reply) {
        send(to, new PeerMessage.Consensus(reply));
    }

    /// Finds out which clusters run at these peer URLs. Calls back within a few seconds, on any
    /// thread, with the cluster id of each URL that responded.
    void findClusters(List<String> urls, Consumer<Map<String, Long>> clusters);

    /// Sets the known members; replaces the earlier ones.
    void knownPeers(KnownPeers known);

    @Override
    void close();
}
