package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.client.Althing;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands `topic` and `group`.
@AlthingTest
@Timeout(60)
class MessagingTest {
    private CliRunner cliRunner;

    @BeforeEach
    void connect(TestCluster cluster) {
        cliRunner = CliRunner.of(cluster);
    }

    private Ran ran(String... arguments) {
        Ran ran = cliRunner.run(arguments);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran;
    }

    @Test
    void delayedMessagesAreMentioned() {
        ran("topic", "create", "later");
        assertThat(cliRunner.run("topic", "delete", "later").err()).doesNotContain("delayed");
        assertThat(ran("topic", "publish", "later", "soon", "--delay-seconds", "3600")
                        .out())
                .doesNotContainPattern("\\.\\d{4}");
        assertThat(ran("topic", "read", "later").err()).contains("no message was found");
        assertThat(ran("topic", "delete", "later", "--yes").err()).contains("the delayed messages that wait");
        assertThat(ran("topic", "--help").out()).containsPattern("queues,\\s+list,(?s:.*)delayed,\\s+find");
    }

    @Test
    void aTopicIsCreatedFilledReadAndDeleted() {
        ran("topic", "create", "orders", "--type", "fifo", "--queues", "2");
        ran("topic", "publish", "orders", "order 17", "--order-key", "ann", "--tag", "paid", "--property", "a=b");
        assertThat(ran("topic", "read", "orders").out()).contains("key=ann", "tag=paid", "a=b", "order 17");
        assertThat(ran("topic", "list").out()).contains("orders", "fifo");
        assertThat(ran("topic", "list", "-o", "json").out()).contains("\"messages\":1");
        assertThat(cliRunner.run("topic", "publish", "orders", "no order key").err())
                .contains("does not accept");
        assertThat(cliRunner.run("topic", "create", "orders").err()).contains("exists with other settings");
        assertThat(cliRunner.run("topic", "delete", "orders").err()).contains("use --yes");
        ran("topic", "delete", "orders", "--yes");
        assertThat(ran("topic", "list").out()).doesNotContain("orders");
    }

    @Test
    void deadLettersAreDeliveredAgain(Althing althing) {
        ran("topic", "create", "mails");
        ran("group", "create", "sender", "--max-retries", "0");
        var topic = althing.topic("mails");
        topic.publish(NewMessage.of("to ann")).await();
        topic.reject("sender", topic.take("sender", 1, Duration.ZERO).await()).await();
        assertThat(ran("topic", "read", "sender.dead-letters").out()).contains("to ann");
        assertThat(ran("group", "list", "-o", "json").out()).contains("\"deadLetters\":1");
        assertThat(ran("group", "replay", "sender", "mails").out()).contains("1 messages");
        topic.acknowledge("sender", topic.take("sender", 1, Duration.ZERO).await())
                .await();
        assertThat(ran("group", "list", "-o", "json").out()).contains("\"deadLetters\":0");
        ran("group", "seek", "sender", "mails", "--to", "first", "--yes");
        assertThat(topic.take("sender", 1, Duration.ZERO).await()).hasSize(1);
        assertThat(cliRunner
                        .run("group", "seek", "sender", "mails", "--to", "soon", "--yes")
                        .err())
                .contains("is not a time");
        ran("group", "delete", "sender", "--yes");
    }

    @Test
    void deadLettersHaveTheirOwnErrorsAndCanBeSelected(Althing althing) {
        ran("topic", "create", "bills");
        ran("topic", "create", "other-bills");
        ran("group", "create", "printer", "--max-retries", "0");
        var topic = althing.topic("bills");
        topic.publish(IntStream.range(0, 120)
                        .mapToObj(i -> NewMessage.of("bill " + i).id("b-" + i))
                        .toArray(NewMessage[]::new))
                .await();
        try (var _ = topic.subscribe("printer", each -> {
            throw new IllegalStateException("cannot print " + each.text());
        })) {
            Polling.await(
                    "all have failed",
                    () -> althing.messagingAdmin().group("printer").await().deadLetters() == 120);
        }
        var letters = althing.topic("printer.dead-letters")
                .fetch(0, 0, 120, 0, Duration.ZERO)
                .await();
        assertThat(letters)
                .hasSize(120)
                .allSatisfy(each ->
                        assertThat(each.failure().orElseThrow().error()).endsWith("cannot print " + each.text()));
        assertThat(ran("topic", "read", "printer.dead-letters").out())
                .contains("pid " + ProcessHandle.current().pid() + ": java.lang.IllegalStateException");

        assertThat(cliRunner
                        .run("group", "replay", "printer", "other-bills", "--offset", "3")
                        .err())
                .contains("is not from other-bills");
        ran("group", "replay", "printer", "bills", "--offset", "3");
        var again = topic.take("printer", 100, Duration.ofSeconds(30)).await();
        assertThat(again)
                .extracting(each -> each.id())
                .containsExactly(letters.get(3).id());
        topic.acknowledge("printer", again).await();
        assertThat(ran("topic", "find", "bills", "--id", letters.get(3).id()).out())
                .contains("printer: consumed");

        assertThat(cliRunner
                        .run("group", "discard", "printer", "--offset", "3", "--offset", "4", "-y")
                        .err())
                .contains("1 of the offsets have no dead letter");
        assertThat(ran("group", "discard", "printer", "--before", "119", "-y").out())
                .startsWith("117 dead letters");
        assertThat(ran("topic", "find", "bills", "--id", letters.get(4).id(), "-o", "json")
                        .out())
                .contains("\"state\":\"discarded\"", "cannot print");
        ran("group", "delete", "printer", "--yes");
    }

    @Test
    void theRetentionIsChanged(Althing althing) {
        ran("topic", "create", "logs");
        assertThat(cliRunner.run("topic", "retention", "logs", "--yes").err()).contains("give --hours or --mib");
        assertThat(cliRunner.run("topic", "retention", "logs", "--mib", "2").err())
                .contains("use --yes");

        ran("topic", "retention", "logs", "--mib", "2", "--yes");

        var settings = althing.messagingAdmin().topic("logs").await().settings();
        assertThat(settings.retentionBytes()).isEqualTo(2 << 20);
        assertThat(settings.retention()).isEqualTo(Duration.ofDays(3));
    }

    @Test
    void theListShowsRetentionAndQuota() {
        ran("topic", "create", "bounded", "--retention-hours", "5", "--retention-mib", "30");
        ran("topic", "quota", "bounded", "--messages", "700", "--mib", "20");

        assertThat(ran("topic", "list").out()).containsPattern("bounded .* 5 h, 30 MiB +700 messages, 20 MiB ");
    }

    @Test
    void createSaysWhetherItHasCreatedSomething() {
        assertThat(ran("topic", "create", "twice").out()).contains("topic twice is created");
        assertThat(ran("topic", "create", "twice").out()).contains("topic twice exists already");
        assertThat(ran("group", "create", "twice").out()).contains("consumer group twice is created", "oldest");
        assertThat(ran("group", "create", "twice", "-o", "json").out()).contains("\"created\":false");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic create zero --queues 0",
                "topic create zero --retention-hours 0",
                "topic create zero --retention-mib 0",
                "topic create zero --retention-mib 17592186044417",
                "group create zero --max-retries=-1",
                "group create zero --first-delay-seconds 0"
            })
    void aNumberOutsideItsRangeIsNotReplacedByAnother(String command) {
        assertThat(cliRunner.run(command.split(" ")).err()).contains(command.split("[ =]")[3] + " must be");
    }

    @Test
    void readShowsAllQueuesAndBodiesThatAreNoText(Althing althing) {
        ran("topic", "create", "spread", "--queues", "2");
        althing.topic("spread")
                .publish(
                        NewMessage.of("even").orderKey("b"),
                        NewMessage.of(new byte[] {-1}).orderKey("a"))
                .await();
        assertThat(ran("topic", "read", "spread", "-o", "json").out())
                .contains("\"body\":\"even\"", "\"bodyBase64\":\"/w==\"");
        assertThat(ran("topic", "read", "spread", "--queue", "1").out())
                .contains("queue=1")
                .doesNotContain("even");
    }

    @Test
    void aNewGroupBeginsAtTheEndIfItIsToldTo(Althing althing) {
        ran("topic", "create", "news");
        ran("topic", "publish", "news", "old");
        assertThat(cliRunner
                        .run("group", "seek", "late", "news", "--to", "last", "--yes")
                        .err())
                .contains("ctl group create late");
        ran("group", "create", "late");
        assertThat(cliRunner
                        .run("group", "seek", "late", "news", "--to", "2999-01-01", "--yes")
                        .err())
                .contains("future");
        assertThat(ran("group", "seek", "late", "news", "--to", "last", "--yes").out())
                .contains("after the last message");
        ran("topic", "publish", "news", "new");
        assertThat(althing.topic("news").take("late", 10, Duration.ZERO).await())
                .extracting(ReceivedMessage::text)
                .containsExactly("new");
    }

    @Test
    void quotaNamesBothLimits() {
        ran("topic", "create", "limited");
        ran("topic", "quota", "limited", "--mib", "5");
        assertThat(ran("topic", "quota", "limited", "--messages", "7").out()).contains("7 messages", "no limit of MiB");
    }
}
