package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static io.althing.feature.messaging.state.MessagingFixture.handles;
import static io.althing.feature.messaging.state.MessagingFixture.message;
import static io.althing.feature.messaging.state.MessagingFixture.tagged;
import static io.althing.feature.messaging.state.MessagingFixture.texts;
import static io.althing.feature.messaging.state.entry.MessagingTables.GROUPS;
import static io.althing.feature.messaging.state.entry.MessagingTables.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.state.Row;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class ConsumeTest {
    private final MessagingFixture messaging = MessagingFixture.of(TopicType.ANY);

    @Test
    void eachMessageGoesToOneConsumerOfAGroup() {
        messaging.publish("a", "b", "c");

        assertThat(texts(messaging.take(2))).containsExactly("a", "b");
        assertThat(texts(messaging.take(2))).containsExactly("c");
        assertThat(messaging.tryTake(2)).isNull();
    }

    @Test
    void theOldestMessageIsTheFirstThatNoConsumerHas() {
        assertThat(messaging.reader().oldestWaitingMillis(TOPIC, GROUP)).isZero();
        messaging.publish("a");
        messaging.take(1);
        assertThat(messaging.reader().oldestWaitingMillis(TOPIC, GROUP)).isZero();

        messaging.pass(5);
        long storedMillis = messaging.nowMillis;
        messaging.publish("b");
        messaging.pass(5);
        messaging.publish("c");
        assertThat(messaging.reader().oldestWaitingMillis(TOPIC, GROUP)).isEqualTo(storedMillis);
    }

    @Test
    void whatIsNotAcknowledgedInTimeIsDeliveredAgain() {
        messaging.publish("a", "b");
        var first = messaging.take(2);
        assertThat(messaging.acknowledge(handles(first).subList(0, 1))).containsExactly(true);

        messaging.pass(MessagingFixture.EXPIRES_MILLIS);

        var second = messaging.take(2);
        assertThat(texts(second)).containsExactly("b");
        assertThat(second.messages().getFirst().attempt()).isEqualTo(2);
        assertThat(messaging.acknowledge(handles(first))).containsExactly(false, false);
        assertThat(messaging.acknowledge(handles(second))).containsExactly(true);
        messaging.pass(MessagingFixture.EXPIRES_MILLIS);
        assertThat(messaging.tryTake(2)).isNull();
    }

    @Test
    void aConsumerThatWaitsGetsTheNextMessageWithTheRequestThatBringsIt() {
        long lease = messaging.lease();
        long first = messaging.await(1, lease);
        long second = messaging.await(1, lease);

        messaging.publish("a");

        assertThat(texts(messaging.reader().delivery(TOPIC, GROUP, first))).containsExactly("a");
        assertThat(messaging.reader().delivery(TOPIC, GROUP, second)).isNull();
    }

    @Test
    void theMessagesOfAConsumerThatIsGoneAreDeliveredAtOnce() {
        long lease = messaging.lease();
        messaging.publish("a");
        messaging.done(MessagingFixture.take(1, "", lease, false));
        long other = messaging.await(1, messaging.lease());

        messaging.apply(new Command.RevokeLease(lease));
        messaging.runDue();

        assertThat(texts(messaging.reader().delivery(TOPIC, GROUP, other))).containsExactly("a");
    }

    @Test
    void aRequestThatStopsWaitingReturnsWhatItWasGiven() {
        long waiting = messaging.await(1, messaging.lease());
        messaging.publish("a");

        messaging.done(new MessagingOperation.StopWaiting(TOPIC, GROUP, waiting));

        assertThat(messaging.take(1).messages().getFirst().attempt()).isEqualTo(1);
    }

    @Test
    void aRepeatedRequestGetsTheSameMessages() {
        messaging.publish("a", "b");
        var take = MessagingFixture.take(1, "", 0, false).withId(17);

        var first = (MessagingResponse.Taken) messaging.done(take).getFirst();
        var second = (MessagingResponse.Taken) messaging.done(take).getFirst();
        assertThat(texts(second.delivery())).isEqualTo(texts(first.delivery())).containsExactly("a");

        messaging.done(new MessagingOperation.StopWaiting(TOPIC, GROUP, 17));
        assertThat(messaging.drain()).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aRejectedMessageComesAgainAfterADelayAndAtLastIsADeadLetter() {
        messaging.group(false, 2);
        messaging.publish("a");
        messaging.done(new MessagingOperation.Reject(TOPIC, GROUP, handles(messaging.take(1)), -1));
        assertThat(messaging.tryTake(1)).isNull();
        messaging.pass(1_000);

        messaging.done(new MessagingOperation.Reject(TOPIC, GROUP, handles(messaging.take(1)), -1));
        messaging.pass(100_000);

        assertThat(messaging.tryTake(1)).isNull();
        var dead = messaging.reader().messages(ConsumerGroup.deadLetters(GROUP), 0, 0, 10, 1_000);
        assertThat(dead).hasSize(1);

        messaging.done(new MessagingOperation.ReplayDeadLetters(TOPIC, GROUP, 0, 10));
        assertThat(messaging.drain()).containsExactly("a");
        assertThat(messaging.reader().messages(ConsumerGroup.deadLetters(GROUP), 0, 0, 10, 1_000))
                .isEmpty();
    }

    @Test
    void messagesWithOneOrderKeyFollowEachOther() {
        messaging.group(true, 16);
        messaging.publish(message("a1", "a"), message("a2", "a"), message("b1", "b"), message("a3", "a"));

        var first = messaging.take(10);
        assertThat(texts(first)).containsExactly("a1", "b1");
        assertThat(messaging.tryTake(10)).isNull();
        messaging.done(
                new MessagingOperation.Reject(TOPIC, GROUP, handles(first).subList(0, 1), 0));
        assertThat(messaging.drain()).containsExactly("a1", "a2", "a3");
    }

    @Test
    void aFilterLeavesMessagesOut() {
        for (int i = 0; i < 3; i++) {
            messaging.publish(Collections.nCopies(1_000, tagged("no", "no")).toArray(Message[]::new));
        }
        messaging.publish(tagged("yes", "yes"));
        long lease = messaging.lease();
        var taken = (MessagingResponse.Taken) messaging
                .done(MessagingFixture.take(5, "yes || other", lease, true))
                .getFirst();
        messaging.runDue();

        assertThat(texts(messaging.reader().delivery(TOPIC, GROUP, taken.waiting())))
                .containsExactly("yes");
        assertThat(messaging.refusal(MessagingFixture.take(5, "||", 0, false))).isEqualTo(MessagingRefusal.BAD_FILTER);
    }

    private MessagingResponse.Taken take(String filter, long lease) {
        return (MessagingResponse.Taken) messaging
                .done(MessagingFixture.take(5, filter, lease, lease != 0))
                .getFirst();
    }

    private void assertRefused(String filter) {
        var refused = messaging.refused(MessagingFixture.take(5, filter, 0, false));
        assertThat(refused.reason()).isEqualTo(MessagingRefusal.OTHER_FILTER);
        assertThat(refused.message()).contains("group mail reads orders with the filter \"A||B\", and");
    }

    @Test
    void aWiderFilterTakesEffectAtOnce() {
        long narrow = take("A", messaging.lease()).waiting();
        long wide = take("A||B", messaging.lease()).waiting();
        assertThat(messaging.reader().isWaiting(TOPIC, GROUP, narrow)).isFalse();
        assertRefused("A");
        assertRefused("B||C");
        assertRefused("sql:TAGS = 'A'");
        take(" B || A", 0);

        messaging.publish(tagged("b", "B"));

        assertThat(texts(messaging.reader().delivery(TOPIC, GROUP, wide))).containsExactly("b");
    }

    @Test
    void aFilterStaysUntilItsConsumersAreGoneForSomeTime() {
        long waiting = take("A||B", messaging.lease()).waiting();
        messaging.pass(600_000);
        assertRefused("A");
        messaging.publish(tagged("b", "B"));
        messaging.pass(29_000);
        assertRefused("A");
        var delivery = Objects.requireNonNull(messaging.reader().delivery(TOPIC, GROUP, waiting));
        messaging.acknowledge(handles(delivery));
        messaging.pass(29_000);
        assertRefused("A");

        messaging.pass(1_000);
        messaging.publish(tagged("b", "B"), tagged("a", "A"));

        assertThat(texts(take("A", 0).delivery())).containsExactly("a");
    }

    @Test
    void aFilterStaysWhileItsConsumerConnectsToAnotherMember() {
        long lease = messaging.lease();
        take("A||B", lease);
        messaging.pass(600_000);
        messaging.apply(new Command.RevokeLease(lease));
        assertRefused("A");
    }

    @Test
    void messagesThatTheRetentionHasDeletedDoNotCountAsWaiting() {
        assertThat(messaging.tryTake(1)).isNull();
        messaging.publish("a", "b");
        messaging.pass(Topic.RETENTION_MILLIS_DEFAULT + 1);
        messaging.publish("c");

        assertThat(Objects.requireNonNull(messaging.reader().state(TOPIC, GROUP))
                        .waiting())
                .isEqualTo(1);
    }

    /// A short page is the last one.
    @Test
    void aTopicThatIsBeingDeletedDoesNotShortenAPage() {
        for (String name : List.of("a", "b", "c")) {
            messaging.done(new MessagingOperation.SaveTopic(Topic.of(name, TopicType.ANY), true));
        }
        messaging.done(new MessagingOperation.DeleteTopic("b"));

        assertThat(messaging.reader().topics("", 2, _ -> true).rows())
                .extracting(Row::key)
                .containsExactly("a", "c");
    }

    @Test
    void aPageTokenNamesNothingThatTheCallerMayNotRead() {
        for (String name : List.of("a", "b-secret", "c")) {
            messaging.done(
                    new MessagingOperation.SaveTopic(Topic.of(name, TopicType.ANY), true),
                    new MessagingOperation.SaveGroup(ConsumerGroup.of(name, false), true));
        }
        Predicate<String> mayRead = name -> name.length() == 1;
        var reader = messaging.reader();

        String topics = reader.topics("", 1, mayRead).token();
        String groups = reader.groups("", 1, mayRead).token();

        assertThat(TOPICS.keyOf(Bytes.wrap(Base64.getUrlDecoder().decode(topics))))
                .isEqualTo("a");
        assertThat(GROUPS.keyOf(Bytes.wrap(Base64.getUrlDecoder().decode(groups))))
                .isEqualTo("a");
        assertThat(reader.topics(topics, 1, mayRead).rows())
                .extracting(Row::key)
                .containsExactly("c");
        assertThat(reader.groups(groups, 1, mayRead).rows())
                .extracting(Row::key)
                .containsExactly("c");
        assertThat(reader.topics(topics, 1, mayRead).token()).isEmpty();
    }

    @Test
    void aGroupContinuesAtATime() {
        messaging.publish("a");
        messaging.nowMillis += 1_000;
        messaging.publish("b", "c");
        assertThat(messaging.drain()).containsExactly("a", "b", "c");

        messaging.done(new MessagingOperation.SeekTime(TOPIC, GROUP, messaging.nowMillis));
        assertThat(messaging.drain()).containsExactly("b", "c");
        messaging.done(new MessagingOperation.SeekTime(TOPIC, GROUP, 0));
        assertThat(messaging.drain()).containsExactly("a", "b", "c");
        messaging.publish("d");
        messaging.done(new MessagingOperation.SeekTime(TOPIC, GROUP, Long.MAX_VALUE));
        assertThat(messaging.drain()).isEmpty();
    }

    @Test
    void aMessageIsKeptForLonger() {
        messaging.publish("a");
        var delivery = messaging.take(1);
        var handle = handles(delivery).getFirst();
        messaging.nowMillis += 20_000;
        var extended = (MessagingResponse.Extended) messaging
                .done(new MessagingOperation.Extend(TOPIC, GROUP, handle, 30_000))
                .getFirst();
        messaging.pass(20_000);

        assertThat(messaging.tryTake(1)).isNull();
        assertThat(messaging.refusal(new MessagingOperation.Extend(TOPIC, GROUP, handle, 30_000)))
                .isEqualTo(MessagingRefusal.HANDLE_EXPIRED);
        assertThat(messaging.acknowledge(List.of(extended.handle()))).containsExactly(true);
    }

    @Test
    void aMessageThatIsGivenBackKeepsItsAttempts() {
        var once = MessagingFixture.of(TopicType.ANY);
        once.group(false, 1);
        once.publish("a");

        once.done(new MessagingOperation.GiveBack(TOPIC, GROUP, handles(once.take(1))));

        assertThat(once.take(1).messages().getFirst().attempt()).isEqualTo(1);
    }

    @Test
    void anOrderedTopicKeepsItsOrderInAnyGroup() {
        var ordered = MessagingFixture.of(TopicType.ORDERED);
        ordered.group(false, 1);
        ordered.publish(message("a", "key"), message("b", "key"));

        assertThat(texts(ordered.take(2))).containsExactly("a");
    }
}
