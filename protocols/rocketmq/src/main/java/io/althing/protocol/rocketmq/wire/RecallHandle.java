package io.althing.protocol.rocketmq.wire;

import apache.rocketmq.v2.Code;

/// Names a message that is delivered later, to recall it.
///
/// @param dueMillis and `scheduled`: see
///     [io.althing.feature.messaging.state.MessagingOperation.CancelScheduled]
/// @param messageId as the sender chose it
public record RecallHandle(long dueMillis, long scheduled, String messageId) {
    private static final int PARTS = 3;

    /// Reads what [#toString] wrote.
    ///
    /// @throws StatusException if it is no handle
    public static RecallHandle parse(String text) {
        String[] parts = text.split("-", PARTS);
        try {
            if (parts.length == PARTS) {
                return new RecallHandle(Long.parseLong(parts[0], 36), Long.parseLong(parts[1], 36), parts[2]);
            }
        } catch (NumberFormatException _) {
            // Reported below.
        }
        throw new StatusException(Code.BAD_REQUEST, "not the recall handle of a delayed message: \"" + text + "\"");
    }

    @Override
    public String toString() {
        return Long.toString(dueMillis, 36) + "-" + Long.toString(scheduled, 36) + "-" + messageId;
    }
}
