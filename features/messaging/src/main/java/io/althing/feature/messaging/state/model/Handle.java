package io.althing.feature.messaging.state.model;

/// Identifies one message of one delivery. A consumer passes the handle back to acknowledge or
/// otherwise settle the message.
///
/// @param delivery the id of the delivery, which is unique in the cluster
/// @param expiresMillis the steady time from which the message may be
///     redelivered
public record Handle(long delivery, Position position, long expiresMillis) {
    private static final int PARTS = 4;

    /// Parses a handle that [#toString] has produced.
    ///
    /// @throws IllegalArgumentException if the text is not a handle
    public static Handle parse(String text) {
        String[] parts = text.split("-", -1);
        if (parts.length != PARTS) {
            throw new IllegalArgumentException("not the handle of a received message: \"" + text + "\"");
        }
        try {
            var position = new Position(Integer.parseInt(parts[1], 36), Long.parseLong(parts[2], 36));
            return new Handle(Long.parseLong(parts[0], 36), position, Long.parseLong(parts[3], 36));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("not the handle of a received message: \"" + text + "\"", e);
        }
    }

    @Override
    public String toString() {
        return Long.toString(delivery, 36) + "-" + Integer.toString(position.queue(), 36) + "-"
                + Long.toString(position.offset(), 36) + "-" + Long.toString(expiresMillis, 36);
    }
}
