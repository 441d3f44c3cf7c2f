package io.althing.example.demo.client;

import io.althing.example.demo.scene.LockScene;
import io.althing.example.demo.scene.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.params.SetParams;

/// Implements the usual Redis lock with Jedis. It locks with `SET NX` and an expiry, and unlocks
/// with a script that deletes the key only if this worker holds it.
public final class JedisMutex implements LockScene.Mutex {
    private static final long LEASE_MILLIS = 30_000;
    private static final Duration RETRY = Duration.ofMillis(50);
    private static final String UNLOCK =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";

    private final RedisSentinelClient redis;
    private final String key;
    private final String worker;

    public JedisMutex(List<String> sentinels, String key, String worker) {
        this.redis = RedisSentinelClient.builder()
                .masterName("mymaster")
                .sentinels(sentinels.stream().map(HostAndPort::from).collect(Collectors.toSet()))
                .clientConfig(DefaultJedisClientConfig.builder()
                        .timeoutMillis((int) Waiting.CALL_LIMIT.toMillis())
                        .build())
                .build();
        this.key = key;
        this.worker = worker;
    }

    @Override
    public void hold(Runnable work) throws TimeoutException {
        // Unlock first, because a failed earlier attempt may have left this worker holding the lock.
        unlock();
        long startNanos = System.nanoTime();
        while (redis.set(key, worker, SetParams.setParams().nx().px(LEASE_MILLIS)) == null) {
            if (System.nanoTime() - startNanos > Waiting.CALL_LIMIT.toNanos()) {
                throw new TimeoutException("the lock " + key + " was not granted");
            }
            Waiting.pause(RETRY);
        }
        try {
            work.run();
        } finally {
            unlock();
        }
    }

    private void unlock() {
        redis.eval(UNLOCK, List.of(key), List.of(worker));
    }
}
