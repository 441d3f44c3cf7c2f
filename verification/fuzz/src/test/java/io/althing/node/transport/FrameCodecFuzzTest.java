package io.althing.node.transport;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.althing.fuzz.Corpus;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/// The byte stream between members, during and after the handshake.
class FrameCodecFuzzTest {
    static List<byte[]> corpus() {
        return Corpus.of("frames");
    }

    static List<byte[]> hellos() {
        return Corpus.of("hello");
    }

    @MethodSource("corpus")
    @FuzzTest
    void aStreamEndsOrGoesOn(byte[] input) {
        EmbeddedChannel channel = new EmbeddedChannel(FrameCodec.reader("m1", message -> {}, () -> {}));
        try {
            int half = input.length / 2;
            channel.writeInbound(Unpooled.wrappedBuffer(input, 0, half));
            if (channel.isOpen()) {
                channel.writeInbound(Unpooled.wrappedBuffer(input, half, input.length - half));
            }
        } catch (DecoderException _) {
            // The frame is too long: the next handler closes the connection.
        } finally {
            channel.close();
        }
    }

    @MethodSource("hellos")
    @FuzzTest
    void aHelloIsReadFromWhatIsLongEnough(byte[] input) {
        if (input.length >= Long.BYTES
                && HandshakeRequest.isMagic(Unpooled.wrappedBuffer(input).readLong())) {
            try {
                HandshakeRequest.decode(Unpooled.wrappedBuffer(input));
            } catch (IllegalArgumentException _) {
                // The connection is closed.
            }
        }
    }

    @Test
    void slice() {
        Corpus.fuzz("frames", this::aStreamEndsOrGoesOn);
        Corpus.fuzz("hello", this::aHelloIsReadFromWhatIsLongEnough);
    }
}
