package io.althing.compatibility.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Members that are set up for one test, or that it harms.
class RedisOperationsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void oldVersionsAreCompactedWithoutARequest() throws IOException {
        try (var cluster = RedisCluster.start(1, "--redis-history-mib=1");
                var client = new RespClient(cluster.protocolPort(0, "redis"))) {
            for (int i = 0; i < 30; i++) {
                client.call("SET", "k", i + "x".repeat(100_000));
            }
            Polling.await("a compaction", LIMIT, () -> cluster.member(0).store().compactedRevision() > 0);
            assertThat(client.run("GET k")).startsWith("$29x");
        }
    }

    @Test
    void aLockOutlastsAJumpOfAllClocksAndAMemberThatIsCutOffServesNothing() throws IOException {
        try (var cluster = RedisCluster.start(3)) {
            int leader = cluster.leader();
            try (var old = new RespClient(cluster.protocolPort(leader, "redis"));
                    var subscriber = new RespClient(cluster.protocolPort(leader, "redis"));
                    var other = new RespClient(cluster.protocolPort((leader + 1) % 3, "redis"))) {
                subscriber.run("SUBSCRIBE unlocked");
                assertThat(old.run("SET lock a NX PX 300000")).isEqualTo("+OK");
                IntStream.range(0, 3).forEach(member -> cluster.shiftClock(member, Duration.ofHours(1)));
                Polling.await(
                        "the jump is noticed",
                        LIMIT,
                        () -> cluster.member(leader).clockStatus().behindMillis() > 0);
                cluster.cut(leader);
                old.send("GET lock\r\n");
                cluster.leader();
                assertThat(other.run("SET lock b NX PX 300000")).isEqualTo("$-1");
                // This one lasts beyond the moment at which the cluster takes the jump.
                other.run("SET long b PX 3000000");
                assertThat(Long.parseLong(other.run("PTTL long").substring(1))).isBetween(2_900_000L, 3_000_000L);
                assertThat(old.read()).startsWith("-TRYAGAIN");
                assertThatThrownBy(subscriber::read).isInstanceOf(EOFException.class);
            }
        }
    }
}
