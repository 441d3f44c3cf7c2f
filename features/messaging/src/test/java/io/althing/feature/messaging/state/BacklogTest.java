package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static io.althing.feature.messaging.state.MessagingFixture.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The default size of a topic deletes no message that a group has yet to receive.
class BacklogTest {
    private final MessagingFixture broker = new MessagingFixture();

    /// All messages go to one of 64 queues, whose share of 16 MiB they exceed with the 17th.
    private final MessagingOperation publish =
            new MessagingOperation.Publish(TOPIC, List.of(message("x".repeat(999_000), "key")), "", 0, 0);

    @Test
    void aFullTopicRefusesMessagesUntilItsGroupCatchesUp() {
        broker.checkEvery = Integer.MAX_VALUE;
        broker.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        broker.done(new MessagingOperation.SaveTopic(Topic.of(TOPIC, TopicType.ANY, Topic.QUEUES_MAX), true));
        assertThat(broker.tryTake(1)).isNull();
        for (int i = 0; i < 17; i++) {
            broker.done(publish);
        }
        assertThat(broker.refused(publish).message()).contains("the group mail has not received");
        assertThat(broker.drain()).hasSize(17);
        broker.done(publish);
        assertThat(broker.reader().queues(broker.reader().requireTopic(TOPIC)))
                .allMatch(queue -> queue.sizeBytes() <= 16 << 20);
    }
}
