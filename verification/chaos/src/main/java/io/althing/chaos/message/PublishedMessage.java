package io.althing.chaos.message;

import java.util.Locale;

/// Records a message that a producer sent, and the outcome that the producer saw.
///
/// @param number the message's number, which is unique in the whole run
/// @param orderKey the order key, or an empty string if the message has none
/// @param notBeforeMillis the due time of a delayed message, or 0 if it is not delayed
/// @param hasKey whether the same commit also wrote the key that [#key] returns
/// @param isAcknowledged false if the producer got no response in time, so the outcome is unknown
record PublishedMessage(long number, String orderKey, long notBeforeMillis, boolean hasKey, boolean isAcknowledged) {
    static final String KEYS = "messages/";

    /// Returns the key that is written in the same commit as this message, if `hasKey` is set.
    String key() {
        return KEYS + number;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%d %s%s%s%s",
                number,
                isAcknowledged ? "ACKNOWLEDGED" : "UNKNOWN",
                orderKey.isEmpty() ? "" : " in order of " + orderKey,
                notBeforeMillis == 0 ? "" : " due at " + notBeforeMillis,
                hasKey ? " with a key" : "");
    }
}
