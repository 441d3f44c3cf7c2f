package io.althing.node.transport;

import io.netty.buffer.ByteBuf;

/// The response to a handshake: a code and its complement, so that no single flipped bit causes a
/// refusal.
final class HandshakeResponse {
    static final int ACCEPTED = 0;

    static final int BYTES = 2;

    private HandshakeResponse() {}

    static ByteBuf encode(int code, ByteBuf out) {
        return out.writeByte(code).writeByte(~code);
    }

    /// Decodes the two bytes of a response. Returns the code, or -1 if the second byte is not the
    /// complement of the first.
    static int decode(int first, int second) {
        return (first ^ second) == 0xff ? first : -1;
    }
}
