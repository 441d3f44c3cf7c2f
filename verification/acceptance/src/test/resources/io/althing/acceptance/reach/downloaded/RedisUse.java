package io.althing.acceptance.reach.client;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisPool;
import redis.clients.jedis.JedisSentinelPool;
import redis.clients.jedis.util.Pool;

/// Uses Jedis, either with one address or with all addresses as Sentinels.
public final class RedisUse implements ClientUse {
    private static final String MASTER = "mymaster";
    private static final JedisClientConfig SETTINGS =
            DefaultJedisClientConfig.builder().timeoutMillis(Target.TIMEOUT_MILLIS).build();

    private Pool<Jedis> pool;
    private int attempts;

    @Override
    public void run(Target target, String value) throws Exception {
        boolean usesSentinels = target.client().equals("redis-sentinel");
        List<HostAndPort> addresses =
                target.addresses(6379).stream().map(HostAndPort::from).toList();
        if (pool == null) {
            pool = usesSentinels
                    ? new JedisSentinelPool(MASTER, addresses.stream().collect(Collectors.toSet()), SETTINGS, SETTINGS)
                    : new JedisPool(addresses.getFirst(), SETTINGS);
        }
        try (Jedis redis = pool.getResource()) {
            redis.setex(target.name(), 600, value);
            Target.expect(value, () -> redis.get(target.name()));
        }
        if (usesSentinels) {
            try (var sentinel = new Jedis(addresses.get(attempts++ % addresses.size()), SETTINGS)) {
                List<String> master = sentinel.sentinelGetMasterAddrByName(MASTER);
                List<InetSocketAddress> all = new ArrayList<>();
                all.add(Target.socket(master.get(0) + ":" + master.get(1)));
                target.dial(all, false);
                sentinel.sentinelSentinels(MASTER).stream()
                        .map(each -> Target.socket(each.get("ip") + ":" + each.get("port")))
                        .forEach(all::add);
                target.dial(all, true);
            }
        }
    }
}
