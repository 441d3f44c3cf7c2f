package io.althing.protocol.dns;

import io.althing.platform.Protocol;
import io.althing.platform.SoloServer;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.protocol.dns.answer.DnsDirectory;
import io.althing.protocol.dns.answer.DnsOptions;
import io.althing.protocol.dns.answer.DnsResponder;
import io.althing.protocol.dns.answer.Recursors;
import io.althing.protocol.dns.answer.SourceLimits;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/// The protocol on free ports.
final class DnsFixture extends SoloServer {
    final Protocol protocol;
    private final InetSocketAddress tcp;
    private final InetSocketAddress udp;

    /// Over the registry of a member.
    DnsFixture(Map<ProtocolSetting<?>, String> given) {
        protocol = start(new DnsProtocolModule(), given);
        tcp = listen(protocol.tcpEndpoints().getFirst());
        udp = listen(protocol.udpEndpoints().getFirst());
    }

    DnsFixture(DnsDirectory directory) {
        var responder = new DnsResponder(directory, DnsOptions.of(List.of("consul"), "dc1", 0));
        protocol = closedLater(new DnsProtocol(
                context,
                responder,
                Recursors.NONE,
                new SourceLimits(100, 0, System.nanoTime()),
                new CurrentQuery(context)));
        tcp = listen(protocol.tcpEndpoints().getFirst());
        udp = listen(protocol.udpEndpoints().getFirst());
    }

    InetSocketAddress tcp() {
        return tcp;
    }

    InetSocketAddress udp() {
        return udp;
    }
}
