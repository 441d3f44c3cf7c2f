package io.althing.chaos.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class MessageHistoryTest {
    private static final PublishedMessage FIRST = new PublishedMessage(1, "key", 0, false, true);
    private static final PublishedMessage SECOND = new PublishedMessage(2, "key", 0, false, true);
    private static final PublishedMessage UNKNOWN = new PublishedMessage(3, "", 0, true, false);
    private static final PublishedMessage DELAYED = new PublishedMessage(4, "", 1_000, false, true);

    private static MessageHistory history(Set<String> keys, List<PublishedMessage> sent, ProcessedMessage... receipts) {
        return new MessageHistory(
                sent.stream().collect(Collectors.toMap(PublishedMessage::number, each -> each)),
                List.of(receipts),
                Set.of("stock"),
                "stock",
                keys);
    }

    private static ProcessedMessage receipt(long number, long offset) {
        return new ProcessedMessage("stock", number, 0, offset, 1, 500, false);
    }

    private static void assertViolation(String text, MessageHistory history) {
        assertThatThrownBy(history::check).isInstanceOf(AssertionError.class).hasMessageContaining(text);
    }

    @Test
    void messagesCanComeAgain() {
        MessageHistory history =
                history(Set.of(), List.of(FIRST, SECOND), receipt(1, 0), receipt(1, 0), receipt(2, 1), receipt(1, 0));
        assertThat(history.isComplete()).isTrue();
        assertThat(history.check().checks()).isPositive();
    }

    @Test
    void anAcknowledgedMessageMustArrive() {
        MessageHistory history = history(Set.of(), List.of(FIRST, SECOND), receipt(1, 0));
        assertThat(history.isComplete()).isFalse();
        assertViolation("has not received", history);
    }

    @Test
    void aRejectedMessageMustComeAgain() {
        ProcessedMessage rejected = new ProcessedMessage("stock", 1, 0, 0, 1, 500, true);
        assertViolation("has not received", history(Set.of(), List.of(FIRST), rejected));
        assertThat(history(Set.of(), List.of(FIRST), rejected, receipt(1, 0)).isComplete())
                .isTrue();
    }

    @Test
    void orderedMessagesMustComeInOrder() {
        assertViolation("order", history(Set.of(), List.of(FIRST, SECOND), receipt(2, 1), receipt(1, 0)));
    }

    @Test
    void aRepeatedRequestMustNotSendTwice() {
        assertViolation("stored twice", history(Set.of(), List.of(FIRST), receipt(1, 0), receipt(1, 1)));
    }

    @Test
    void aCommitMustNotBeDoneInPart() {
        assertThat(history(Set.of(), List.of(UNKNOWN)).check().checks()).isPositive();
        assertThat(history(Set.of("messages/3"), List.of(UNKNOWN), receipt(3, 0))
                        .check()
                        .checks())
                .isPositive();
        assertViolation("in part", history(Set.of("messages/3"), List.of(UNKNOWN)));
        assertViolation("in part", history(Set.of(), List.of(UNKNOWN), receipt(3, 0)));
    }

    @Test
    void aDelayedMessageMustNotComeEarly() {
        assertViolation("too early", history(Set.of(), List.of(DELAYED), receipt(4, 0)));
    }

    @Test
    void onlySentMessagesCanArrive() {
        assertViolation("not sent", history(Set.of(), List.of(FIRST), receipt(1, 0), receipt(9, 1)));
    }
}
