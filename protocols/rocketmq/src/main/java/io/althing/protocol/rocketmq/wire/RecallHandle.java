package io.althing.protocol.rocketmq.wire;

import apache.rocketmq.v2.Code;

/// Identifies a delayed message, so that its producer can recall it before it is delivered.
///
/// @param dueMillis the time at which the message is due
/// @param scheduled the number of the scheduled entry; see
///     [io.althing.feature.messaging.state.MessagingOperation.CancelScheduled]
/// @param messageId the id that the producer gave the message
public record RecallHandle(long dueMillis, long scheduled, String messageId) {
    private static final int PARTS = 3;

    /// Parses a handle that [#toString] has produced.
    ///
    /// @throws StatusException if the text is not a recall handle
    public static RecallHandle parse(String text) {
        String[] parts = text.split("-", PARTS);
        try {
            if (parts.length == PARTS) {
                return new RecallHandle(Long.parseLong(parts[0], 36), Long.parseLong(parts[1], 36), parts[2]);
            }
        } catch (NumberFormatException _) {
            // The handle is malformed. The exception below reports that.
        }
        throw new StatusException(Code.BAD_REQUEST, "not the recall handle of a delayed message: \"" + text + "\"");
    }

    @Override
    public String toString() {
        return Long.toString(dueMillis, 36) + "-" + Long.toString(scheduled, 36) + "-" + messageId;
    }
}
