package io.althing.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@Timeout(600)
@ExtendWith(CheckoutServer.class)
class SharedClustersTest {
    private static ClusterSettings named(String name) {
        return ClusterSettings.defaults().flags("--protocols=redis", "--initial-cluster-token=" + name);
    }

    private static Althing connect(EmbeddedCluster cluster) {
        return Althing.connect(
                List.of(cluster.endpoints().getFirst().toString()),
                AlthingOptions.defaults().timeout(Duration.ofMinutes(2)));
    }

    @Test
    void anIdleClusterIsStoppedAndReturnsWithItsAddressAndData() {
        var shared = new SharedClusters(1);
        try (var first = shared.hold(named("first"), "a class")) {
            try (var client = connect(first)) {
                client.kv().put("order", "1").await();
            }
            shared.release("a class");

            try (var second = shared.get(named("second"))) {
                assertThat(first.isRunning(0)).isFalse();

                assertThat(shared.get(named("first"))).isSameAs(first);
                assertThat(second.isRunning(0)).isFalse();
            }
            try (var client = connect(first)) {
                assertThat(client.kv().get("order").await()).isPresent();
            }
        }
    }

    @Test
    @Tag("thorough")
    void theLeastRecentlyUsedClusterThatNoClassHoldsIsStopped() {
        var shared = new SharedClusters(3);
        try (var held = shared.hold(named("held"), "a class");
                var recent = shared.get(named("recent"));
                var old = shared.get(named("old"))) {
            shared.get(named("recent"));

            try (var added = shared.get(named("added"))) {
                assertThat(List.of(held, recent, old, added))
                        .map(each -> each.isRunning(0))
                        .containsExactly(true, true, false, true);
            }
        }
    }
}
