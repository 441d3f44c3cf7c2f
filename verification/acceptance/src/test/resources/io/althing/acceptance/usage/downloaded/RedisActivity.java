package io.althing.acceptance.usage.client;

import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.params.SetParams;

/// Uses Jedis.
public final class RedisActivity implements KnownActivity {
    private Jedis redis;

    @Override
    public void play(Player player) throws Exception {
        var address = HostAndPort.from(player.address("redis"));
        var settings = DefaultJedisClientConfig.builder()
                .user(player.user())
                .password(Player.PASSWORD)
                .clientName(player.application())
                .timeoutMillis(Player.TIMEOUT_MILLIS)
                .build();
        redis = new Jedis(address, settings);
        Player.repeat(WRITES, () -> redis.set("shop:redis:data", "v"));
        Player.repeat(READS, () -> redis.get("shop:redis:data"));
        Player.inBackground(() -> {
            new Jedis(address, settings).subscribe(new JedisPubSub() {}, "shop:redis:followed");
            return true;
        });
        redis.set("shop:redis:lock", "owner", SetParams.setParams().nx().ex(600));
        Player.expectRefusal(() -> redis.get("bank:secret"));
    }

    @Override
    public void causeLoad() {
        redis.get("shop:redis:data");
        try (var pipeline = redis.pipelined()) {
            for (int i = 0; i < HOT_REDIS_READS; i++) {
                pipeline.get("shop:redis:hot");
            }
        }
    }
}
