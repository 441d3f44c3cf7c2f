package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.model.Message;

/// A prepared message, or the outcome of one.
public sealed interface PreparedEntry {
    String topic();

    /// Returns the id of the client that has prepared the message; empty if it is not known.
    String sender();

    /// @param checks how often a sender was asked in vain
    /// @param checkMillis when a sender is asked next
    record Open(String topic, String sender, Message message, int checks, long checkMillis) implements PreparedEntry {
        public Decided decided(boolean isCommit) {
            return new Decided(topic, sender, isCommit);
        }
    }

    record Decided(String topic, String sender, boolean isCommit) implements PreparedEntry {}
}
