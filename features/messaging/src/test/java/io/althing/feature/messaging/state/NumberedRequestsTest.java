package io.althing.feature.messaging.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.messaging.service.nativeapi.CommitCall;
import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.RequestIdentity;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.state.Refusal;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.GrowthLimit;
import io.althing.store.command.ModuleResponse;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class NumberedRequestsTest {
    private static final long HOUR = NumberedRequests.KEPT_MILLIS;

    private final MessagingFixture messaging = MessagingFixture.of(TopicType.ANY);

    private static Publish publish(long sequence) {
        return new Publish(
                MessagingFixture.TOPIC, List.of(MessagingFixture.message("m" + sequence, "")), "p", sequence, 0);
    }

    private ModuleResponse send(long sequence, long answeredBelow) {
        var identity = new RequestIdentity(1, List.of(new RequestIdentity.Sequence("p", sequence, answeredBelow)));
        var request = new MessagingRequest(List.of(publish(sequence)), identity);
        return ((CommandResult.ModuleResult) messaging.apply(messaging.module.command(request))).response();
    }

    private int receipts() {
        return MessagingTables.RECEIPTS.all().count(messaging.store.keys(MessagingModule.NUMBER));
    }

    @Test
    void noNumberOfLaterRequestsChangesAResult() {
        messaging.raiseFeatureLevel();
        messaging.checkEvery = 1_000;
        var first = (MessagingResponse) send(1, 0);
        LongStream.range(2, 1_500).forEach(sequence -> send(sequence, 0));
        messaging.pass(HOUR - 1_000);

        var repeated = (MessagingResponse) send(1, 0);
        assertThat(repeated.isRefusal()).isTrue();
        assertThat(repeated.revision()).isEqualTo(first.revision());
        assertThat(send(0, 0).isRefusal()).as("a late request that is new").isFalse();

        messaging.pass(HOUR);
        messaging.pass(HOUR);
        assertThat(receipts()).isZero();
        assertThat(MessagingTables.ANSWERED.all().count(messaging.store.keys(MessagingModule.NUMBER)))
                .isZero();
    }

    @Test
    void theTimerOfAProducerKeepsItsYoungReceipts() {
        messaging.raiseFeatureLevel();
        send(2, 0);
        messaging.pass(HOUR - 1_000);
        send(1, 0);
        messaging.pass(2_000);

        assertThat(receipts()).isOne();
        assertThat(send(1, 0).isRefusal()).isTrue();
    }

    @Test
    void answeredRequestsTakeNoSpaceAndAreNotAppliedAgain() {
        messaging.raiseFeatureLevel();
        LongStream.range(0, 5).forEach(sequence -> send(sequence, sequence));

        assertThat(receipts()).isOne();
        assertThat(((Refusal) send(3, 3)).reason()).isEqualTo(Refusal.Kind.OUT_OF_RANGE);
        assertThat(messaging.drain()).hasSize(5);
    }

    @Test
    void aReceiptAloneCannotUseTheReserveOfConsumers() {
        messaging.raiseFeatureLevel();
        // Such a request needs no permission for any topic or group.
        var identity = new RequestIdentity(1, List.of(new RequestIdentity.Sequence("p", 1, 0)));
        var command = messaging.module.command(new MessagingRequest(List.of(), identity));

        assertThat(messaging.apply(command.limitedBy(GrowthLimit.FEATURE_FULL)))
                .isInstanceOf(CommandResult.Failed.class);
        assertThat(receipts()).isZero();
    }

    @Test
    void aRequestIsRecognisedAcrossTheRiseOfTheFeatureLevel() {
        messaging.done(publish(1));
        messaging.raiseFeatureLevel();
        assertThat(send(1, 0).isRefusal()).isTrue();

        send(2, 0);
        assertThat(messaging.send(publish(2)).isRefusal())
                .as("from a member that has not seen the level")
                .isTrue();
        assertThat(messaging.drain()).containsExactly("m1", "m2");
    }

    @Test
    void theFirstFeatureLevelDoesNotConfirmACommitThatLostAMessage() {
        messaging.done(publish(1));
        var batch = (CommandResult.Batch)
                messaging.apply(new Command.Batch(List.of(messaging.module.command(MessagingRequest.of(publish(1))))));

        assertThat(messaging.reader().isInWindow("p", 1)).isTrue();
        assertThatThrownBy(() -> CommitCall.requireWhole(batch)).hasMessageContaining("without the messages");
    }
}
