package io.althing.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.Health;
import io.althing.platform.metrics.PrometheusText;
import io.althing.protocol.dns.answer.TestDirectory;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

class DnsProtocolTest {
    private final TestDirectory directory = new TestDirectory();
    private DnsFixture fixture;

    @BeforeEach
    void start() {
        directory.addNode("n1", "10.0.0.1", Map.of());
        for (int i = 0; i < 100; i++) {
            directory.add("web", "n1", "10.0.1." + i, 80, Health.PASSING);
        }
        fixture = new DnsFixture(directory);
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private Message ask(InetSocketAddress server, boolean isTcp, int type) throws IOException {
        var resolver = new SimpleResolver(server);
        resolver.setTCP(isTcp);
        resolver.setIgnoreTruncation(true);
        resolver.setTimeout(Duration.ofSeconds(10));
        return resolver.send(
                Message.newQuery(Record.newRecord(Name.fromString("web.service.consul."), type, DClass.IN)));
    }

    @Test
    void clientsAskOverUdpAndTcp() throws IOException {
        assertThat(ask(fixture.tcp(), true, Type.SRV).getSection(Section.ANSWER))
                .hasSize(100);
        assertThat(ask(fixture.udp(), false, Type.A).getSection(Section.ANSWER)).hasSizeBetween(50, 100);
        var metrics = new PrometheusText();
        fixture.protocol.writeMetrics(metrics);
        assertThat(metrics.toString()).contains("althing_dns_responses_total{code=\"NOERROR\"} 2");
    }

    @Test
    void badDatagramsHarmNoOthers() throws IOException {
        try (var socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            for (int length = 0; length < 100; length++) {
                socket.send(new DatagramPacket(new byte[length], length, fixture.udp()));
            }
        }
        assertThat(ask(fixture.udp(), false, Type.A).getSection(Section.ANSWER)).isNotEmpty();
    }
}
