package io.althing.node.environment;

import io.althing.raft.membership.MemberId;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/// Events of the network between members. Called on the network's threads.
public interface PeerListener {
    void received(MemberId from, PeerMessage message);

    /// The connection to this peer is established.
    void connected(MemberId peer);

    /// Called when the connection to this peer is lost. Messages in flight are probably lost too.
    ///
    /// @param isBulk whether it was the separate connection for snapshots. All other messages then
    ///     still arrive
    void disconnected(MemberId peer, boolean isBulk);

    /// Called when all addresses of the peer refuse connections. Its machine is then reachable, so
    /// its process has probably ended. This is reported after each failed attempt.
    void peerDown(MemberId peer);

    /// Called when a peer has connected to this member, before any of its messages. `directory` is
    /// the id of the peer's data directory.
    void accepted(MemberId peer, UUID directory);

    /// A member that is unknown here has connected; `urls` are its peer URLs.
    void unknownPeerConnected(MemberId member, List<String> urls);

    /// Called when a member with damaged files asks to be replaced by a new member.
    ///
    /// @param directory the id of the data directory that the member had
    /// @param answer must be called with an empty string on success, and otherwise with the reason
    ///     for the refusal
    void replacementRequested(MemberId lost, UUID directory, Consumer<String> answer);

    /// A peer refused this member's connection.
    void refused(MemberId by, HandshakeRefusal reason);
}
