package io.althing.acceptance.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Patroni manages two real PostgreSQL servers, and keeps the lock of the primary in Althing through
/// etcd's API.
@Tag("thorough")
class PatroniTest {
    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void thePrimaryOutlivesOurLeaderAndIsReplacedWhenItDies(@TempDir Path folder) throws IOException {
        try (var cluster = TestCluster.ofProcesses(folder, 3).startAll();
                var first = new PatroniNode(folder.resolve("first"), cluster)) {
            first.await(
                    "the role of the primary",
                    status -> status.path("role").asText().equals("primary") && !status.has("cluster_unlocked"));
            try (var second = new PatroniNode(folder.resolve("second"), cluster)) {
                second.await("the role of the synchronous replica", status -> status.has("sync_standby"));
                first.query("CREATE TABLE orders AS SELECT 1 AS id");
                String startTime = first.query("SELECT pg_postmaster_start_time()");

                cluster.kill(cluster.leader());
                long expiry = Instant.now().getEpochSecond() + PatroniNode.LOCK_TTL_SECONDS;
                first.await(
                        "contact after the lock's TTL",
                        status -> status.path("dcs_last_seen").asLong() > expiry);
                first.query("INSERT INTO orders VALUES (2)");
                assertThat(first.query("SELECT pg_postmaster_start_time()"))
                        .as("the start of the primary, which Patroni restarts if it loses the lock")
                        .isEqualTo(startTime);
                assertThat(second.query("SELECT pg_is_in_recovery()")).isEqualTo("t");

                first.kill();
                second.await(
                        "the promotion", status -> status.path("role").asText().equals("primary"));
                second.query("INSERT INTO orders VALUES (3)");
                assertThat(second.query("SELECT id FROM orders ORDER BY id").lines())
                        .containsExactly("1", "2", "3");
            }
        }
    }
}
