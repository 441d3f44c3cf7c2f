package io.althing.gossip.packet;

/// Why a packet was dropped.
public enum PacketError {
    /// The packet is too short, has another version, or contains messages that cannot be decoded.
    MALFORMED,
    /// The packet was encrypted with an unknown key, or was altered on the way.
    FORGED,
    /// The same packet has been received before.
    REPLAYED,
    /// The clocks of the two agents differ too much, or the packet is an old one.
    WRONG_TIME
}
