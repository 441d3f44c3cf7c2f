package io.althing.compatibility.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import io.althing.testkit.redis.ValkeyProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.config.annotation.web.http.RedisIndexedHttpSessionConfiguration;
import org.springframework.session.events.AbstractSessionEvent;

/// Spring Session's indexed repository works unchanged, and large requests of caches work or fail
/// without the loss of their connection.
@Tag("extended")
class SessionsAndCachesTest {
    /// Other classes share the cluster, and may have left keys in it.
    @BeforeEach
    @AfterEach
    void clear() throws IOException {
        try (var client = SharedRedis.connect(0)) {
            client.call("CONFIG", "SET", "notify-keyspace-events", "");
            client.run("FLUSHALL");
        }
    }

    /// Starts an application that is connected to one member, and collects its events of sessions.
    private static AnnotationConfigApplicationContext application(int member, BlockingQueue<String> events) {
        var context = new AnnotationConfigApplicationContext();
        int port = SharedRedis.shared().protocolPort(member, "redis");
        context.registerBean(RedisConnectionFactory.class, () -> new LettuceConnectionFactory("127.0.0.1", port));
        context.register(RedisIndexedHttpSessionConfiguration.class);
        ApplicationListener<?> listener = event -> {
            if (event instanceof AbstractSessionEvent session) {
                events.add(session.getClass().getSimpleName() + " " + session.getSessionId());
            }
        };
        context.addApplicationListener(listener);
        context.refresh();
        return context;
    }

    /// An application starts even if its subscriptions are not confirmed yet.
    private static void awaitSubscriber(int member) throws IOException {
        try (var client = SharedRedis.connect(member)) {
            Polling.await(
                    "the subscriptions",
                    () -> RedisProtocolTest.reply(client, "PUBSUB NUMSUB __keyevent@0__:expired")
                                    .endsWith(":1]")
                            && !RedisProtocolTest.reply(client, "PUBSUB NUMPAT").equals(":0"));
        }
    }

    private static <S extends Session> String logIn(FindByIndexNameSessionRepository<S> sessions, Duration life) {
        S session = sessions.createSession();
        session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ann");
        session.setMaxInactiveInterval(life);
        sessions.save(session);
        return session.getId();
    }

    @Test
    void twoApplicationsAtDifferentMembersSeeSessionsBeginAndEnd() throws IOException {
        var near = new LinkedBlockingQueue<String>();
        var far = new LinkedBlockingQueue<String>();
        try (var one = application(0, near);
                var other = application(1, far)) {
            awaitSubscriber(0);
            awaitSubscriber(1);
            var sessions = one.getBean(RedisIndexedSessionRepository.class);
            var otherSessions = other.getBean(RedisIndexedSessionRepository.class);
            String lasting = logIn(sessions, Duration.ofHours(1));
            String deleted = logIn(sessions, Duration.ofHours(1));
            assertThat(otherSessions.findByPrincipalName("ann").keySet()).containsExactlyInAnyOrder(lasting, deleted);
            String expiring = logIn(sessions, Duration.ofSeconds(1));
            otherSessions.deleteById(deleted);

            var expected = List.of(
                    "SessionCreatedEvent " + lasting,
                    "SessionDeletedEvent " + deleted,
                    "SessionExpiredEvent " + expiring);
            Polling.await("the events", () -> near.containsAll(expected) && far.containsAll(expected));
            assertThat(sessions.findByPrincipalName("ann").keySet()).containsExactly(lasting);
        }
    }

    @Test
    void springClearsACacheOf30000Keys() throws IOException {
        var factory =
                new LettuceConnectionFactory("127.0.0.1", SharedRedis.shared().protocolPort(0, "redis"));
        factory.afterPropertiesSet();
        try (var client = SharedRedis.connect(0)) {
            String fill = "for i = 1, 5000 do redis.call('set', 'products::' .. ARGV[1] .. ('0'):rep(20) .. i, 1) end";
            for (int i = 0; i < 6; i++) {
                assertThat(client.call("EVAL", fill, "0", "" + i)).isEqualTo("$-1");
            }
            assertThat(client.run("DBSIZE")).isEqualTo(":30000");
            assertThat(RedisCacheManager.create(factory).getCache("products").invalidate())
                    .isTrue();
            assertThat(client.run("DBSIZE")).isEqualTo(":0");
        } finally {
            factory.destroy();
        }
    }

    @Test
    void aRequestThatIsTooLargeFailsAloneAndNamesItsLimit() throws IOException {
        try (var client = SharedRedis.connect(0)) {
            assertThat(client.call("SET", "k", "x".repeat((1 << 20) + 1)))
                    .contains("at most 1048576 bytes in a string");
            var many = new ArrayList<>(List.of("MSET"));
            IntStream.range(0, 200).forEach(i -> many.addAll(List.of("k" + i, "x".repeat(10_000))));
            client.send("MULTI\r\nSET k 1\r\n" + RespClient.encode(many) + "EXEC\r\n" + RespClient.encode(many)
                    + "DBSIZE\r\n");
            assertThat(List.of(client.read(), client.read())).containsExactly("+OK", "+QUEUED");
            assertThat(client.read()).contains("at most 1572864 bytes", "--max-request-bytes");
            assertThat(client.read()).startsWith("-EXECABORT");
            assertThat(client.read()).contains("--max-request-bytes");
            assertThat(client.read()).isEqualTo(":0");
        }
    }

    @Test
    void infoHasTheFieldsThatMonitorsReadUnderValkeysNames(@TempDir Path folder) throws IOException {
        try (var valkey = ValkeyProcess.start(ForeignPrograms.find("valkey-server"), folder);
                var real = new RespClient(valkey.port());
                var ours = SharedRedis.connect(0)) {
            for (var client : List.of(real, ours)) {
                client.run("MSET a 1 b x");
                client.run("EXPIRE a 900");
                client.run("INCR b");
            }
            String info = ours.run("INFO all");
            assertThat(namesOf(real.run("INFO all")))
                    .containsAll(namesOf(info).stream()
                            .filter(name -> !name.matches("althing_.*|redis_mode|cmdstat_.*|errorstat_.*"))
                            .toList());
            assertThat(namesOf(info))
                    .contains(
                            "os",
                            "tcp_port",
                            "uptime_in_days",
                            "used_memory_human",
                            "maxmemory_human",
                            "used_cpu_user_children",
                            "rdb_last_bgsave_status",
                            "instantaneous_input_kbps",
                            "errorstat_ERR");
            assertThat(info)
                    .containsPattern("db0:keys=2,expires=1,avg_ttl=\\d{6}")
                    .containsPattern("cmdstat_incr:calls=\\d+,usec=\\d+,usec_per_call=[\\d.]+,"
                            + "rejected_calls=0,failed_calls=[1-9]");
            assertThat(ours.run("INFO")).contains("# Server", "# Keyspace").doesNotContain("cmdstat_");
            assertThat(ours.run("INFO CommandStats"))
                    .startsWith("$# Commandstats")
                    .doesNotContain("# Server");
        }
    }

    private static List<String> namesOf(String info) {
        return info.substring(1).lines().map(line -> line.split(":", 2)[0]).toList();
    }
}
