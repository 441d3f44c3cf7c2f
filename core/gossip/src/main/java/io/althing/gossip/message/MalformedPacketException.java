package io.althing.gossip.message;

/// Thrown if the bytes of a packet are not valid gossip messages.
public final class MalformedPacketException extends Exception {
    private static final long serialVersionUID = 1;

    public MalformedPacketException(String message) {
        super(message);
    }
}
