package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.model.RequestIdentity;
import io.althing.platform.encoding.Since;
import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request to [MessagingModule]: all of its operations take effect, in this order and in one
/// revision, or none. The result is a [MessagingResponse].
///
/// @param identity by which a repetition of the request is recognised; null to use only the
///     numbers of its [Publish] operations
public record MessagingRequest(
        List<MessagingOperation> operations,
        @Since(2) @Nullable RequestIdentity identity) implements Validated {
    /// The maximum number of operations. A request must be short, because members apply nothing
    /// else in the meantime.
    @Limit(of = "operations in one request", per = Limit.Per.REQUEST)
    public static final int OPERATIONS_MAX = 100;

    /// The maximum number of messages that all operations together may send, take, acknowledge or
    /// otherwise handle.
    public static final int MESSAGES_MAX = 3_000;

    public MessagingRequest {
        operations = List.copyOf(operations);
    }

    public static MessagingRequest of(MessagingOperation... operations) {
        return new MessagingRequest(List.of(operations), null);
    }

    @Override
    public void validate() {
        int messages = operations.stream().mapToInt(MessagingRequest::messages).sum();
        if (operations.size() > OPERATIONS_MAX || messages > MESSAGES_MAX) {
            throw new IllegalArgumentException("a request has at most " + OPERATIONS_MAX + " operations and "
                    + MESSAGES_MAX + " messages, not " + operations.size() + " and " + messages);
        }
    }

    private static int messages(MessagingOperation operation) {
        return switch (operation) {
            case Publish publish -> publish.messages().size();
            case MessagingOperation.Take take -> take.messagesMax();
            case MessagingOperation.ReplayDeadLetters replay -> replay.countMax();
            case MessagingOperation.ReplaySelected _, MessagingOperation.DiscardDeadLetters _ ->
                MessagingOperation.SELECTED_MAX;
            case MessagingOperation.Settling settling -> settling.handles().size();
            case OffsetOperation.LockQueues lock -> lock.queues().size();
            default -> 1;
        };
    }

    /// Checks the delivery times of the delayed messages.
    ///
    /// @throws IllegalArgumentException if a delivery time is more than a year after `nowMillis`
    public void checkDelays(long nowMillis) {
        for (MessagingOperation operation : operations) {
            if (operation instanceof Publish publish
                    && publish.deliverAtMillis() > nowMillis + Publish.DELAY_MILLIS_MAX) {
                throw new IllegalArgumentException("a message can be sent at most a year before its delivery");
            }
        }
    }
}
