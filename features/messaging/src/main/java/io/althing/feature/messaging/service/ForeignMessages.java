package io.althing.feature.messaging.service;

import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.entry.MessagingTables.ScheduledKey;
import io.althing.feature.messaging.state.entry.MessagingTables.ScheduledMessage;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import java.util.concurrent.CompletableFuture;

/// Hides the scheduled messages of others from a team. Their numbers can be guessed, so a refusal
/// for a missing permission would confirm that such a message exists.
final class ForeignMessages {
    private ForeignMessages() {}

    /// Returns a future that fails if a team's request cancels a message that is not in one of the
    /// team's topics. The error is the same whether or not that message exists.
    static CompletableFuture<?> check(StateAccess<MessagingRequest> state, Caller caller, MessagingRequest request) {
        if (request.operations().size() != 1
                || !(request.operations().getFirst()
                        instanceof MessagingOperation.CancelScheduled(var dueMillis, var number))
                || state.teams().ofCaller(caller) == null) {
            return CompletableFuture.completedFuture(true);
        }
        return state.read(caller, ReadPermission.ANY_USER, keys -> {
            if (MessagingTables.SCHEDULED.get(keys, new ScheduledKey(dueMillis, number))
                            instanceof ScheduledMessage message
                    && (state.mayRead(caller, MessagingAccess.toRead(message.topic()))
                            || state.mayRead(caller, MessagingAccess.toSend(message.topic())))) {
                return true;
            }
            throw MessagingRefusal.NOT_SCHEDULED.because(
                    "the delayed message was already delivered or cancelled: " + number);
        });
    }
}
