package shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.althing.embedded.AlthingContainer;
import io.althing.embedded.ClusterSettings;
import io.althing.embedded.EmbeddedCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

class ContainersTest {
    @Test
    void containersLoadInitialDataAndSurviveFaults() throws IOException {
        var settings = ClusterSettings.defaults().members(3).init("classpath:initial");
        try (var althing = new AlthingContainer("althing:test", settings)) {
            althing.start();
            EmbeddedCluster cluster = althing.cluster();
            assertEquals("greeting=hello", configuration(cluster));
            int first = cluster.leader();
            try (Jedis redis = redis(cluster, first)) {
                redis.set("order", "1");
                // Sentinel's clients follow this address, so it must be a published one.
                assertEquals(
                        cluster.host() + ":" + cluster.protocolPort(first, "redis"),
                        String.join(":", redis.sentinelGetMasterAddrByName("mymaster")));
            }

            cluster.kill(first);
            assertFalse(cluster.isRunning(first));
            cluster.restart(first);
            cluster.awaitServing(first);
            int second = cluster.leader();
            cluster.pause(second);
            assertNotEquals(second, cluster.leader());
            cluster.resume(second);
            assertEquals(0, cluster.stop(second));
            // This signal arrives before the container's first process has a handler for it.
            cluster.restart(second);
            cluster.stop(second);
            cluster.heal();
            try (Jedis redis = redis(cluster, first)) {
                assertEquals("1", redis.get("order"));
            }

            cluster.reset();
            try (Jedis redis = redis(cluster, first)) {
                assertNull(redis.get("order"));
            }
            assertEquals("greeting=hello", configuration(cluster));
        }
    }

    private static Jedis redis(EmbeddedCluster cluster, int member) {
        return new Jedis(cluster.host(), cluster.protocolPort(member, "redis"), 60_000);
    }

    private static String configuration(EmbeddedCluster cluster) throws IOException {
        String path = "/nacos/v1/cs/configs?dataId=shop.properties&group=DEFAULT_GROUP";
        var request = new URL("http", cluster.host(), cluster.protocolPort(0, "nacos"), path).openConnection();
        request.setReadTimeout(60_000);
        try (InputStream text = request.getInputStream()) {
            return new String(text.readAllBytes(), UTF_8).strip();
        }
    }
}
