package io.althing.node.transport;

import io.althing.node.environment.Peer;
import io.netty.channel.ChannelHandler;

/// Encrypts and authenticates connections between members. The returned handler is the first one of
/// the pipeline; data written before the end of the TLS handshake is sent afterwards.
public interface PeerTls {
    /// Returns the TLS handler for an accepted connection.
    ChannelHandler accepting();

    /// Returns the TLS handler for an outgoing connection.
    ///
    /// @param endpoint the other member's endpoint. That member's certificate must be valid for the
    ///     endpoint's host
    ChannelHandler dialling(Peer.Endpoint endpoint);
}
