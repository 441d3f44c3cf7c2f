package io.althing.compatibility.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.althing.testkit.RestartLoad;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import io.althing.testkit.redis.RespClient;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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

    /// The pause of the leader is longer than the time for which a closing connection lingers.
    @Test
    @Tag("thorough")
    void aMemberThatStopsWaitsForASlowCommit(@TempDir Path folder) throws Exception {
        try (var cluster =
                TestCluster.ofProcesses(folder, 3).withProtocols("redis").startAll()) {
            int leader = cluster.leader();
            int follower = (leader + 1) % 3;
            try (var client = new RespClient(cluster.protocolPort(follower, "redis"))) {
                assertThat(client.run("INCR id")).isEqualTo(":1");
                cluster.pause(leader);
                // Both commands form one group, so the first reply shows that the second command is running.
                client.send("PING\r\nINCR id\r\n");
                client.read();
                cluster.process(follower).destroy();
                var resumed = CompletableFuture.runAsync(
                        () -> cluster.resume(leader), CompletableFuture.delayedExecutor(700, TimeUnit.MILLISECONDS));
                try {
                    assertThat(client.read()).isEqualTo(":2");
                } finally {
                    resumed.join();
                    cluster.stop(follower);
                }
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
