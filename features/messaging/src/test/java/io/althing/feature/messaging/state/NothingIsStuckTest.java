package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static io.althing.feature.messaging.state.MessagingFixture.handles;
import static io.althing.feature.messaging.state.MessagingFixture.message;
import static io.althing.feature.messaging.state.MessagingFixture.tagged;
import static io.althing.feature.messaging.state.MessagingFixture.take;
import static io.althing.feature.messaging.state.MessagingFixture.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Consumers that wait get each message that they can have, whatever was deleted before, and whichever
/// clock a request has.
final class NothingIsStuckTest {
    private final MessagingFixture messaging = MessagingFixture.of(TopicType.ANY);

    @Test
    void aMessageFollowsOneThatWasDeleted() {
        messaging.group(true, 16);
        messaging.done(new MessagingOperation.SaveTopic(new Topic(TOPIC, TopicType.ANY, 1, 10_000, 1 << 20), false));
        messaging.publish(message("a1", "a"));
        messaging.nowMillis += 9_000;
        messaging.publish(message("a2", "a"));
        var first = messaging.take(2);
        assertThat(texts(first)).containsExactly("a1");
        messaging.done(new MessagingOperation.Reject(TOPIC, GROUP, handles(first), 5_000));
        long waiting = messaging.await(1, messaging.lease());

        messaging.pass(5_000);

        assertThat(texts(messaging.reader().delivery(TOPIC, GROUP, waiting))).containsExactly("a2");
    }

    /// The leader has already done what was due, by a clock that is ahead of the consumer's member.
    @Test
    void aConsumerBehindTheClockOfTheLeaderGetsAMessageAgain() {
        messaging.publish("a");
        messaging.done(new MessagingOperation.Reject(TOPIC, GROUP, handles(messaging.take(1)), 1_000));
        messaging.pass(1_000);
        messaging.nowMillis -= 10;
        long waiting = messaging.await(1, messaging.lease());

        messaging.pass(10);

        assertThat(texts(messaging.reader().delivery(TOPIC, GROUP, waiting))).containsExactly("a");
    }

    /// The member of the consumer is minutes ahead of the leader.
    @Test
    void aLongSearchGoesOnByTheClockOfTheLeader() {
        for (int i = 0; i < 3; i++) {
            messaging.publish(Collections.nCopies(1_000, tagged("no", "no")).toArray(Message[]::new));
        }
        messaging.publish(tagged("yes", "yes"));
        long lease = messaging.lease();
        messaging.nowMillis += 300_000;
        var taken = (MessagingResponse.Taken)
                messaging.done(take(5, "yes", lease, true)).getFirst();
        messaging.nowMillis -= 300_000;

        messaging.runDue();

        assertThat(texts(messaging.reader().delivery(TOPIC, GROUP, taken.waiting())))
                .containsExactly("yes");
    }

    @Test
    void aConsumerWaitsForDeadLetters() {
        messaging.group(false, 1);
        messaging.publish("a", "b");
        String deadLetters = ConsumerGroup.deadLetters(GROUP);
        messaging.done(new MessagingOperation.GiveUp(TOPIC, GROUP, handles(messaging.take(1)), List.of()));
        messaging.done(new Take(deadLetters, "people", "", 1, 1, 60_000, false, 0, false));
        var taken = (MessagingResponse.Taken) messaging
                .done(new Take(deadLetters, "people", "", 1, 1, 60_000, true, messaging.lease(), true))
                .getFirst();

        messaging.done(new MessagingOperation.GiveUp(TOPIC, GROUP, handles(messaging.take(1)), List.of()));
        messaging.runDue();

        assertThat(texts(messaging.reader().delivery(deadLetters, "people", taken.waiting())))
                .containsExactly("b");
    }

    /// The cluster puts dead letters into the first queue.
    @Test
    void aTopicOfDeadLettersHasOneQueue() {
        MessagingFixture.assertInvalid(new MessagingOperation.SaveTopic(
                new Topic(ConsumerGroup.deadLetters(GROUP), TopicType.ANY, 4, 1_000, 1_000), true));
    }

    @Test
    void aDeadLetterCannotBePartOfATransaction() {
        messaging.raiseFeatureLevel();
        messaging.group(false, 1);
        messaging.publish("a");
        messaging.done(new MessagingOperation.GiveUp(TOPIC, GROUP, handles(messaging.take(1)), List.of()));

        var prepare = new MessagingOperation.Prepare("t1", ConsumerGroup.deadLetters(GROUP), message("a", ""), 6_000);
        assertThat(messaging.refusal(prepare)).isEqualTo(MessagingRefusal.WRONG_TYPE);
    }

    @Test
    void deadLettersThatAClientHasSentTogetherAreDiscardedOneByOne() {
        messaging.raiseFeatureLevel();
        messaging.group(false, 1);
        String topic = ConsumerGroup.deadLetters(GROUP);
        messaging.done(new MessagingOperation.SaveTopic(Topic.of(topic, TopicType.ANY), true));
        messaging.done(new MessagingOperation.Publish(topic, List.of(message("a", ""), message("b", "")), "", 0, 0));

        messaging.done(new MessagingOperation.DiscardDeadLetters(GROUP, List.of(0L), 0));

        assertThat(messaging.reader().messages(topic, 0, 0, 10, 1_000))
                .extracting(each -> each.position().offset())
                .containsExactly(1L);
    }

    @Test
    void deadLettersCanBeReplayedTwice() {
        messaging.group(false, 1);
        messaging.publish("a");
        messaging.done(new MessagingOperation.GiveUp(TOPIC, GROUP, handles(messaging.take(1)), List.of()));
        var replay = new MessagingOperation.ReplayDeadLetters(TOPIC, GROUP, 0, 10);
        messaging.done(replay);
        messaging.take(1);
        messaging.done(replay);
        assertThat(messaging.drain()).containsExactly("a");
    }

    @Test
    void aGroupGoesBackToAnOffsetWhileItHasMessages() {
        messaging.publish("a", "b");
        messaging.take(1);
        messaging.done(new MessagingOperation.SeekOffset(TOPIC, GROUP, 0, 0));
        assertThat(messaging.drain()).containsExactly("a", "b");
    }

    @Test
    void aShorterRetentionCountsAtOnce() {
        messaging.publish("a");
        messaging.nowMillis += 60_000;
        var shorter = new Topic(TOPIC, TopicType.ANY, 1, 10_000, 1 << 20);
        messaging.done(new MessagingOperation.SaveTopic(shorter, false));
        messaging.runDue();

        assertThat(messaging.reader().queues(shorter).getFirst().sizeBytes()).isZero();
        messaging.publish("b");
        messaging.pass(10_000);
        assertThat(messaging.reader().queues(shorter).getFirst().sizeBytes()).isZero();
    }

    @Test
    void aTopicWithTheNameOfADeletedOneGetsNoneOfItsMessages() {
        messaging.done(new Publish(TOPIC, List.of(message("old", "")), "", 0, messaging.nowMillis + 1_000));
        messaging.done(new MessagingOperation.Prepare("t1", TOPIC, message("old", ""), 6_000));
        messaging.done(new MessagingOperation.DeleteTopic(TOPIC));
        messaging.runDue();
        messaging.done(new MessagingOperation.SaveTopic(Topic.of(TOPIC, TopicType.ANY), true));

        messaging.pass(1_000);
        assertThat(messaging.refusal(new MessagingOperation.EndPrepared("t1", true)))
                .isEqualTo(MessagingRefusal.NO_SUCH_TOPIC);

        assertThat(messaging.drain()).isEmpty();
    }

    @Test
    void aTransactionHasOneMessage() {
        messaging.done(new MessagingOperation.SaveTopic(Topic.of("other", TopicType.ANY), true));
        messaging.done(new MessagingOperation.Prepare("t1", TOPIC, message("a", ""), 6_000));
        assertThat(messaging.refusal(new MessagingOperation.Prepare("t1", "other", message("a", ""), 6_000)))
                .isEqualTo(MessagingRefusal.EXISTS);
    }
}
