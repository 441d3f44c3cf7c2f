package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.model.Message;
import org.jspecify.annotations.Nullable;

/// A prepared message, or the outcome of one.
///
/// @param message null once it is decided
/// @param checkMillis when a sender is asked next; 0 for never
/// @param sender the id of the client that has prepared the message; empty if it is not known
public record PreparedEntry(
        State state,
        String topic,
        @Nullable Message message,
        int checks,
        long checkAfterMillis,
        long checkMillis,
        String sender) {
    /// Ordinals are on disk.
    public enum State {
        OPEN,
        COMMITTED,
        ROLLED_BACK
    }

    public PreparedEntry decided(boolean isCommit) {
        return new PreparedEntry(isCommit ? State.COMMITTED : State.ROLLED_BACK, topic, null, checks, 0, 0, sender);
    }
}
