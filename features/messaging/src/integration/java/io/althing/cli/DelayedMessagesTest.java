package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.api.v1.ListScheduledRequest;
import io.althing.api.v1.MessagingGrpc;
import io.althing.client.messaging.NewMessage;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The list of the delayed messages of a topic, in the native API and in `ctl`.
class DelayedMessagesTest {
    @Test
    void theDelayedMessagesOfATopicAreListedUntilTheyAreCancelled() {
        try (var cluster = TestCluster.start(1);
                var althing = cluster.connect()) {
            var ctl = CliRunner.of(cluster);
            Instant due = Instant.now().plus(Duration.ofDays(1));
            for (String topic : List.of("mails", "other")) {
                ctl.run("topic", "create", topic);
            }
            for (int i = 0; i < 3; i++) {
                var message = NewMessage.of("x".repeat(900_000)).tag("large" + i);
                althing.topic("mails")
                        .publishAt(due.plusSeconds(60 + i), message)
                        .await();
            }
            althing.topic("mails")
                    .publishAt(due, NewMessage.of("soon").tag("first"))
                    .await();
            althing.topic("other")
                    .publishAt(due, NewMessage.of("foreign").tag("foreign"))
                    .await();

            var request = ListScheduledRequest.newBuilder().setTopic("mails").build();
            var page = althing.call(MessagingGrpc.getListScheduledMethod(), request)
                    .await();
            assertThat(page.getMessagesList()).as("a page ends after 1 MiB").hasSize(3);
            assertThat(page.getMessages(0).getDueMillis()).isEqualTo(due.toEpochMilli());
            assertThat(ctl.run("topic", "delayed", "mails", "--limit", "1").out())
                    .containsPattern("first +soon");

            althing.call(
                            MessagingGrpc.getCancelScheduledMethod(),
                            page.getMessages(0).getCancel())
                    .await();
            assertThat(ctl.run("topic", "delayed", "mails", "-o", "json").lines())
                    .extracting(line -> line.replaceFirst(".*\"tag\":\"(\\w+).*", "$1"))
                    .containsExactly("large0", "large1", "large2");
        }
    }
}
