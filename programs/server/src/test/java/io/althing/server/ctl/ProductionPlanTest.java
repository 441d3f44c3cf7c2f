package io.althing.server.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProductionPlanTest {
    private static ProductionPlan plan(String hosts) {
        return new ProductionPlan(
                List.of(hosts.split(" ")), List.of("dns"), "none", Path.of("/etc/althing"), Path.of("/data"));
    }

    @Test
    void aMemberListensOnItsAddressOrOnAllAddressesIfItHasAName() {
        ProductionPlan plan = plan("10.0.0.1 fd00::2 three.example");

        assertThat(plan.flags("fd00::2"))
                .containsEntry("name", "m2")
                .containsEntry("listen-peer-urls", "https://[fd00::2]:2380")
                .containsEntry("dns-listen-udp", "udp://[fd00::2]:8600")
                .doesNotContainKeys("backup-to", "zookeeper-listen-urls");
        assertThat(plan.flags("three.example"))
                .containsEntry("listen-client-urls", "https://0.0.0.0:2379")
                .containsEntry("advertise-client-urls", "https://three.example:2379");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a b | not of 2",
                "a b a | a is given twice",
                "10.0.0.1:2379 | without a scheme or a port",
                "https://a | without a scheme or a port",
                "10.1 | no host name or IP address"
            })
    void wrongHostsAreRejected(String hosts, String message) {
        assertThatThrownBy(() -> plan(hosts)).hasMessageContaining(message);
    }
}
