package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Waiting;
import io.althing.client.keys.TransactOptions;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.Topic;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.TransactionOptions;
import io.althing.client.transaction.TransactionSummary.State;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.testkit.TestCluster;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Real members whose wall clocks jump by more than the retention of messages.
@Timeout(180)
@Tag("extended")
class ClockJumpTest {
    private static final Duration JUMP = Duration.ofDays(4);

    private static Topic topicWithMessage(Althing althing, String name) {
        althing.messagingAdmin().create(TopicSettings.of(name).queues(1)).await();
        althing.topic(name).publish(NewMessage.of("kept")).await();
        return althing.topic(name);
    }

    private static String openTransaction(Althing althing) {
        return althing.transactions()
                .with(TransactionOptions.of("test").timeout(Duration.ofHours(1)))
                .tcc()
                .id();
    }

    private static State state(Althing althing, String transaction) {
        return althing.transactions().describe(transaction).await().state();
    }

    private static long messages(Althing althing, String topic) {
        return althing.messagingAdmin().topic(topic).await().messages();
    }

    /// Also makes the leader do all work of messaging that is due.
    private static void assertShortDelayIsKept(Althing althing, Duration clientError) {
        althing.messagingAdmin().create(TopicSettings.of("delayed")).await();
        Topic topic = althing.topic("delayed");
        long beganNanos = System.nanoTime();
        Instant now = Instant.now().plus(clientError);
        topic.publishAt(now.plusMillis(600), NewMessage.of("soon").sentAt(now)).await();
        var cancelled = topic.publishAt(
                        now.plusSeconds(300), NewMessage.of("never").sentAt(now))
                .await();
        topic.publishAt(now.plusSeconds(1_800), NewMessage.of("later").sentAt(now))
                .await();

        assertThat(topic.take("group", 10, Duration.ofSeconds(30)).await()).hasSize(1);
        assertThat(Duration.ofNanos(System.nanoTime() - beganNanos)).isGreaterThan(Duration.ofMillis(500));
        topic.cancel(cancelled).await();
    }

    @Test
    void aWrongClockOfTheLeaderChangesNothingAndIsReported() {
        try (TestCluster cluster = TestCluster.start(3);
                Althing althing = cluster.connect()) {
            topicWithMessage(althing, "old");
            String transaction = openTransaction(althing);

            cluster.shiftClock(cluster.leader(), JUMP);

            assertShortDelayIsKept(althing, Duration.ZERO);
            assertThat(messages(althing, "old")).isOne();
            assertThat(state(althing, transaction)).isEqualTo(State.ACTIVE);
            assertThat(CliRunner.of(cluster).run("doctor").out()).contains("h ahead of those of the majority");
        }
    }

    @Test
    void anAcceptedJumpDeliversMessagesWithADateAndShortensNoDuration() {
        try (TestCluster cluster = TestCluster.start(1);
                Althing althing = cluster.connect()) {
            CliRunner ctl = CliRunner.of(cluster);
            Waiting.until(() -> cluster.member(0).store().membership().featureLevel() >= FeatureLevel.SECOND);
            topicWithMessage(althing, "old")
                    .publishAt(Instant.now().plus(Duration.ofDays(1)), NewMessage.of("tomorrow"))
                    .await();
            String oldTransaction = openTransaction(althing);
            assertThat(ctl.run("accept-clock-jump", "--yes").out()).contains("no jump is held back");

            cluster.shiftClock(0, JUMP);

            topicWithMessage(althing, "new");
            String newTransaction = openTransaction(althing);
            assertShortDelayIsKept(althing, JUMP);
            assertThat(messages(althing, "old")).isOne();
            assertThat(state(althing, oldTransaction)).isEqualTo(State.ACTIVE);
            assertThat(ctl.run("doctor").out())
                    .contains("ctl accept-clock-jump", "all members were stopped")
                    .containsPattern("(4 d 0|3 d 23) h behind");

            assertThat(ctl.run("accept-clock-jump", "--yes").out())
                    .containsPattern("accepted a jump of (4 d 0|3 d 23) h");

            Waiting.until(() -> messages(althing, "old") == 2);
            assertThat(state(althing, oldTransaction)).isEqualTo(State.ACTIVE);
            assertThat(messages(althing, "new")).isOne();
            assertThat(messages(althing, "delayed")).isOne();
            assertThat(state(althing, newTransaction)).isEqualTo(State.ACTIVE);
            assertThat(ctl.run("audit").out()).contains("clock.accept");

            // Retentions and timeouts still end, although the steady time is now days behind the date.
            althing.messagingAdmin()
                    .create(TopicSettings.of("short").retention(Duration.ofSeconds(1)))
                    .await();
            althing.topic("short").publish(NewMessage.of("gone")).await();
            String brief = althing.transactions()
                    .with(TransactionOptions.of("test").timeout(Duration.ofSeconds(1)))
                    .tcc()
                    .id();
            Waiting.until(() -> messages(althing, "short") == 0 && state(althing, brief) == State.ROLLED_BACK);
            assertThat(messages(althing, "old")).isEqualTo(2);
        }
    }

    /// Sets the clock of the only member ahead, and returns when an entry has the new date.
    private static void jump(TestCluster cluster) {
        var member = cluster.member(0);
        long laterMillis = member.clusterClock().millis() + JUMP.toMillis() / 2;
        cluster.shiftClock(0, JUMP);
        Waiting.until(() -> {
            member.write(new Command.Authenticated("root", new Command.AcceptClockJump(Long.MAX_VALUE)), _ -> {});
            return member.store().time().dates().millis() > laterMillis;
        });
    }

    @Test
    void aTransactionOverKeysKeepsItsTimeout() {
        try (TestCluster cluster = TestCluster.start(1);
                Althing althing = cluster.connect()) {
            var attempts = new AtomicInteger();
            althing.transact(TransactOptions.defaults().pessimistic().withTimeout(Duration.ofMinutes(2)), tx -> {
                tx.put("key", "value");
                if (attempts.incrementAndGet() == 1) {
                    jump(cluster);
                }
                return true;
            });

            assertThat(althing.kv().get("key").await().orElseThrow().version()).isOne();
        }
    }

    @Test
    void tokensKeepTheirLifeAndStillEnd() throws IOException {
        try (TestCluster cluster =
                        TestCluster.inJvm(1).withProtocols("redis").startAll().enableAuthentication("secret");
                Althing root = cluster.connect(AlthingOptions.defaults().login("root", "secret"));
                var redis = new RespClient(cluster.protocolPort(0, "redis"))) {
            String secret = root.logins()
                    .createToken("", "lasting", Duration.ofDays(1))
                    .await()
                    .secret();
            root.logins().createToken("", "brief", Duration.ofSeconds(1)).await();

            jump(cluster);

            Waiting.until(() -> cluster.member(0)
                            .store()
                            .auth()
                            .user("root")
                            .logins()
                            .tokens()
                            .size()
                    < 2);
            assertThat(root.logins().tokensOf("").await()).extracting("name").containsExactly("lasting");
            assertThat(redis.run("AUTH root " + secret)).isEqualTo("+OK");
        }
    }

    @Test
    void aTimeToLiveInTheExportOfATeamIsNotShortened(@TempDir Path folder) throws IOException {
        try (TestCluster cluster = TestCluster.inJvm(1).withProtocols("redis").startAll();
                var redis = new RespClient(cluster.protocolPort(0, "redis"))) {
            CliRunner ctl = CliRunner.of(cluster);
            String file = folder.resolve("shop.export").toString();
            ctl.run("team", "add", "shop");
            redis.run("SET shop:cart full EX 3600");
            ctl.run("team", "export", "shop", file);
            redis.run("DEL shop:cart");

            jump(cluster);

            assertThat(ctl.run("team", "restore", "shop", "--yes", "--file", file)
                            .code())
                    .isZero();
            assertThat(Long.parseLong(redis.run("TTL shop:cart").substring(1))).isBetween(3_000L, 4_000L);
        }
    }
}
