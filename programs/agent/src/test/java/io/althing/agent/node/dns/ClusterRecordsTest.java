package io.althing.agent.node.dns;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.proxy.ServiceNames;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.protocol.dns.answer.DnsResponder;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class ClusterRecordsTest {
    private static final InetAddress ADDRESS = InetAddress.ofLiteral("127.96.0.7");

    private final ClusterRecords records = new ClusterRecords(
            List.of(
                    new ServiceNames.Entry("bank", "web", ADDRESS),
                    new ServiceNames.Entry("default", "shared", ADDRESS)),
            List.of(new ServiceNames.Port("bank", "web", "http", "TCP", List.of("web"), 80)),
            List.of(
                    ApiResource.SERVICES
                            .newObject("bank", "web")
                            .set("spec", ObjectJson.object().put("clusterIP", "127.96.0.7")),
                    alias("shared", "web.bank.svc.cluster.local")));

    private static ObjectNode alias(String name, String target) {
        ObjectNode service = ApiResource.SERVICES.newObject("default", name);
        service.putObject("spec").put("type", "ExternalName").put("externalName", target);
        return service;
    }

    /// Returns the code and the answers that a pod of a team gets.
    private String ask(String team, String name, int type) throws IOException {
        var responder = DnsResponder.ofCluster(
                (each, wanted) -> records.of(
                        each, wanted, namespace -> List.of(team, "default").contains(namespace)),
                5);
        byte[] query = Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN))
                .toWire();
        var response = new Message(Objects.requireNonNull(responder.respond(query, true)));
        return Rcode.string(response.getRcode()) + " "
                + response.getSection(Section.ANSWER).stream()
                        .map(Record::rdataToString)
                        .toList();
    }

    @Test
    void aServiceHasAnAddressAPortAndAReverseName() throws IOException {
        assertThat(ask("bank", "WEB.bank.svc.cluster.local.", Type.A)).isEqualTo("NOERROR [127.96.0.7]");
        assertThat(ask("bank", "web.bank.svc.cluster.local.", Type.AAAA)).isEqualTo("NOERROR []");
        assertThat(ask("bank", "_http._tcp.web.bank.svc.cluster.local.", Type.SRV))
                .isEqualTo("NOERROR [0 100 80 web.bank.svc.cluster.local.]");
        assertThat(ask("bank", "7.0.96.127.in-addr.arpa.", Type.PTR))
                .isEqualTo("NOERROR [web.bank.svc.cluster.local.]");
    }

    @Test
    void anotherTeamFindsTheServiceOnlyUnderItsSharedName() throws IOException {
        assertThat(ask("shop", "web.bank.svc.cluster.local.", Type.A))
                .isEqualTo(ask("shop", "absent.bank.svc.cluster.local.", Type.A))
                .isEqualTo("NXDOMAIN []");
        assertThat(ask("shop", "7.0.96.127.in-addr.arpa.", Type.PTR))
                .isEqualTo(ask("shop", "8.0.96.127.in-addr.arpa.", Type.PTR));
        assertThat(ask("shop", "shared.default.svc.cluster.local.", Type.A))
                .isEqualTo("NOERROR [web.bank.svc.cluster.local., 127.96.0.7]");
    }
}
