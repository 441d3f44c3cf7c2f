package io.althing.compatibility.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.althing.testkit.RestartLoad;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import io.althing.testkit.redis.RespClient;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

@Tag("extended")
class RedisRestartTest {
    /// Lettuce fails a command after a reset. After an orderly close, it sends each unanswered command
    /// again, so none of these may have run.
    @Test
    void aMemberThatStopsAnswersWhatItHasRunAndResetsNoConnection() throws Exception {
        try (var cluster = TestCluster.inJvm(1).withProtocols("redis").startAll();
                var client = new RespClient(cluster.protocolPort(0, "redis"))) {
            var last = new AtomicReference<>(client.run("INCR id"));
            Thread sender = Thread.ofPlatform().start(() -> {
                try {
                    while (true) {
                        client.send("INCR id\r\n".repeat(1_000));
                    }
                } catch (IOException _) {
                    // The member has closed the connection.
                }
            });
            last.set(client.read());
            var stopped = CompletableFuture.runAsync(() -> cluster.stop(0));
            Throwable end = catchThrowable(() -> {
                while (true) {
                    last.set(client.read());
                }
            });
            stopped.join();
            sender.join();
            cluster.restart(0);
            cluster.awaitServing(0);
            try (var later = new RespClient(cluster.protocolPort(0, "redis"))) {
                assertThat(List.of(end.getClass(), last.get()))
                        .isEqualTo(List.of(EOFException.class, later.run("INCRBY id 0")));
            }
        }
    }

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
