package io.althing.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import io.althing.testkit.TestCluster;
import io.althing.testkit.peer.NewerClients;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each protocol treats a higher version and an unknown request as its original does. A new
/// protocol fails here until `newer-clients.txt` has its conversations.
class NewerClientsTest {
    @AutoClose
    private static TestCluster cluster;

    static Stream<Named<ProtocolModule>> protocols() {
        // The protocol `lines` exists only in the tests of the server.
        return ProtocolModules.installed().stream()
                .filter(each -> !each.name().equals("lines"))
                .map(each -> Named.of(each.name(), each));
    }

    @BeforeAll
    static void start() {
        cluster = TestCluster.inJvm(1).withProtocols("all").startAll();
    }

    @ParameterizedTest
    @MethodSource("protocols")
    void aMemberRespondsAsTheOriginalDoes(ProtocolModule module) throws IOException {
        String protocol = module.name();
        assertThat(NewerClients.of(protocol))
                .as("the conversations of %s in newer-clients.txt", protocol)
                .extracting(NewerClients.Conversation::kind)
                .hasSameElementsAs(NewerClients.KINDS);

        NewerClients.check(
                protocol,
                switch (protocol) {
                    case "etcd", "native", "terraform" -> cluster.clientPort(0);
                    case "rocketmq" -> cluster.protocolPort(0, "rocketmq-classic-listen-urls");
                    default -> cluster.protocolPort(0, protocol);
                });
    }
}
