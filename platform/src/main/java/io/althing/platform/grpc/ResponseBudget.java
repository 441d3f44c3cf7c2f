package io.althing.platform.grpc;

import io.althing.node.metrics.NodeMetrics;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.MemoryBudget;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the total memory of this member's responses. A response counts from before its data is
/// read until it has been sent, which a slow client can delay. Thread-safe.
///
/// A quarter of the budget is reserved for small responses, so that a few clients with large
/// responses cannot block other clients and streams.
public final class ResponseBudget {
    /// A response counts as small if it takes at most 1/32 of the budget.
    private static final int SMALL_PART = 32;

    private static final int FOR_SMALL_ONES_PART = 4;

    private final long bytesMax;
    private final long largeBytesMax;
    private final long answerBytesMax;
    private final NodeMetrics nodeMetrics;

    /// @param bytesMax the maximum total size of all responses in flight
    /// @param answerBytesMax the maximum size of one response
    public ResponseBudget(long bytesMax, long answerBytesMax, NodeMetrics nodeMetrics) {
        this.bytesMax = bytesMax;
        this.largeBytesMax = bytesMax - bytesMax / FOR_SMALL_ONES_PART;
        // Cap the size of one response. A larger response could never fit into the budget, so it must fail as too
        // large, not as a temporary overload.
        this.answerBytesMax = Math.min(answerBytesMax, largeBytesMax);
        this.nodeMetrics = nodeMetrics;
        nodeMetrics.budget("answers", nodeMetrics.answerBytes::get, bytesMax);
    }

    /// Opens an empty reservation for one response. Close it once the response is sent, or its
    /// client has disconnected.
    public Reservation open() {
        return new Reservation();
    }

    /// Opens a reservation that closes itself when the gRPC call ends. Call this before the handler
    /// returns. It replaces the call's handlers for cancel and close.
    public Reservation open(StreamObserver<?> call) {
        Reservation reservation = new Reservation();
        ServerCallStreamObserver<?> served = (ServerCallStreamObserver<?>) call;
        served.setOnCancelHandler(reservation::close);
        served.setOnCloseHandler(reservation::close);
        return reservation;
    }

    /// Converts a refused reservation into the error for the client.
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

    /// The memory that is reserved for one response. Thread-safe.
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

        /// Returns whether this many bytes could be reserved now. It reserves nothing, and does not
        /// count a refusal in the metrics.
        public boolean fits(long bytes) {
            return bytes <= answerBytesMax && nodeMetrics.answerBytes.get() + bytes <= largeBytesMax;
        }

        /// Sets the reservation to the response's actual size. This always succeeds, even if it
        /// exceeds the budget.
        public void resize(long bytes) {
            long before = held.get();
            if (before != CLOSED && bytes != before) {
                nodeMetrics.answerBytes.addAndGet(bytes - before);
                hold(bytes - before);
            }
        }

        /// Records bytes that were taken from the budget. If the reservation was closed in the
        /// meantime, returns them to the budget.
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
