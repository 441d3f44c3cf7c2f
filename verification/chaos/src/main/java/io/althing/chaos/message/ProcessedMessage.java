package io.althing.chaos.message;

/// Records one delivery of a message to a consumer.
///
/// @param atMillis the time of the delivery by this machine's wall clock, which also sets the due
///     times of delayed messages
/// @param isRejected whether the consumer rejected the message on purpose
record ProcessedMessage(
        String group, long number, int queue, long offset, int attempt, long atMillis, boolean isRejected) {}
