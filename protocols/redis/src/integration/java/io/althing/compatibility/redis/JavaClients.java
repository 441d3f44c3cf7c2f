package io.althing.compatibility.redis;

import static io.althing.compatibility.redis.KilledLeaderTest.closedLater;
import static io.althing.compatibility.redis.KilledLeaderTest.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;
import redis.clients.jedis.JedisSentinelPool;

/// The parts of [KilledLeaderTest] for Jedis, and for Spring's locks on Lettuce.
final class JavaClients {
    private static final Duration LEASE = Duration.ofMinutes(10);

    private JavaClients() {}

    /// Draws ids without a pause, also while the leader is killed.
    @SuppressWarnings("deprecation") // The pool is what existing applications use.
    static Callable<?> jedis(List<String> sentinels) throws Exception {
        var pool = closedLater(new JedisSentinelPool("mymaster", Set.copyOf(sentinels)));
        var ids = new ConcurrentLinkedQueue<Long>();
        var isOver = new AtomicBoolean();
        Callable<Long> increment = () -> {
            try (var jedis = pool.getResource()) {
                return jedis.incr("jedis");
            }
        };
        ids.add(patiently(increment));
        ExecutorService thread = Executors.newSingleThreadExecutor();
        closedLater(() -> isOver.set(true));
        Future<?> drawing = thread.submit(() -> {
            for (; !isOver.get(); LockSupport.parkNanos(5_000_000)) {
                ids.add(patiently(increment));
            }
            return null;
        });
        thread.shutdown();
        return () -> {
            int before = ids.size();
            Polling.await("further ids", KilledLeaderTest.LIMIT, () -> ids.size() > before + 5);
            isOver.set(true);
            drawing.get();
            return assertThat(List.copyOf(ids)).isSorted().doesNotHaveDuplicates();
        };
    }

    static Callable<?> spring(List<String> sentinels) throws Exception {
        var factory = new LettuceConnectionFactory(new RedisSentinelConfiguration("mymaster", Set.copyOf(sentinels)));
        factory.afterPropertiesSet();
        closedLater(factory::destroy);
        RedisLockRegistry holders = registry(factory);
        Lock held = holders.obtain("report");
        Lock wanted = registry(factory).obtain("report");
        // These locks belong to a thread.
        ExecutorService holder = Executors.newSingleThreadExecutor();
        closedLater(holder::shutdownNow);
        assertThat(holder.submit(() -> held.tryLock(1, TimeUnit.MINUTES)).get()).isTrue();
        var shedLock = new RedisLockProvider.Builder(factory).safeUpdate(true).build();
        Supplier<LockConfiguration> job = () -> new LockConfiguration(Instant.now(), "job", LEASE, Duration.ZERO);
        SimpleLock running = shedLock.lock(job.get()).orElseThrow();
        return () -> {
            assertThat(patiently(() -> shedLock.lock(job.get()))).isEmpty();
            running.extend(LEASE, Duration.ZERO).orElseThrow().unlock();
            assertThat(shedLock.lock(job.get())).isPresent();

            assertThat(wanted.tryLock(200, TimeUnit.MILLISECONDS)).isFalse();
            holder.submit(() -> holders.renewLock("report")).get();
            holder.execute(held::unlock);
            return assertThat(wanted.tryLock(1, TimeUnit.MINUTES)).isTrue();
        };
    }

    private static RedisLockRegistry registry(LettuceConnectionFactory factory) {
        var registry = new RedisLockRegistry(factory, "spring", LEASE.toMillis());
        registry.setRedisLockType(RedisLockRegistry.RedisLockType.PUB_SUB_LOCK);
        closedLater(registry::destroy);
        return registry;
    }
}
