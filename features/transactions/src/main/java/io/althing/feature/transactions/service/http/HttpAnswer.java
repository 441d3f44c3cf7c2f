package io.althing.feature.transactions.service.http;

/// A response.
///
/// @param reason what the status means
/// @param body of a longer one the first [#BODY_BYTES_MAX] bytes
record HttpAnswer(int status, String reason, byte[] body) {
    /// One more than the result of a step may have.
    static final int BODY_BYTES_MAX = (64 << 10) + 1;
}
