package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.model.Message;
import io.althing.platform.encoding.Since;
import org.jspecify.annotations.Nullable;

/// The stored state of a transactional message: either the undecided message, or the decision.
public sealed interface PreparedEntry {
    String topic();

    /// Returns the id of the client that has prepared the message; empty if it is not known.
    String sender();

    /// A prepared message that is not decided yet.
    ///
    /// @param checks how many times a sender was asked without a decision
    /// @param checkMillis the time at which a sender is asked next
    /// @param queue the queue that the sender has chosen; null if the cluster chooses
    record Open(
            String topic,
            String sender,
            Message message,
            int checks,
            long checkMillis,
            @Nullable Integer queue) implements PreparedEntry {}

    /// @param fingerprint recognises the content of the message; 0 if it is not known
    record Decided(
            String topic,
            String sender,
            boolean isCommit,
            @Since(2) long fingerprint) implements PreparedEntry {}
}
