package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.EXPIRES_MILLIS;
import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static io.althing.feature.messaging.state.MessagingFixture.handles;
import static io.althing.feature.messaging.state.MessagingFixture.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.MessagingResponse.Taken;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.command.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Only the failure of its own handler costs a message an attempt.
class IsolationTest {
    private final MessagingFixture fixture = MessagingFixture.of(TopicType.ANY);

    @BeforeEach
    void createGroup() {
        fixture.raiseFeatureLevel();
        fixture.group(false, 3);
    }

    private Taken request(int count, long lease, boolean isWaiting) {
        var take = MessagingFixture.take(count, "", lease, isWaiting).asNative(0);
        return (Taken) fixture.done(take).getFirst();
    }

    private @Nullable Delivery tryTake(int count, long lease) {
        return request(count, lease, false).delivery();
    }

    private Delivery take(int count, long lease) {
        return Objects.requireNonNull(tryTake(count, lease));
    }

    private void crash(long lease) {
        fixture.apply(new Command.RevokeLease(lease));
        fixture.runDue();
    }

    private void crashWith(int count) {
        long lease = fixture.lease();
        take(count, lease);
        crash(lease);
    }

    private static List<Integer> attempts(Delivery delivery) {
        return delivery.messages().stream().map(Delivery.Received::attempt).toList();
    }

    @Test
    void aMessageThatCrashesItsConsumersTakesNoOtherMessageWithIt() {
        fixture.publish("a", "poison", "b", "c");
        var processed = new ArrayList<String>();
        var crashes = new ArrayList<String>();

        long lease = fixture.lease();
        for (var delivery = tryTake(4, lease); delivery != null; delivery = tryTake(4, lease)) {
            if (texts(delivery).contains("poison")) {
                crashes.add(texts(delivery) + " " + attempts(delivery));
                crash(lease);
                lease = fixture.lease();
            } else {
                assertThat(attempts(delivery)).containsExactly(1);
                processed.addAll(texts(delivery));
                fixture.acknowledge(handles(delivery));
            }
        }

        assertThat(crashes)
                .containsExactly("[a, poison, b, c] [1, 1, 1, 1]", "[poison] [1]", "[poison] [2]", "[poison] [3]");
        assertThat(processed).containsExactly("a", "b", "c");
        assertThat(fixture.reader().deadLetters(GROUP)).isOne();
    }

    @Test
    void aCrashCountsAtOnceForAMessageThatCameAlone() {
        fixture.publish("a");
        crashWith(5);

        assertThat(attempts(take(5, fixture.lease()))).containsExactly(2);
    }

    @Test
    void aCrashDoesNotCountForAMessageThatOthersHaveFollowed() {
        fixture.publish("a", "b");
        long lease = fixture.lease();
        take(1, lease);
        take(1, lease);
        crash(lease);

        assertThat(attempts(take(5, fixture.lease()))).containsExactly(1);
        assertThat(attempts(take(5, fixture.lease()))).containsExactly(1);
    }

    @Test
    void aConsumerGetsNothingElseWhileItHoldsAMessageOfACrashedConsumer() {
        fixture.publish("a");
        crashWith(1);
        long lease = fixture.lease();
        var isolated = take(5, lease);
        long blocked = request(5, lease, true).waiting();
        long idle = request(1, fixture.lease(), true).waiting();

        fixture.publish("b", "c");

        assertThat(texts(fixture.reader().delivery(TOPIC, GROUP, idle))).containsExactly("b");
        assertThat(fixture.reader().delivery(TOPIC, GROUP, blocked)).isNull();
        fixture.acknowledge(handles(isolated));
        assertThat(texts(fixture.reader().delivery(TOPIC, GROUP, blocked))).containsExactly("c");
    }

    @Test
    void steadyTrafficDoesNotKeepAnIsolatedMessageWaiting() {
        fixture.publish("a", "b", "c");
        long busy = fixture.lease();
        var held = take(1, busy);
        crashWith(1);

        assertThat(tryTake(5, busy)).isNull();
        fixture.acknowledge(handles(held));
        assertThat(texts(take(5, busy))).containsExactly("b");
    }

    @Test
    void anExpiryCountsOnlyOnceTheMessageWasDeliveredAlone() {
        fixture.publish("a", "b");
        take(2, 0);
        fixture.pass(EXPIRES_MILLIS);

        assertThat(attempts(take(2, 0))).containsExactly(1);
        fixture.pass(EXPIRES_MILLIS);
        assertThat(attempts(take(2, 0))).containsExactly(2);
    }

    @Test
    void handlersThatHangDoNotStopTheirConsumer() {
        fixture.publish("hangs", "hangs too");
        long lease = fixture.lease();
        take(2, lease);
        fixture.pass(EXPIRES_MILLIS);
        fixture.publish("next");

        assertThat(texts(take(5, lease))).containsExactly("hangs");
        assertThat(texts(take(5, lease))).containsExactly("next");
    }

    @Test
    void theFailureOfAMemberNeitherCountsNorIsolates() {
        fixture.publish("a");
        long lease = fixture.lease();
        take(1, lease);
        fixture.apply(new Command.ExpireLeases(1, List.of(lease)));
        fixture.runDue();
        fixture.publish("b");

        assertThat(attempts(take(5, fixture.lease()))).containsExactly(1, 1);
    }

    @Test
    void aMessageThatIsGivenBackStaysIsolated() {
        fixture.publish("a", "b");
        crashWith(2);
        long lease = fixture.lease();
        fixture.done(new MessagingOperation.GiveBack(TOPIC, GROUP, handles(take(5, lease))));

        assertThat(texts(take(5, lease))).containsExactly("a");
        assertThat(tryTake(5, lease)).isNull();
    }

    @Test
    void aMessageCanBeGivenBackWithADelay() {
        fixture.publish("a");
        fixture.done(new MessagingOperation.GiveBack(TOPIC, GROUP, handles(take(1, 0)), 500));

        assertThat(tryTake(1, 0)).isNull();
        fixture.pass(500);
        assertThat(attempts(take(1, 0))).containsExactly(1);
    }

    @Test
    void clientsOfRocketMqCountEachDelivery() {
        fixture.publish("a", "b");
        fixture.take(2);
        fixture.pass(EXPIRES_MILLIS);

        assertThat(attempts(fixture.take(2))).containsExactly(2, 2);
    }
}
