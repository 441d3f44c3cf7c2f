package io.althing.agent;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.protocol.dns.answer.DnsOptions;
import io.althing.protocol.dns.answer.DnsResponder;
import io.althing.protocol.dns.answer.Recursors;
import io.althing.protocol.dns.answer.SourceLimits;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

class DnsSocketsTest {
    /// Others than this machine can forge the address of a query over UDP.
    @Test
    @Tag("extended")
    void queriesBeyondTheLimitOfANetworkAreReferredToTcp(@TempDir Path directory) throws Exception {
        InetAddress host = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .findFirst()
                .orElse(null);
        assumeTrue(host != null, "the limit is for other addresses than those of loopback");
        var question = Record.newRecord(Name.fromString("consul."), Type.SOA, DClass.IN);
        byte[] query = Message.newQuery(question).toWire();
        try (var member = new FakeMember();
                var dns = new DnsSockets(
                        new InetSocketAddress(host, 0),
                        responder(member, directory),
                        Recursors.NONE,
                        new SourceLimits(1, 7, System.nanoTime()));
                var socket = new DatagramSocket(0, host)) {
            socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(30));
            boolean isReferred = false;
            while (!isReferred) {
                socket.send(new DatagramPacket(query, query.length, host, dns.port()));
                var response = new DatagramPacket(new byte[512], 512);
                socket.receive(response);
                isReferred = new Message(Arrays.copyOf(response.getData(), response.getLength()))
                        .getHeader()
                        .getFlag(Flags.TC);
            }
        }
    }

    private static DnsResponder responder(FakeMember member, Path directory) throws Exception {
        var cache = new QueryCache(
                new Servers(List.of(URI.create(member.url())), ""), new CacheFiles(directory), InstantSource.system());
        var services = new CachedDirectory(cache, "", InetAddress.getLoopbackAddress(), "");
        return new DnsResponder(services, DnsOptions.of(List.of("consul"), "dc1", 0));
    }
}
