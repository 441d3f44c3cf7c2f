package io.althing.compatibility.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.server.CtlRunner;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/// A team may use the keys and channels that Redisson derives from the team's names.
@Timeout(180)
@Tag("extended")
class RedissonTeamTest {
    private static final long HOLDER = 1;

    @Test
    void aTeamUsesEachKindOfObjectUnderItsOwnNamesOnly() throws Exception {
        try (TestCluster cluster = TestCluster.inJvm(1, "--bcrypt-cost=4")
                .withProtocols("redis")
                .startAll()
                .enableAuthentication("secret")) {
            for (String command : List.of("team add shop", "user add ann:secret", "user grant-role ann shop:writer")) {
                new CtlRunner()
                        .run(List.of((command + " --user root:secret --endpoints " + cluster.url(0)).split(" ")));
            }
            var config = new Config()
                    .setNettyThreads(2)
                    .setThreads(2)
                    .setUsername("ann")
                    .setPassword("secret");
            config.useSingleServer()
                    .setAddress("redis://127.0.0.1:" + cluster.protocolPort(0, "redis"))
                    .setConnectionMinimumIdleSize(1)
                    .setConnectTimeout(60_000)
                    .setSubscriptionTimeout(60_000)
                    .setTimeout(60_000);
            RedissonClient client = Redisson.create(config);
            try {
                useLocks(client);
                useCounters(client);
                assertThatThrownBy(() -> client.getLock("bank:lock").tryLock()).hasStackTraceContaining("NOPERM");
            } finally {
                client.shutdown(0, 10, TimeUnit.SECONDS);
            }
        }
    }

    private static void useLocks(RedissonClient client) throws Exception {
        for (RLock lock : List.of(
                client.getLock("shop:lock"),
                client.getFairLock("shop:fair"),
                client.getSpinLock("shop:spin"),
                client.getFencedLock("shop:fenced"),
                client.getReadWriteLock("shop:written").writeLock())) {
            lock.lockAsync(10, TimeUnit.MINUTES, HOLDER).get();
            // The waiter subscribes to the lock's channel, and the holder publishes there when it unlocks. The lease
            // is far longer than the test's timeout, so only that message can wake the waiter.
            var waiter = RedissonWaiters.parked(() -> lock.lock(10, TimeUnit.MINUTES));
            lock.unlockAsync(HOLDER).get();
            waiter.get();
        }
        RLock reader = client.getReadWriteLock("shop:read").readLock();
        assertThat(reader.tryLock()).isTrue();
        reader.unlock();
    }

    private static void useCounters(RedissonClient client) throws Exception {
        client.getSemaphore("shop:semaphore").trySetPermits(1);
        client.getSemaphore("shop:semaphore").acquire();
        client.getSemaphore("shop:semaphore").release();
        var permits = client.getPermitExpirableSemaphore("shop:permits");
        permits.trySetPermits(1);
        permits.release(permits.acquire(10, TimeUnit.MINUTES));
        client.getCountDownLatch("shop:latch").trySetCount(1);
        client.getCountDownLatch("shop:latch").countDown();
        assertThat(client.getCountDownLatch("shop:latch").getCount()).isZero();
        client.getRateLimiter("shop:limiter").trySetRate(RateType.OVERALL, 3, Duration.ofHours(1));
        assertThat(client.getRateLimiter("shop:limiter").tryAcquire(2)).isTrue();
    }
}
