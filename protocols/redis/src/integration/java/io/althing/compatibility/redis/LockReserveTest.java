package io.althing.compatibility.redis;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.althing.testkit.TestCluster;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.slf4j.LoggerFactory;

/// Keys that fill the quota leave space for locks, and the member reports the full quota.
@Tag("extended")
class LockReserveTest {
    private static final String PAD = "x".repeat(500);

    @Test
    void everyKindOfLockWorksAfterCachedKeysHaveFilledTheQuota() throws IOException {
        var logged = new ListAppender<ILoggingEvent>();
        var logger = (Logger) LoggerFactory.getLogger("io.althing.protocol.redis.connection.QuotaRefusals");
        logged.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(logged);
        try (var cluster = TestCluster.inJvm(1, "--feature-quota-bytes=redis=300000", "--unsafe-no-fsync=true")
                        .withProtocols("redis")
                        .startAll();
                var client = new RespClient(cluster.protocolPort(0, "redis"))) {
            int count = 0;
            while (client.run("SET cache" + count + " " + PAD).equals("+OK")) {
                assertThat(++count).isLessThan(1_000);
            }
            // None of these is a lock, although some look alike.
            for (String command : List.of(
                    "SET session a EX 600",
                    "SET lasting a NX",
                    "SET large " + PAD + " NX EX 600",
                    "EVAL redis.call('set','a','b','ex',9);redis.call('set','lasting',1) 0",
                    "EVAL redis.call('del','cache0');redis.call('set','lasting',ARGV[1]..ARGV[1]) 0 " + PAD)) {
                assertThat(client.run(command)).as(command).startsWith("-OOM");
            }
            assertThat(client.run("SET lock holder NX PX 600000")).isEqualTo("+OK");
            assertThat(client.run("CONFIG SET notify-keyspace-events Egx")).isEqualTo("+OK");
            takeRedissonsLocks(cluster.protocolPort(0, "redis"));
            assertThat(logged.list)
                    .singleElement()
                    .asString()
                    .contains("kept for locks", "--feature-quota-bytes redis=");
        } finally {
            logger.detachAppender(logged);
        }
    }

    private static void takeRedissonsLocks(int port) {
        var config = new Config().setNettyThreads(2).setThreads(2);
        config.useSingleServer()
                .setAddress("redis://127.0.0.1:" + port)
                .setTimeout(60_000)
                .setConnectionMinimumIdleSize(1);
        // Authentication is off, so this password is no login.
        RedissonClient redisson = Redisson.create(config.setPassword("unchecked"));
        try {
            for (RLock lock : List.of(
                    redisson.getLock("plain"),
                    redisson.getFairLock("fair"),
                    redisson.getFencedLock("fenced"),
                    redisson.getSpinLock("spin"),
                    redisson.getReadWriteLock("read").readLock(),
                    redisson.getReadWriteLock("write").writeLock())) {
                assertThat(lock.tryLock()).as(lock.getName()).isTrue();
                lock.unlock();
            }
        } finally {
            redisson.shutdown(0, 1, TimeUnit.SECONDS);
        }
    }
}
