package io.althing.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class TcpHandlerTest {
    @Test
    void aStreamOfZerosEndsItsConnectionAndTakesNoPlaceInTheQueue() {
        List<Runnable> queue = new ArrayList<>();
        var channel = new EmbeddedChannel(
                new LengthFieldBasedFrameDecoder(1 << 16, 0, 2, 0, 2),
                new TcpHandler(new DnsQueries(queue::add, null, null, null, null, null, null)));
        byte[] header = new byte[14];
        header[1] = 12;

        channel.writeInbound(Unpooled.wrappedBuffer(header, new byte[1_000], header));

        assertThat(queue).hasSize(1);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aFloodFromOneAddressLeavesPlacesInTheQueueForAnother() {
        var queries = new DnsQueries(_ -> {}, null, null, null, null, null, null);
        Predicate<String> isQueued =
                address -> queries.receive(Unpooled.EMPTY_BUFFER, InetAddress.ofLiteral(address), false, _ -> {});

        assertThat(Collections.nCopies(2_000, "192.0.2.1").stream()
                        .filter(isQueued)
                        .count())
                .isEqualTo(896);
        assertThat(isQueued.test("192.0.2.2")).isTrue();
    }
}
