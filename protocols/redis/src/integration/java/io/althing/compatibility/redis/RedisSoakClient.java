package io.althing.compatibility.redis;

import static io.althing.testkit.soak.SoakSession.check;

import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import io.lettuce.core.RedisClient;
import io.lettuce.core.SetArgs;
import java.util.Map;

/// Takes locks and changes hashes with Lettuce. Each round leaves a lock to expire.
public final class RedisSoakClient implements SoakClient {
    @Override
    public void run(SoakSession session) throws Exception {
        try (var client = RedisClient.create("redis://%s:%s@%s"
                        .formatted(SoakSession.USER, session.token(), session.address("redis-listen-urls")));
                var connection = client.connect()) {
            var redis = connection.sync();
            session.rounds(round -> {
                String name = session.recurring(round);
                check(redis.set("lock:" + name, name, SetArgs.Builder.nx().px(5_000)), "OK");
                redis.hset(name, Map.of("owner", name, "state", "new"));
                check(redis.hget(name, "owner"), name);
                redis.del(name);
            });
        }
    }
}
