package io.althing.feature.transactions.service.http;

/// The HTTP response of a participant.
///
/// @param reason the reason phrase of the status line
/// @param body the body, truncated to [#BODY_BYTES_MAX] bytes
record HttpAnswer(int status, String reason, byte[] body) {
    /// The most bytes of a body that are read. This is one more than the result of a step may have,
    /// so that an oversized result is detected.
    static final int BODY_BYTES_MAX = (64 << 10) + 1;
}
