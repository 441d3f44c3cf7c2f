package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import java.util.List;

/// A request to [MessagingModule]: all of its operations take effect, in this order and in one
/// revision, or none. The result is a [MessagingResponse].
///
/// @param nowMillis since 1970, by the clock of the member that sends it
public record MessagingRequest(long nowMillis, List<MessagingOperation> operations) {
    /// All members stand still while they apply a request.
    public static final int OPERATIONS_MAX = 100;

    /// Of all operations together: sent, requested, acknowledged and so on.
    public static final int MESSAGES_MAX = 3_000;

    /// @throws IllegalArgumentException if it has too many operations or messages, or one for a time too far
    ///     ahead
    public MessagingRequest {
        operations = List.copyOf(operations);
        int messages = operations.stream().mapToInt(MessagingRequest::messages).sum();
        if (operations.size() > OPERATIONS_MAX || messages > MESSAGES_MAX) {
            throw new IllegalArgumentException("a request has at most " + OPERATIONS_MAX + " operations and "
                    + MESSAGES_MAX + " messages, not " + operations.size() + " and " + messages);
        }
        for (MessagingOperation operation : operations) {
            if (operation instanceof Publish publish
                    && publish.deliverAtMillis() - nowMillis > Publish.DELAY_MILLIS_MAX) {
                throw new IllegalArgumentException("a message can be sent at most a year before its delivery");
            }
        }
    }

    private static int messages(MessagingOperation operation) {
        return switch (operation) {
            case Publish publish -> publish.messages().size();
            case MessagingOperation.Take take -> take.messagesMax();
            case MessagingOperation.ReplayDeadLetters replay -> replay.countMax();
            case MessagingOperation.Acknowledge acknowledge ->
                acknowledge.handles().size();
            case MessagingOperation.Reject reject -> reject.handles().size();
            case MessagingOperation.GiveBack back -> back.handles().size();
            case MessagingOperation.GiveUp giveUp -> giveUp.handles().size();
            default -> 1;
        };
    }

    public static MessagingRequest of(long nowMillis, MessagingOperation... operations) {
        return new MessagingRequest(nowMillis, List.of(operations));
    }

    /// The command that carries this request. It can be part of a [Command.Batch], with changes of keys
    /// and releases of locks.
    public Command.ModuleRequest command() {
        return MessagingCodec.command(this);
    }

    /// The same with its caller, whose permissions are checked: see [MessagingReader]. The audit log
    /// records what operators do.
    public Command onBehalfOf(Caller caller) {
        return command().onBehalfOf(caller, caller.origin() == null ? null : MessagingAudit.of(this));
    }
}
