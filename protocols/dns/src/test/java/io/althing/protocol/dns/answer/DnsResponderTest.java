package io.althing.protocol.dns.answer;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.Health;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class DnsResponderTest {
    private final TestDirectory directory = new TestDirectory();
    private final DnsResponder responder =
            new DnsResponder(directory, DnsOptions.of(List.of("consul", "althing"), "dc1", 0));

    @BeforeEach
    void register() {
        directory.addNode("n1", "10.0.0.1", Map.of("os", "linux"));
        directory.addNode("n2", "2001:db8::2", Map.of());
        directory.addNode("my.host", "db.example.com", Map.of());
        directory.add("web", "n1", "", 80, Health.PASSING, "v1");
        directory.add("web", "n1", "10.0.0.9", 81, Health.WARNING, "v2");
        directory.add("web", "n1", "10.0.0.8", 82, Health.CRITICAL, "v2");
    }

    private static Message query(String name, int type) throws IOException {
        return Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN));
    }

    private Message ask(Message query, boolean isUdp) throws IOException {
        byte[] response = responder.respond(query.toWire(), isUdp);
        assertThat(response).isNotNull();
        return new Message(response);
    }

    private Message ask(String name, int type) throws IOException {
        return ask(query(name, type), false);
    }

    private static Set<String> data(Message response, int section) {
        return new HashSet<>(response.getSection(section).stream()
                .filter(each -> each.getType() != Type.OPT)
                .map(each -> Type.string(each.getType()) + " " + each.rdataToString())
                .toList());
    }

    private Set<String> answer(String name, int type) throws IOException {
        Message response = ask(name, type);
        assertThat(response.getRcode()).isEqualTo(Rcode.NOERROR);
        return data(response, Section.ANSWER);
    }

    @Test
    void servicesAndNodesHaveTheirTaggedAddressInEachFamily() throws IOException {
        directory.addTagged("four", "10.0.9.9", "10.0.1.1", Map.of("lan_ipv6", "fd00::1", "wan_ipv6", "fd00::9"));
        directory.addTagged("six", "10.0.9.9", "fd00::1", Map.of("lan_ipv4", "10.0.1.1"));
        directory.addTagged("named", "10.0.9.9", "a.example", Map.of("lan_ipv4", "10.0.1.1", "lan_ipv6", "fd00::1"));
        directory.addTagged("host", "10.0.1.1", "", Map.of("lan_ipv6", "fd00::1"));
        directory.addTagged("wrong", "10.0.9.9", "10.0.1.1", Map.of("lan_ipv6", "10.0.1.2", "lan_ipv4", "text"));
        for (String name : List.of("four.service", "six.service", "named.service", "host.service", "host.node")) {
            assertThat(answer(name + ".consul.", Type.A)).as(name).containsExactly("A 10.0.1.1");
            assertThat(answer(name + ".consul.", Type.AAAA)).as(name).containsExactly("AAAA fd00:0:0:0:0:0:0:1");
            assertThat(answer(name + ".consul.", Type.ANY)).as(name).hasSize(2);
        }
        assertThat(answer("wrong.service.consul.", Type.ANY)).containsExactly("A 10.0.1.1");
    }

    @Test
    void aPreparedQueryAnswersWithItsDatacenterAndTtl() throws IOException {
        Message response = ask("A.b.query.consul.", Type.SRV);
        assertThat(response.getSection(Section.ANSWER))
                .isNotEmpty()
                .allMatch(each -> each.getTTL() == 7)
                .anyMatch(each -> each.rdataToString().endsWith("n1.node.dc2.consul."));
        assertThat(ask("other.query.consul.", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(ask("query.consul.", Type.A).getRcode()).isEqualTo(Rcode.NOERROR);
    }

    @Test
    void addressesOfAServiceAreThoseOfItsAvailableInstances() throws IOException {
        for (String name : List.of(
                "web.service.consul.",
                "WEB.Service.CONSUL.",
                "web.service.dc1.consul.",
                "web.service.althing.",
                "_web._tcp.service.consul.")) {
            assertThat(answer(name, Type.A)).as(name).containsExactlyInAnyOrder("A 10.0.0.1", "A 10.0.0.9");
        }
        assertThat(answer("v1.web.service.consul.", Type.A)).containsExactly("A 10.0.0.1");
        assertThat(answer("_web._v1.service.consul.", Type.A)).containsExactly("A 10.0.0.1");
    }

    @Test
    void srvRecordsHavePortsWeightsAndTargetsWithAddresses() throws IOException {
        Message response = ask("web.service.consul.", Type.SRV);
        assertThat(data(response, Section.ANSWER))
                .containsExactlyInAnyOrder("SRV 1 10 80 n1.node.dc1.consul.", "SRV 1 2 81 0a000009.addr.dc1.consul.");
        assertThat(data(response, Section.ADDITIONAL))
                .containsExactlyInAnyOrder("A 10.0.0.1", "A 10.0.0.9", "TXT os=linux");
        assertThat(answer("0a000009.addr.dc1.consul.", Type.A)).containsExactly("A 10.0.0.9");
    }

    @Test
    void namesCanHaveAnotherDatacenter() throws IOException {
        TestDirectory other = directory.addDatacenter("dc2");
        other.addNode("n7", "10.2.0.7", Map.of());
        other.add("web", "n7", "", 80, Health.PASSING);
        for (String name : List.of("web.service.dc2.consul.", "web.service.dc2.dc.consul.", "n7.node.dc2.consul.")) {
            assertThat(answer(name, Type.A)).as(name).containsExactly("A 10.2.0.7");
        }
        assertThat(answer("web.service.dc2.consul.", Type.SRV)).containsExactly("SRV 1 10 80 n7.node.dc2.consul.");
        assertThat(ask("n7.node.consul.", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
    }

    @Test
    void nodesHaveAddressesAndLabels() throws IOException {
        assertThat(answer("n1.node.consul.", Type.A)).containsExactly("A 10.0.0.1");
        assertThat(answer("n1.node.dc1.consul.", Type.TXT)).containsExactly("TXT os=linux");
        assertThat(answer("n1.node.consul.", Type.ANY)).containsExactlyInAnyOrder("A 10.0.0.1", "TXT os=linux");
        assertThat(answer("n2.node.consul.", Type.AAAA)).containsExactly("AAAA 2001:db8:0:0:0:0:0:2");
        assertThat(answer("my.host.node.consul.", Type.A)).containsExactly("CNAME db.example.com.");
        assertThat(answer("1.0.0.10.in-addr.arpa.", Type.PTR)).containsExactly("PTR n1.node.dc1.consul.");
    }

    @Test
    void theDomainHasAuthorityAndServers() throws IOException {
        assertThat(answer("consul.", Type.SOA)).first().asString().startsWith("SOA ns.consul. hostmaster.consul. ");
        assertThat(answer("consul.", Type.NS)).containsExactly("NS ns.consul.");
        assertThat(answer("ns.consul.", Type.A)).containsExactly("A 10.0.0.250");
    }

    @Test
    void negativeAnswersHaveTheStartOfAuthority() throws IOException {
        for (String name :
                List.of("x.service.consul.", "v3.web.service.consul.", "web.service.dc2.consul.", "x.consul.")) {
            Message response = ask(name, Type.A);
            assertThat(response.getRcode()).as(name).isEqualTo(Rcode.NXDOMAIN);
            assertThat(data(response, Section.AUTHORITY)).hasSize(1);
        }
        for (String name : List.of("web.service.consul.", "service.consul.", "dc1.consul.", "_tcp.service.consul.")) {
            Message response = ask(name, Type.AAAA);
            assertThat(response.getRcode()).as(name).isEqualTo(Rcode.NOERROR);
            assertThat(data(response, Section.ANSWER)).isEmpty();
            assertThat(data(response, Section.AUTHORITY)).hasSize(1);
        }
    }

    @Test
    void otherDomainsAndForbiddenReadsAreRefused() throws IOException {
        assertThat(ask("example.com.", Type.A).getRcode()).isEqualTo(Rcode.REFUSED);
        directory.isReadable = false;
        assertThat(ask("web.service.consul.", Type.A).getRcode()).isEqualTo(Rcode.REFUSED);
        assertThat(ask("consul.", Type.SOA).getRcode()).isEqualTo(Rcode.REFUSED);
    }

    @Test
    void udpResponsesFitTheSizeThatTheClientCanReceive() throws IOException {
        for (int i = 0; i < 200; i++) {
            directory.add("big", "n1", "10.1.0." + i, 80, Health.PASSING);
        }
        Message plain = ask(query("big.service.consul.", Type.A), true);
        assertThat(plain.getSection(Section.ANSWER)).hasSize(3);
        assertThat(plain.getHeader().getFlag(Flags.TC)).isFalse();

        Message query = query("big.service.consul.", Type.SRV);
        query.addRecord(new OPTRecord(4096, 0, 0), Section.ADDITIONAL);
        byte[] bytes = responder.respond(query.toWire(), true);
        assertThat(bytes).hasSizeBetween(3900, 4096);
        Message extended = new Message(bytes);
        assertThat(extended.getHeader().getFlag(Flags.TC)).isTrue();
        assertThat(extended.getOPT()).isNotNull();

        assertThat(ask("big.service.consul.", Type.SRV).getSection(Section.ANSWER))
                .hasSize(200);
    }

    /// HAProxy asks for 8,192 bytes, and never repeats a query over TCP.
    @Test
    void aClientThatCanReceiveMuchGetsAllInstancesOverUdp() throws IOException {
        for (int i = 0; i < 40; i++) {
            directory.add("big", "n1", "10.1.0." + i, 80, Health.PASSING);
        }
        Message query = query("_big._tcp.service.consul.", Type.SRV);
        query.addRecord(new OPTRecord(8192, 0, 0), Section.ADDITIONAL);
        Message response = ask(query, true);
        assertThat(data(response, Section.ANSWER)).hasSize(40);
        assertThat(data(response, Section.ADDITIONAL)).hasSize(41).contains("TXT os=linux");
        assertThat(response.getHeader().getFlag(Flags.TC)).isFalse();

        // If the response is one byte too long, the labels of the node go, and the addresses stay.
        Message smaller = query("_big._tcp.service.consul.", Type.SRV);
        smaller.addRecord(new OPTRecord(response.numBytes() - 1, 0, 0), Section.ADDITIONAL);
        assertThat(data(ask(smaller, true), Section.ADDITIONAL)).hasSize(40).doesNotContain("TXT os=linux");
    }

    /// HAProxy names 512 bytes unless it is configured otherwise, and discards truncated addresses.
    @Test
    void aClientThatNamesTheSmallestSizeGetsAChoiceOfInstances() throws IOException {
        for (int i = 0; i < 40; i++) {
            directory.add("big", "n1", "10.1.0." + i, 80, Health.PASSING);
        }
        Message query = query("big.service.consul.", Type.A);
        query.addRecord(new OPTRecord(512, 0, 0), Section.ADDITIONAL);
        Message response = ask(query, true);
        assertThat(data(response, Section.ANSWER)).hasSizeBetween(20, 32);
        assertThat(response.getHeader().getFlag(Flags.TC)).isFalse();
    }

    @Test
    void noResponseIsLongerThanADatagram() throws IOException {
        for (int i = 0; i < 4_200; i++) {
            directory.add("big", "n1", "10.1." + i / 256 + "." + i % 256, 80, Health.PASSING);
        }
        Message query = query("big.service.consul.", Type.A);
        query.addRecord(new OPTRecord(65_535, 0, 0), Section.ADDITIONAL);
        assertThat(responder.respond(query.toWire(), true)).hasSizeBetween(65_000, 65_507);
    }

    @Test
    void instancesTakeTurns() throws IOException {
        Set<Record> first = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            first.add(ask("web.service.consul.", Type.A)
                    .getSection(Section.ANSWER)
                    .getFirst());
        }
        assertThat(first).hasSize(2);
    }

    @Test
    void responsesThatAForgedAddressWouldReceiveAreNotLongerThanTheQuery() throws IOException {
        byte[] any = query("consul.", Type.ANY).toWire();
        byte[] service = query("web.service.consul.", Type.SRV).toWire();
        for (byte[] response : List.of(responder.respond(any, true), responder.referToTcp(service))) {
            assertThat(response).hasSizeLessThanOrEqualTo(service.length);
            assertThat(new Message(response).getHeader().getFlag(Flags.TC)).isTrue();
        }
    }

    @Test
    void whatIsNoQueryGetsAnErrorOrNothing() throws IOException {
        Message update = query("web.service.consul.", Type.A);
        update.getHeader().setOpcode(Opcode.UPDATE);
        assertThat(ask(update, true).getRcode()).isEqualTo(Rcode.NOTIMP);
        Message newer = query("web.service.consul.", Type.A);
        newer.addRecord(new OPTRecord(4096, 0, 1), Section.ADDITIONAL);
        assertThat(ask(newer, true).getOPT().getVersion()).isZero();
        assertThat(ask(newer, true).getRcode()).isNotEqualTo(Rcode.BADVERS);
        assertThat(ask(new Message(1), true).getRcode()).isEqualTo(Rcode.FORMERR);

        Message response = query("web.service.consul.", Type.A);
        response.getHeader().setFlag(Flags.QR);
        assertThat(responder.respond(response.toWire(), true)).isNull();
        assertThat(responder.respond(new byte[11], true)).isNull();
    }

    @Test
    void damagedQueriesNeverThrow() throws IOException {
        long seed = Long.getLong("althing.seed", 1);
        var random = new Random(seed);
        List<byte[]> queries = Stream.of("_web._tcp.service.consul.", "1.0.0.10.in-addr.arpa.", "0a000009.addr.consul.")
                .map(name -> Name.fromConstantString(name))
                .map(name -> Message.newQuery(Record.newRecord(name, Type.ANY, DClass.IN))
                        .toWire())
                .toList();
        for (int i = 0; i < 50_000; i++) {
            byte[] query = queries.get(i % queries.size());
            byte[] damaged = Arrays.copyOf(query, random.nextInt(query.length + 20));
            for (int changes = random.nextInt(4); changes > 0 && damaged.length > 0; changes--) {
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            }
            byte[] response = responder.respond(damaged, i % 2 == 0);
            if (response != null) {
                assertThat(new Message(response).getRcode()).as("seed %d", seed).isNotEqualTo(Rcode.SERVFAIL);
            }
        }
    }
}
