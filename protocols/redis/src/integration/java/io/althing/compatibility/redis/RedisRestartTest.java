package io.althing.compatibility.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.RestartLoad;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

@Tag("extended")
class RedisRestartTest {
    @Test
    void noRequestOfLettuceFailsInARollingRestart() throws Exception {
        try (var members = new RestartingCluster(RestartingCluster.startAdvertising(
                TestCluster.inJvm(RestartingCluster.MEMBERS).withProtocols("redis"),
                "--redis-advertised-addresses",
                "redis"))) {
            var factory = new LettuceConnectionFactory(
                    new RedisSentinelConfiguration("mymaster", Set.copyOf(members.addresses("redis"))));
            factory.afterPropertiesSet();
            try {
                var values = new StringRedisTemplate(factory).opsForValue();
                new RestartLoad("Lettuce", number -> {
                            values.set("key", "value-" + number);
                            assertThat(values.get("key")).isEqualTo("value-" + number);
                        })
                        .during(members::step)
                        .requireNoFailure();
            } finally {
                factory.destroy();
            }
        }
    }
}
