package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static io.althing.feature.messaging.state.MessagingFixture.handles;
import static io.althing.feature.messaging.state.MessagingFixture.message;
import static io.althing.feature.messaging.state.MessagingFixture.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.MessagingOperation.StopWaiting;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingResponse.Taken;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.command.Command;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Requests that go on waiting after a delivery.
final class SeveralDeliveriesTest {
    private static final long ID = 1L << 40;

    private final MessagingFixture messaging = MessagingFixture.of(TopicType.ANY);
    private final long lease = messaging.lease();

    private Take request(int messages, int moreDeliveries) {
        return MessagingFixture.take(messages, "", lease, true).withIds(ID, moreDeliveries);
    }

    private Taken send(Take take) {
        return (Taken) messaging.done(take).getFirst();
    }

    /// Returns the texts of each delivery that the request has got and that is not settled.
    private List<List<String>> delivered(Take take) {
        var reader = messaging.reader();
        return reader.deliveryIds(take.stop(0)).stream()
                .map(id -> texts(reader.delivery(TOPIC, GROUP, id)))
                .toList();
    }

    private boolean isWaiting() {
        return messaging.reader().isWaiting(TOPIC, GROUP, ID);
    }

    @Test
    void theRequestEndsWithItsLastDelivery() {
        var take = request(10, 2);
        send(take);

        messaging.publish("a", "b", "c", "d");

        assertThat(delivered(take)).containsExactly(List.of("a"), List.of("b"), List.of("c"));
        assertThat(messaging.drain()).containsExactly("d");
    }

    @Test
    void theDeliveriesShareTheLimitOfMessages() {
        var take = request(3, 9);
        send(take);

        messaging.publish(message("a", ""), message("b", ""));
        messaging.publish(message("c", ""), message("d", ""));

        assertThat(delivered(take)).containsExactly(List.of("a", "b"), List.of("c"));
        assertThat(isWaiting()).isFalse();
    }

    @Test
    void theDeliveriesShareTheLimitOfBytes() {
        int bytes = 2 * message("a", "").sizeBytes();
        var take = new Take(TOPIC, GROUP, "", 10, bytes, 1_000, true, lease, true).withIds(ID, 9);
        send(take);

        messaging.publish("a", "b", "c");

        assertThat(delivered(take)).containsExactly(List.of("a"), List.of("b"));
    }

    @Test
    void consumersThatWaitTogetherTakeTurns() {
        var first = request(10, 9);
        var second = first.withId(ID + 32);
        send(first);
        send(second);

        messaging.publish("a", "b");

        assertThat(delivered(first)).containsExactly(List.of("a"));
        assertThat(delivered(second)).containsExactly(List.of("b"));
    }

    @Test
    void aRequestWaitsAfterASmallBacklogButNotAfterALargeOne() {
        messaging.publish("a", "b", "c", "d", "e");
        assertThat(send(request(10, 9).withId(ID - 32)).waiting()).isZero();

        messaging.publish("f");
        var taken = send(request(10, 9));
        messaging.publish("g");

        assertThat(texts(taken.delivery())).containsExactly("f");
        assertThat(taken.waiting()).isEqualTo(ID);
        assertThat(delivered(request(10, 9))).containsExactly(List.of("f"), List.of("g"));
    }

    @Test
    void aCancelledRequestGivesBackOnlyWhatItsConsumerHasNotReceived() {
        var take = request(10, 9);
        send(take);
        messaging.publish("a", "b", "c");

        messaging.done(take.stop(1));

        var again = messaging.take(10);
        assertThat(texts(again)).containsExactly("b", "c");
        assertThat(again.messages()).allMatch(each -> each.attempt() == 1);
        assertThat(delivered(take)).containsExactly(List.of("a"));
    }

    @Test
    void aRepeatedRequestKeepsItsDeliveries() {
        var take = request(10, 9);
        send(take);
        messaging.publish("a", "b");
        messaging.acknowledge(handles(Objects.requireNonNull(messaging.reader().delivery(TOPIC, GROUP, ID))));

        send(take);
        messaging.publish("c", "d");

        assertThat(delivered(take)).containsExactly(List.of("b"), List.of("c"), List.of("d"));
    }

    @Test
    void theRequestOfAConsumerThatIsGoneCostsAMessageOnlyOneAttempt() {
        send(request(10, 9));
        messaging.publish("a");

        messaging.pass(MessagingFixture.EXPIRES_MILLIS);
        messaging.pass(MessagingFixture.EXPIRES_MILLIS);

        assertThat(isWaiting()).isFalse();
        assertThat(messaging.take(1).messages().getFirst().attempt()).isEqualTo(2);
    }

    @Test
    void requestsWithOverlappingIdsLoseNoMessage() {
        send(request(10, 9));
        messaging.publish("a");
        send(request(10, 0).withId(ID + 1));
        messaging.publish("b", "c");

        messaging.pass(MessagingFixture.EXPIRES_MILLIS);

        assertThat(messaging.drain()).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void allDeliveriesEndWithTheLease() {
        send(request(10, 9));
        messaging.publish("a", "b");

        messaging.apply(new Command.RevokeLease(lease));
        messaging.runDue();

        assertThat(messaging.drain()).containsExactly("a", "b");
    }

    @Test
    void idsThatCannotBeCountedAreRefused() {
        MessagingFixture.assertInvalid(request(1, Take.MORE_DELIVERIES_MAX + 1));
        MessagingFixture.assertInvalid(request(1, 1).withId(0));
        MessagingFixture.assertInvalid(request(1, 1).withId(Long.MAX_VALUE));
        MessagingFixture.assertInvalid(new StopWaiting(TOPIC, GROUP, ID, 1, 3));
        MessagingFixture.assertInvalid(new StopWaiting(TOPIC, GROUP, Long.MAX_VALUE, 1, 0));
    }
}
