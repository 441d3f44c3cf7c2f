package io.althing.protocol.dns.answer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.registry.state.model.Health;
import io.althing.platform.TargetNetworks;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class RecursorsTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final TestDirectory directory = new TestDirectory();
    private final DnsResponder responder = new DnsResponder(directory, DnsOptions.of(List.of("consul"), "dc1", 0));
    private final DatagramSocket upstream = new DatagramSocket(0, LOOPBACK);

    RecursorsTest() throws IOException {
        Thread.ofPlatform().daemon().start(this::resolve);
    }

    /// Knows all names but `broken.`.
    private void resolve() {
        try {
            while (true) {
                var packet = new DatagramPacket(new byte[512], 512);
                upstream.receive(packet);
                var message = new Message(packet.getData());
                Name name = message.getQuestion().getName();
                message.getHeader().setFlag(Flags.QR);
                message.getHeader().setRcode(name.toString().equals("broken.") ? Rcode.REFUSED : Rcode.NOERROR);
                message.addRecord(new ARecord(name, DClass.IN, 5, InetAddress.ofLiteral("192.0.2.7")), Section.ANSWER);
                packet.setData(message.toWire());
                upstream.send(packet);
            }
        } catch (IOException _) {
            // The test has ended.
        }
    }

    @AfterEach
    void stop() {
        upstream.close();
    }

    private String ask(String name, String client, String networks) throws IOException {
        var recursors = responder.recursors(
                Recursors.parse("127.0.0.1:" + upstream.getLocalPort()), TargetNetworks.parse(networks));
        Message query = Message.newQuery(Record.newRecord(Name.fromString(name), Type.A, DClass.IN));
        byte[] own = responder.respond(query.toWire(), true);
        Supplier<byte[]> completion = recursors.completion(query.toWire(), own, InetAddress.ofLiteral(client), true);
        var response = new Message(completion == null ? own : completion.get());
        assertThat(response.getHeader().getID()).isEqualTo(query.getHeader().getID());
        return Rcode.string(response.getRcode())
                + response.getSection(Section.ANSWER).stream()
                        .map(Record::rdataToString)
                        .toList();
    }

    @Test
    void onlyThisMachineAndNamedNetworksMayAskForOtherNames() throws IOException {
        assertThat(ask("example.com.", "127.0.0.1", "")).isEqualTo("NOERROR[192.0.2.7]");
        assertThat(ask("example.com.", "10.0.0.1", "")).isEqualTo("REFUSED[]");
        assertThat(ask("example.com.", "10.0.0.1", "10.0.0.0/8")).isEqualTo("NOERROR[192.0.2.7]");
        assertThat(ask("broken.", "127.0.0.1", "")).isEqualTo("SERVFAIL[]");
    }

    @Test
    void ownNamesStayHereAndTheirAliasesAreFollowed() throws IOException {
        directory.addNode("n1", "10.0.0.1", Map.of());
        directory.add("db", "n1", "db.example.com", 80, Health.PASSING);
        assertThat(ask("absent.service.consul.", "127.0.0.1", "")).isEqualTo("NXDOMAIN[]");
        assertThat(ask("db.service.consul.", "127.0.0.1", "")).isEqualTo("NOERROR[db.example.com., 192.0.2.7]");
    }

    @Test
    void aRecursorIsAnAddressAndNoName() {
        assertThat(Recursors.parse("10.0.0.2,fd00::2,[fd00::2]:54"))
                .extracting(InetSocketAddress::getPort)
                .containsExactly(53, 53, 54);
        assertThatThrownBy(() -> Recursors.parse("dns.example.com")).hasMessageContaining("an address such as");
    }
}
