package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.state.model.Handle;

/// One delivery of a message, as the consumer that got it knows it.
final class Receipt {
    final SentMessage message;

    /// In which the message was delivered.
    final long revision;

    final int attempt;
    final long receivedMillis;
    final long receivedNanos;

    /// From when on the lease of the consumer can have ended, and the delivery with it.
    final long leaseEndNanos;

    Handle handle;

    /// The consumer has given it back, perhaps.
    boolean isReturned;

    boolean isGivenUp;

    /// It is not delivered again earlier; 0 if unknown.
    long retryMillis;

    /// In which it was acknowledged or given up for certain; 0 if it was not.
    long endRevision;

    boolean isAcknowledged;

    /// An acknowledgement has an unknown outcome.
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
