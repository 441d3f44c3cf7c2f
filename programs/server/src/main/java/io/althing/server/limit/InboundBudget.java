package io.althing.server.limit;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the memory of messages that have not arrived in full. gRPC opens a call's window again as
/// its bytes arrive, so thousands of calls could each hold most of a long message.
public final class InboundBudget extends ServerStreamTracer.Factory {
    private final long bytesMax;
    private final AtomicLong held = new AtomicLong();

    InboundBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// A quarter of the memory outside of the heap, which is as large as the heap; at least two
    /// messages of the greatest length.
    public static InboundBudget ofThisMachine(long messageBytesMax) {
        return new InboundBudget(Math.max(Runtime.getRuntime().maxMemory() / 4, 2 * messageBytesMax));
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

        /// Part of a message has arrived. The exception ends the call with its status.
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
