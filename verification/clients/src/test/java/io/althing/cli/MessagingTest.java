package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.client.Althing;
import io.althing.client.messaging.NewMessage;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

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
    void aTopicIsCreatedFilledReadAndDeleted() {
        ran("topic", "create", "orders", "--type", "fifo", "--queues", "2");
        ran("topic", "publish", "orders", "order 17", "--order-key", "ann", "--tag", "paid", "--property", "a=b");
        String queue = ran("topic", "read", "orders").out().isEmpty() ? "1" : "0";
        assertThat(ran("topic", "read", "orders", "--queue", queue).out())
                .contains("key=ann", "tag=paid", "a=b", "order 17");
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
}
