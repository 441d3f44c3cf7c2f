package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.encoding.ValueCodec;
import io.althing.store.data.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class MessagingBudgetTest {
    private static final Bytes LARGE = Bytes.wrap(new byte[Message.BODY_BYTES_MAX]);

    private final MessagingFixture fixture = MessagingFixture.of(TopicType.ANY);

    private static Message message(List<String> keys, Map<String, String> properties, Bytes body) {
        return new Message("", "", "", keys, new TreeMap<>(properties), body, Long.MAX_VALUE);
    }

    private @Nullable Delivery take(String filter) {
        return ((MessagingResponse.Taken) fixture.done(MessagingFixture.take(10, filter, 0, false))
                        .getFirst())
                .delivery();
    }

    /// To find the lower case of this property took seconds for each of the 800 comparisons.
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLongPropertyCostsAFilterNoMoreThanAShortOne() {
        fixture.publish(
                message(List.of(), Map.of("p", "Σ".repeat(16_000)), Bytes.utf8("long")),
                message(List.of(), Map.of("p", "tRuE"), Bytes.utf8("true")));
        String filter = "sql:p IN (" + String.join(",", Collections.nCopies(800, "TRUE")) + ")";
        assertThat(MessagingFixture.texts(take(filter))).containsExactly("true");
    }

    @Test
    void aFilterThatLeavesOutLargeMessagesGoesOnInLaterEntries() {
        fixture.checkEvery = Integer.MAX_VALUE;
        IntStream.range(0, 70).forEach(_ -> fixture.publish(message(List.of(), Map.of(), LARGE)));
        fixture.publish(MessagingFixture.tagged("wanted", "paid"));

        var taken = (MessagingResponse.Taken) fixture.done(MessagingFixture.take(1, "paid", fixture.lease(), true))
                .getFirst();
        assertThat(taken.delivery()).isNull();
        fixture.runDue();
        assertThat(MessagingFixture.texts(fixture.reader().delivery(TOPIC, GROUP, taken.waiting())))
                .containsExactly("wanted");
    }

    @Test
    void aMessageReachesManyGroupsInSeveralEntries() {
        long lease = fixture.lease();
        var groups = IntStream.range(0, 80).mapToObj(group -> "g" + group).toList();
        groups.forEach(group -> fixture.done(new Take(TOPIC, group, "", 1, 1, 60_000, true, lease, true).withId(7)));

        fixture.publish(message(List.of(), Map.of(), LARGE));
        assertThat(groups).anyMatch(group -> fixture.reader().isWaiting(TOPIC, group, 7));
        fixture.runDue();
        assertThat(groups).allMatch(group -> fixture.reader().deliveredAt(TOPIC, group, 7) != 0);
    }

    @Test
    void allMessagesOfALargeBatchCanComeAgainAtOnce() {
        fixture.done(new Publish(
                TOPIC, Collections.nCopies(1_000, message(List.of(), Map.of(), Bytes.wrap(new byte[900]))), "", 0, 0));
        var handles = MessagingFixture.handles(fixture.take(1_000));
        fixture.done(new MessagingOperation.GiveBack(TOPIC, GROUP, handles));
        assertThat(fixture.take(1_000).messages()).hasSize(1_000);
    }

    @Test
    void emptyKeysCountAgainstAQuota() {
        fixture.done(new MessagingOperation.SaveTopic(
                new Topic(TOPIC, TopicType.ANY, 1, 60_000, 1 << 20, 0, 10_000), false));
        MessagingFixture.assertInvalid(new Publish(
                TOPIC, List.of(message(Collections.nCopies(700_000, ""), Map.of(), Bytes.EMPTY)), "", 0, 0));

        var message = message(Collections.nCopies(Message.KEYS_MAX, ""), Map.of(), Bytes.EMPTY);
        IntStream.range(0, 9).forEach(_ -> fixture.publish(message));
        assertThat(fixture.refusal(new Publish(TOPIC, List.of(message), "", 0, 0)))
                .isEqualTo(MessagingRefusal.TOPIC_FULL);
    }

    @Test
    void aMessageCountsWithAtLeastItsStoredBytes() {
        String text = "語".repeat(Message.TEXT_LENGTH_MAX);
        var message = new Message(
                text,
                text,
                text,
                Collections.nCopies(200, "語"),
                new TreeMap<>(Map.of(text, text)),
                LARGE,
                Long.MIN_VALUE);
        assertThat(message.sizeBytes()).isGreaterThan(ValueCodec.sizeOf(message));
    }
}
