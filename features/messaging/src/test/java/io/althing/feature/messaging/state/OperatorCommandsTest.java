package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static io.althing.feature.messaging.state.MessagingFixture.handles;
import static io.althing.feature.messaging.state.MessagingFixture.message;
import static io.althing.feature.messaging.state.MessagingFixture.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.MessagingOperation.AcknowledgeAll;
import io.althing.feature.messaging.state.MessagingOperation.DeleteGroup;
import io.althing.feature.messaging.state.MessagingOperation.SeekOffset;
import io.althing.feature.messaging.state.MessagingOperation.SeekTime;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Whatever an operator does or repeats, a group has a message only once at a time, and only a seek
/// processes it again.
class OperatorCommandsTest {
    private final MessagingFixture fixture = MessagingFixture.of(TopicType.ANY);

    private void giveUp(Delivery delivery) {
        fixture.done(new MessagingOperation.GiveUp(TOPIC, GROUP, handles(delivery), List.of()));
    }

    private void addDeadLetter(String text) {
        fixture.publish(text);
        giveUp(fixture.take(1));
    }

    private int replay() {
        var results = fixture.done(new MessagingOperation.ReplayDeadLetters(TOPIC, GROUP, 0, 100));
        return ((MessagingResponse.Replayed) results.getFirst()).count();
    }

    private static AcknowledgeAll commit(Delivery delivery) {
        return new AcknowledgeAll(TOPIC, GROUP, handles(delivery));
    }

    private static Take nativeTake(long joinedRevision) {
        return MessagingFixture.take(1, "", 0, false).asNative(joinedRevision);
    }

    @Test
    void aReplaySkipsADeadLetterWhoseHandlerRuns() {
        fixture.raiseFeatureLevel();
        addDeadLetter("a");
        assertThat(replay()).isOne();
        var running = fixture.take(1);

        assertThat(replay()).isZero();
        fixture.done(new MessagingOperation.ReplaySelected(TOPIC, GROUP, List.of(0L)));

        assertThat(fixture.tryTake(1)).isNull();
        giveUp(running);
        assertThat(replay()).isOne();
        assertThat(fixture.drain()).containsExactly("a");
    }

    @Test
    void twoReplaysFromBeforeTheUpgradeCommitOneStep() {
        fixture.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        addDeadLetter("a");
        replay();
        var first = fixture.take(1);
        replay();
        var second = fixture.take(1);
        fixture.raiseFeatureLevel();

        fixture.done(commit(first));

        assertThat(fixture.refusal(commit(second))).isEqualTo(MessagingRefusal.HANDLE_EXPIRED);
    }

    @Test
    void aReplayDoesNotMistakeANewDeadLetterForThatOfADeletedTopic() {
        fixture.raiseFeatureLevel();
        addDeadLetter("old");
        replay();
        var running = fixture.take(1);
        fixture.done(new MessagingOperation.DeleteTopic(ConsumerGroup.deadLetters(GROUP)));
        fixture.runDue();
        addDeadLetter("new");

        fixture.done(commit(running));

        assertThat(replay()).isOne();
        assertThat(fixture.drain()).containsExactly("new");
    }

    @Test
    void aMessageThatFailsWhileDeadLettersAreBeingDeletedIsNotLost() {
        fixture.raiseFeatureLevel();
        addDeadLetter("old");
        fixture.done(new MessagingOperation.DeleteTopic(ConsumerGroup.deadLetters(GROUP)));

        addDeadLetter("new");
        fixture.pass(1_000);

        assertThat(fixture.drain()).containsExactly("new");
    }

    @Test
    void aMessageThatIsReadAgainReplacesItsDeadLetter() {
        fixture.raiseFeatureLevel();
        addDeadLetter("a");
        fixture.done(new SeekTime(TOPIC, GROUP, 0));

        assertThat(replay()).isZero();
        assertThat(fixture.drain()).containsExactly("a");
        assertThat(fixture.reader().deadLetters(GROUP)).isZero();
    }

    @Test
    void aSeekEndsTheReplayOfAMessageThatTheGroupWillReadAgain() {
        fixture.raiseFeatureLevel();
        addDeadLetter("a");
        replay();
        var running = fixture.take(1);

        fixture.done(new SeekOffset(TOPIC, GROUP, 0, 0));

        assertThat(fixture.refusal(commit(running))).isEqualTo(MessagingRefusal.HANDLE_EXPIRED);
        assertThat(fixture.drain()).containsExactly("a");
    }

    @Test
    void aSeekToAnOffsetForgetsWhatTheGroupWillReadAgain() {
        fixture.raiseFeatureLevel();
        fixture.group(true, 3);
        fixture.publish(
                message("kept", "k"), message("running", "r"), message("rejected", ""), message("blocked", "r"));
        var kept = fixture.take(1);
        var running = fixture.take(1);
        fixture.done(new MessagingOperation.Reject(TOPIC, GROUP, handles(fixture.take(2)), 500));

        fixture.done(new SeekOffset(TOPIC, GROUP, 0, 1));
        fixture.pass(500);

        assertThat(fixture.refusal(commit(running))).isEqualTo(MessagingRefusal.HANDLE_EXPIRED);
        fixture.done(commit(kept));
        assertThat(fixture.drain()).containsExactly("running", "rejected", "blocked");
    }

    @Test
    void noConsumerCreatesAGroupThatWasDeletedWhileInUse() {
        fixture.raiseFeatureLevel();
        fixture.publish("a");
        fixture.drain();
        fixture.done(new DeleteGroup(GROUP));

        fixture.pass(Topic.of(TOPIC, TopicType.ANY).retentionMillis() - 1);
        fixture.done(new MessagingOperation.RemoveIdleGroups(1));
        assertThat(fixture.refusal(nativeTake(0))).isEqualTo(MessagingRefusal.GROUP_DELETED);

        fixture.pass(1);
        var taken = (MessagingResponse.Taken) fixture.done(nativeTake(0)).getFirst();
        assertThat(texts(taken.delivery())).isEmpty();
    }

    @Test
    void aNewConsumerCreatesAGroupThatWasDeletedAfterItsUse() {
        fixture.raiseFeatureLevel();
        fixture.done(nativeTake(0));
        long joined = fixture.reader().groupRevision(GROUP);
        fixture.pass(60_000);
        fixture.done(new DeleteGroup(GROUP));

        assertThat(fixture.refusal(nativeTake(joined))).isEqualTo(MessagingRefusal.GROUP_DELETED);
        fixture.done(nativeTake(0));
    }

    @Test
    void aConsumerDoesNotJoinTheSuccessorOfItsGroup() {
        fixture.raiseFeatureLevel();
        fixture.done(nativeTake(0));
        long joined = fixture.reader().groupRevision(GROUP);
        fixture.done(new MessagingOperation.SaveGroup(ConsumerGroup.of(GROUP, true), false));
        fixture.done(nativeTake(joined));

        fixture.done(new DeleteGroup(GROUP));
        fixture.group(false, 3);

        assertThat(fixture.refusal(nativeTake(joined))).isEqualTo(MessagingRefusal.GROUP_DELETED);
        fixture.done(nativeTake(0));
    }
}
