package io.althing.server.limit;

import io.althing.store.data.HeapShare;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the total memory of gRPC messages that have arrived only in part. gRPC reopens a call's
/// flow-control window as bytes arrive, so without this limit thousands of calls could each hold
/// most of a large message.
public final class InboundBudget extends ServerStreamTracer.Factory {
    private final long bytesMax;
    private final AtomicLong held = new AtomicLong();

    InboundBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Creates a budget of a quarter of the direct memory, whose limit equals the heap size. The
    /// budget fits at least two messages of the maximum size.
    public static InboundBudget ofThisMachine(long messageBytesMax) {
        return new InboundBudget(Math.max(HeapShare.INBOUND_MESSAGES.bytes(), 2 * messageBytesMax));
    }

    public long bytesMax() {
        return bytesMax;
    }

    public long heldBytes() {
        return held.get();
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return new PartialMessages();
    }

    private final class PartialMessages extends ServerStreamTracer {
        private final AtomicLong mine = new AtomicLong();

        /// Counts a received part of a message. If the budget is exceeded, throws an exception that
        /// ends the call with `RESOURCE_EXHAUSTED`.
        @Override
        public void inboundWireSize(long bytes) {
            mine.addAndGet(bytes);
            if (held.addAndGet(bytes) > bytesMax) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("etcdserver: too many requests")
                        .asRuntimeException();
            }
        }

        @Override
        public void inboundMessageRead(int number, long wireBytes, long bytes) {
            release();
        }

        @Override
        public void streamClosed(Status status) {
            release();
        }

        private void release() {
            held.addAndGet(-mine.getAndSet(0));
        }
    }
}
