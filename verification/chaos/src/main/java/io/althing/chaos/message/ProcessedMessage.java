package io.althing.chaos.message;

/// One time that a consumer processed a message.
///
/// @param atMillis by the machine's clock, as for the times of delayed messages
/// @param isRejected whether the consumer failed on purpose
record ProcessedMessage(
        String group, long number, int queue, long offset, int attempt, long atMillis, boolean isRejected) {}
