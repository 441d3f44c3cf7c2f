package io.althing.chaos.message;

import java.util.Locale;

/// A message as its producer knows it.
///
/// @param number identifies it in the whole run
/// @param orderKey empty for messages without order
/// @param notBeforeMillis the time of a delayed message; 0 for others
/// @param hasKey whether the same commit wrote a key with the message's name
record PublishedMessage(long number, String orderKey, long notBeforeMillis, boolean hasKey, Outcome outcome) {
    enum Outcome {
        ACKNOWLEDGED,
        /// The producer got no response in time.
        UNKNOWN
    }

    static final String KEYS = "messages/";

    boolean isAcknowledged() {
        return outcome == Outcome.ACKNOWLEDGED;
    }

    /// The key of the same commit.
    String key() {
        return KEYS + number;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%d %s%s%s%s",
                number,
                outcome,
                orderKey.isEmpty() ? "" : " in order of " + orderKey,
                notBeforeMillis == 0 ? "" : " due at " + notBeforeMillis,
                hasKey ? " with a key" : "");
    }
}
