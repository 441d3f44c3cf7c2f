package io.althing.protocol.dns.answer;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class SourceLimitsTest {
    @Test
    void aNetworkHasALimitEachSecond() {
        var sourceLimits = new SourceLimits(2, 7, 0);
        assertThat(sourceLimits.admit(InetAddress.ofLiteral("10.0.0.1"), 1)).isTrue();
        assertThat(sourceLimits.admit(InetAddress.ofLiteral("10.0.0.2"), 2)).isTrue();
        assertThat(sourceLimits.admit(InetAddress.ofLiteral("10.0.0.3"), 3)).isFalse();
        assertThat(sourceLimits.admit(InetAddress.ofLiteral("10.0.1.1"), 4)).isTrue();
        assertThat(sourceLimits.admit(InetAddress.ofLiteral("127.0.0.1"), 5)).isTrue();
        assertThat(sourceLimits.admit(InetAddress.ofLiteral("10.0.0.3"), 1_000_000_000))
                .isTrue();
    }

    @Test
    void aLongResponseCountsForEachOfItsPackets() {
        var sourceLimits = new SourceLimits(4, 7, 0);
        var source = InetAddress.ofLiteral("10.0.0.1");
        assertThat(sourceLimits.admit(source, 1)).isTrue();
        sourceLimits.countResponse(source, 3 * 1232);
        assertThat(sourceLimits.admit(source, 2)).isTrue();
        assertThat(sourceLimits.admit(source, 3)).isFalse();
    }
}
