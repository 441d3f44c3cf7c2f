package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static io.althing.feature.messaging.state.MessagingFixture.handles;
import static io.althing.feature.messaging.state.MessagingFixture.message;
import static io.althing.feature.messaging.state.MessagingFixture.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.GroupState;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// No request that a client can send stops a member, keeps it busy for long, or stays for ever.
final class LimitsTest {
    private static final long YEAR_MILLIS = Publish.DELAY_MILLIS_MAX;

    private final MessagingFixture messaging = MessagingFixture.of(TopicType.ANY);

    @Test
    void aTopicWithAQuotaRefusesSendersAndNothingElse() {
        messaging.done(new MessagingOperation.SaveTopic(
                new Topic("small", TopicType.ANY, 2, 10_000, 1 << 20, 3, 2_000), false));
        var two = List.of(message("a", "x"), message("b", "y"));
        messaging.done(new Publish("small", two, "p", 1, 0));
        messaging.done(new Publish("small", List.of(message("later", "")), "p", 2, messaging.nowMillis + 50));

        var refused = messaging.refused(new Publish("small", two, "p", 3, 0));
        assertThat(refused.reason()).isEqualTo(MessagingRefusal.TOPIC_FULL);
        assertThat(refused.message()).contains(": small keeps 2 messages of 3, and the request has 2;");
        messaging.done(new Publish("small", two, "p", 1, 0));
        messaging.done(new Publish("small", List.of(message("c", "")), "p", 3, 0));
        messaging.publish("another topic");

        messaging.pass(60);
        assertThat(messaging.reader().scheduled()).as("accepted before").isZero();
        assertThat(messaging
                        .refused(new Publish("small", List.of(message("d", "")), "p", 4, 0))
                        .message())
                .contains(": small keeps 4 messages of 3");
        messaging.pass(10_100);
        messaging.done(new Publish("small", two, "p", 4, 0));
        assertThat(messaging
                        .refused(new Publish("small", List.of(message("x".repeat(2_000), "")), "p", 5, 0))
                        .message())
                .contains(" bytes of 2000, and the request has 2064");
    }

    /// The state machine would throw later, which stops all members.
    @Test
    void aRequestThatNamesAnImpossibleGroupIsNotSent() {
        for (String name : List.of("", "no group", "a\0b", "x".repeat(195))) {
            MessagingFixture.assertInvalid(new Take(TOPIC, name, "", 1, 1, 1, false, 0, false));
        }
    }

    @Test
    void aRequestHasBoundedWork() {
        var handle = new Handle(1, new Position(0, 0), 0);
        MessagingFixture.assertInvalid(
                new MessagingOperation.Acknowledge(TOPIC, GROUP, Collections.nCopies(100_000, handle)));
        MessagingFixture.assertInvalid(new MessagingOperation.ReplayDeadLetters(TOPIC, GROUP, 0, 100_000));
        var takes = Collections.nCopies(100, new Take(TOPIC, GROUP, "", 1_000, 1, 1, false, 0, false));
        MessagingFixture.assertInvalid(takes.toArray(Take[]::new));
    }

    @Test
    void aProducerWithAnImpossibleNameIsNotKeptForEver() {
        MessagingFixture.assertInvalid(new Publish(TOPIC, List.of(message("a", "")), "a\0b", 1, 0));
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MAX_VALUE, Long.MAX_VALUE / 2, 1L << 40})
    void hugeTimesEndAndKeepNoMemberBusy(long huge) {
        messaging.done(new MessagingOperation.SaveGroup(new ConsumerGroup(GROUP, false, 90, huge, huge), true));
        messaging.done(new MessagingOperation.SaveTopic(new Topic("long", TopicType.ANY, 1, huge, huge), true));
        messaging.done(new Publish("long", List.of(message("a", "")), "", 0, 0));
        messaging.done(new MessagingOperation.Prepare("t1", TOPIC, message("a", ""), huge));
        messaging.publish("a", "b", "c", "d");
        messaging.done(new Take(TOPIC, GROUP, "", 1, 1, huge, false, 0, false));
        var others = messaging.take(3);
        messaging.done(
                new MessagingOperation.Extend(TOPIC, GROUP, handles(others).get(0), huge),
                new MessagingOperation.Reject(TOPIC, GROUP, handles(others).subList(1, 2), huge),
                new MessagingOperation.Reject(TOPIC, GROUP, handles(others).subList(2, 3), -1));

        assertThat(messaging.reader().nextDueMillis()).isGreaterThan(messaging.nowMillis);
        assertThat(messaging.reader().nextCheckMillis()).isGreaterThan(messaging.nowMillis);
        messaging.pass(YEAR_MILLIS);
        assertThat(messaging.reader().nextDueMillis()).isGreaterThan(messaging.nowMillis);
        var state = Objects.requireNonNull(messaging.reader().state(TOPIC, GROUP));
        assertThat(state.delivered()).isZero();
        assertThat(state.retries()).isEqualTo(4);
    }

    @Test
    void aMessageForLaterThanAYearIsNotSent() {
        var later = new Publish(TOPIC, List.of(message("a", "")), "", 0, messaging.nowMillis + YEAR_MILLIS + 1);
        assertThatThrownBy(() -> MessagingRequest.of(later).checkDelays(messaging.nowMillis))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aDeliveryHasABoundedSize() {
        var properties = new TreeMap<String, String>();
        properties.put("key", "x".repeat(16_000));
        var message = new Message("", "", "", List.of(), properties, Bytes.utf8("x".repeat(10_000)), 0);
        messaging.publish(Collections.nCopies(400, message).toArray(Message[]::new));

        var taken = (MessagingResponse.Taken) messaging
                .done(new Take(TOPIC, GROUP, "", 1_000, Integer.MAX_VALUE, 1, false, 0, false))
                .getFirst();

        assertThat(texts(taken.delivery())).hasSizeBetween(100, 200);
    }

    @Test
    void whatIsDueAtOnceIsDoneInSteps() {
        messaging.checkEvery = 100;
        for (int i = 0; i < 5; i++) {
            messaging.publish(Collections.nCopies(1_000, message("a", "")).toArray(Message[]::new));
            messaging.take(1_000);
        }
        messaging.nowMillis += MessagingFixture.EXPIRES_MILLIS;

        messaging.done(new MessagingOperation.RunDue());

        assertThat(state().delivered()).isPositive();
        messaging.runDue();
        assertThat(state().delivered()).isZero();
    }

    /// A consumer can have rejected millions of messages, with a delay, when an operator seeks.
    @Test
    void whatAGroupForgetsIsDeletedInSteps() {
        messaging.checkEvery = 100;
        messaging.publish(Collections.nCopies(1_000, message("a", "")).toArray(Message[]::new));
        for (int i = 0; i < 3; i++) {
            messaging.done(new MessagingOperation.Reject(TOPIC, GROUP, handles(messaging.take(1_000)), 60_000));
            messaging.publish(Collections.nCopies(1_000, message("a", "")).toArray(Message[]::new));
        }
        int before = keys();

        messaging.done(new MessagingOperation.SeekTime(TOPIC, GROUP, Long.MAX_VALUE));

        assertThat(state().retries()).isZero();
        assertThat(before - keys()).isLessThan(1_000);
        messaging.runDue();
        assertThat(before - keys()).isGreaterThan(2_990);
        assertThat(messaging.drain()).isEmpty();
    }

    private int keys() {
        return messaging.store.keys(MessagingModule.NUMBER).count(KeyRange.prefix(Bytes.EMPTY));
    }

    private GroupState state() {
        return Objects.requireNonNull(messaging.reader().state(TOPIC, GROUP));
    }

    @Test
    void aConsumerNeedsALeaseThatExists() {
        assertThat(messaging.refusal(MessagingFixture.take(1, "", 5, true))).isEqualTo(MessagingRefusal.NO_SUCH_LEASE);
        long lease = messaging.lease();
        messaging.apply(new Command.RevokeLease(lease));
        assertThat(messaging.refusal(MessagingFixture.take(1, "", lease, true)))
                .isEqualTo(MessagingRefusal.NO_SUCH_LEASE);
    }

    @Test
    void aQuotaLosesNothingOfAQueueWithMoreThanItsShare() {
        messaging.done(
                new MessagingOperation.SaveTopic(new Topic("hot", TopicType.ANY, 4, 10_000, 4_000, 0, 4_000), true));
        var publish = new Publish("hot", List.of(message("x".repeat(900), "key")), "", 0, 0);
        for (int i = 0; i < 4; i++) {
            messaging.done(publish);
        }

        assertThat(messaging.refusal(publish)).isEqualTo(MessagingRefusal.TOPIC_FULL);
    }

    @Test
    void aLowerSizeFreesSpaceWithoutNewMessages() {
        messaging.checkEvery = 200;
        for (int i = 0; i < 600; i++) {
            messaging.publish("m" + i);
        }
        var smaller = new MessagingOperation.SaveTopic(
                new Topic(TOPIC, TopicType.ANY, 1, Topic.RETENTION_MILLIS_DEFAULT, 1), false);

        assertThat(messaging.module.command(MessagingRequest.of(smaller)).takesSpace())
                .isFalse();
        messaging.done(smaller);
        messaging.runDue();

        assertThat(messaging.drain()).containsExactly("m599");
    }
}
