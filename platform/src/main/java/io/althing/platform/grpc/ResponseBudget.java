package io.althing.platform.grpc;

import io.althing.node.metrics.NodeMetrics;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.MemoryBudget;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the memory of this member's responses, from before they are read until they are sent: a
/// client may receive slowly, and the whole message is in memory until then.
///
/// A part is reserved for small responses, so that a few clients with large or slow ones block
/// neither the others nor streams.
public final class ResponseBudget {
    /// A response up to this part of the whole is small.
    private static final int SMALL_PART = 32;

    private static final int FOR_SMALL_ONES_PART = 4;

    private final long bytesMax;
    private final long largeBytesMax;
    private final long answerBytesMax;
    private final NodeMetrics nodeMetrics;

    /// @param bytesMax most bytes of all responses in flight
    /// @param answerBytesMax most bytes of one response
    public ResponseBudget(long bytesMax, long answerBytesMax, NodeMetrics nodeMetrics) {
        this.bytesMax = bytesMax;
        this.largeBytesMax = bytesMax - bytesMax / FOR_SMALL_ONES_PART;
        // Larger responses never fit: a client must not try again.
        this.answerBytesMax = Math.min(answerBytesMax, largeBytesMax);
        this.nodeMetrics = nodeMetrics;
        nodeMetrics.budget("answers", nodeMetrics.answerBytes::get, bytesMax);
    }

    /// Returns the reservation of a response. Close it once the response is sent, or its client has
    /// disconnected.
    public Reservation open() {
        return new Reservation();
    }

    /// Returns a reservation that is closed at the end of this call. To be called within the
    /// handler.
    public Reservation open(StreamObserver<?> call) {
        Reservation reservation = new Reservation();
        ServerCallStreamObserver<?> served = (ServerCallStreamObserver<?>) call;
        served.setOnCancelHandler(reservation::close);
        served.setOnCloseHandler(reservation::close);
        return reservation;
    }

    /// Returns the error for the client.
    public static RequestException error(MemoryBudget.Refused refusal) {
        return RequestErrors.of(refusal.failure());
    }

    private boolean take(long bytes, long ofShare) {
        boolean isSmall = ofShare <= bytesMax / SMALL_PART;
        long max = isSmall ? bytesMax : largeBytesMax;
        AtomicLong taken = nodeMetrics.answerBytes;
        while (true) {
            long before = taken.get();
            if (before + bytes > max) {
                return false;
            }
            if (taken.compareAndSet(before, before + bytes)) {
                return true;
            }
        }
    }

    private MemoryBudget.Refused refused(Failure why) {
        nodeMetrics.refusedAnswers.increment();
        return new MemoryBudget.Refused(why);
    }

    /// The memory of one response. Any thread.
    public final class Reservation implements MemoryBudget, AutoCloseable {
        private static final long CLOSED = -1;

        private final AtomicLong held = new AtomicLong();

        private Reservation() {}

        @Override
        public void reserve(long bytes) {
            long before = held.get();
            if (before == CLOSED) {
                throw new MemoryBudget.Refused(Failure.CANCELLED);
            }
            if (bytes == 0) {
                return;
            }
            if (before + bytes > answerBytesMax) {
                throw refused(Failure.RESPONSE_TOO_LARGE);
            }
            if (!ResponseBudget.this.take(bytes, before + bytes)) {
                throw refused(Failure.RESPONSE_MEMORY_EXHAUSTED);
            }
            hold(bytes);
        }

        /// Whether so many bytes could be reserved now. Reserves nothing, and counts no refusal.
        public boolean fits(long bytes) {
            return bytes <= answerBytesMax && nodeMetrics.answerBytes.get() + bytes <= largeBytesMax;
        }

        /// Sets the reserved bytes to the actual size. This cannot be refused.
        public void resize(long bytes) {
            long before = held.get();
            if (before != CLOSED && bytes != before) {
                nodeMetrics.answerBytes.addAndGet(bytes - before);
                hold(bytes - before);
            }
        }

        /// Adds to the reservation, which may have been closed meanwhile.
        private void hold(long bytes) {
            if (held.getAndUpdate(now -> now == CLOSED ? CLOSED : now + bytes) == CLOSED) {
                nodeMetrics.answerBytes.addAndGet(-bytes);
            }
        }

        @Override
        public void close() {
            long last = held.getAndSet(CLOSED);
            if (last != CLOSED) {
                nodeMetrics.answerBytes.addAndGet(-last);
            }
        }
    }
}
