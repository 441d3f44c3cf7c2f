package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Waiting;
import io.althing.store.cluster.FeatureLevel;
import io.althing.testkit.TestCluster;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The locks of Redis' clients in the SDK and in `ctl`.
class RedisLocksTest {
    private static final String REENTRANT =
            "redis.call('hset', KEYS[1], 'mode', 'read', ARGV[1], 1) redis.call('pexpire', KEYS[1], 600000)";

    private static Instant appliedDate(TestCluster cluster) {
        return Instant.ofEpochMilli(cluster.member(0).store().time().dates().calendarMillis());
    }

    @Test
    void locksAreListedWithHolderAndAgeButOtherKeysAreNot() throws IOException {
        try (var cluster = TestCluster.inJvm(1).withProtocols("redis").startAll();
                var redis = new RespClient(cluster.protocolPort(0, "redis"));
                var althing = cluster.connect()) {
            redis.run("SET cached page EX 600");
            redis.run("SETNX counter 5");
            redis.run("SETNX stuck web-2");
            redis.call("EVAL", REENTRANT, "1", "shared", "web-3:17");
            redis.run("SELECT 2");
            redis.run("CLIENT SETNAME reporter");
            Instant before = appliedDate(cluster);
            Instant end = before.plusSeconds(600);
            // Only an expiry that was given as a date is exact. A time to live is converted for display.
            redis.run("SET report web-1 NX PXAT " + end.toEpochMilli());
            Instant after = appliedDate(cluster);
            long token = Long.parseLong(redis.run("ALTHING.REVISION report").substring(1));

            assertThat(althing.coordinationAdmin().redisLocks("re"))
                    .singleElement()
                    .satisfies(lock -> {
                        assertThat(lock)
                                .extracting("database", "name", "holders", "token")
                                .containsExactly(2, "report", List.of("web-1"), token);
                        assertThat(lock.since()).isBetween(before, after);
                        assertThat(lock.expiresAt()).contains(end);
                    });
            assertThat(CliRunner.of(cluster).run("lock", "list").out().lines().skip(1))
                    .satisfiesExactly(
                            line -> assertThat(line)
                                    .matches("report +redis +1 +\\? +web-1 +" + token
                                            + " +\\d.* database 2 +reporter from 127.0.0.1.*"),
                            line -> assertThat(line).contains("shared", "web-3:17", "127.0.0.1"),
                            line -> assertThat(line).contains("stuck", "web-2", "never expires"));
            assertThat(CliRunner.of(cluster)
                            .run("lock", "list", "stuck", "-o", "json")
                            .out())
                    .contains("\"kind\":\"redis\"", "\"holders\":[\"web-2\"]");

            CliRunner ctl = CliRunner.of(cluster);
            assertThat(ctl.run("lock", "show", "report").out()).containsPattern("web-1 +" + token + " .* database 2");
            assertThat(ctl.run("lock", "show", "rep").out()).contains("rep is not held");
            redis.run("SELECT 3");
            redis.run("SET report web-9 NX");
            assertThat(ctl.run("lock", "release", "report", "--force", "--yes").err())
                    .contains("--database");
            Waiting.until(() -> cluster.member(0).store().membership().featureLevel() >= FeatureLevel.THIRD);
            assertThat(ctl.run("lock", "release", "report", "--database", "2", "--force", "--yes")
                            .out())
                    .contains("released by force from web-1");
            assertThat(althing.coordinationAdmin().redisLocks("re"))
                    .extracting("database")
                    .containsExactly(3);
        }
    }
}
