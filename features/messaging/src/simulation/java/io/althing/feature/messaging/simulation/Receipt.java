package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.state.model.Handle;

/// One delivery of a message, as the receiving consumer saw it.
final class Receipt {
    final SentMessage message;

    /// The revision in which the message was delivered.
    final long revision;

    final int attempt;
    final long receivedMillis;
    final long receivedNanos;

    /// The earliest time at which the consumer's lease, and with it the delivery, may have ended.
    final long leaseEndNanos;

    Handle handle;

    /// Whether the consumer has tried to reject the message. The rejection may not have taken
    /// effect.
    boolean isReturned;

    boolean isGivenUp;

    /// The earliest time at which the message may be redelivered; 0 if unknown.
    long retryMillis;

    /// The revision in which the message was certainly acknowledged or given up; 0 if there is
    /// none.
    long endRevision;

    boolean isAcknowledged;

    /// Whether the consumer has sent an acknowledgement whose outcome is unknown.
    boolean isMaybeAcknowledged;

    Receipt(
            SentMessage message,
            long revision,
            int attempt,
            long receivedMillis,
            long receivedNanos,
            long leaseEndNanos,
            Handle handle) {
        this.message = message;
        this.revision = revision;
        this.attempt = attempt;
        this.receivedMillis = receivedMillis;
        this.receivedNanos = receivedNanos;
        this.leaseEndNanos = leaseEndNanos;
        this.handle = handle;
    }

    @Override
    public String toString() {
        return message + " in revision " + revision + ", attempt " + attempt + " at " + receivedMillis + " until "
                + handle.expiresMillis() + (isReturned ? ", returned" : "") + (isGivenUp ? ", given up" : "")
                + (endRevision == 0 ? "" : ", over in " + endRevision);
    }
}
