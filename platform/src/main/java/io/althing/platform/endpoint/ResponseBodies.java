package io.althing.platform.endpoint;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.grpc.ResponseBudget;
import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.netty.util.IllegalReferenceCountException;
import java.util.IdentityHashMap;
import java.util.Map;

/// The memory of HTTP responses until they are sent, which a slow client can delay. Clients that
/// receive the same body share its memory. Any thread.
public final class ResponseBodies {
    /// Smaller ones take no more than their connection.
    private static final int COUNTED_FROM_BYTES = 4 << 10;

    private final ResponseBudget budget;

    /// Large bodies that are being sent.
    @GuardedBy("itself")
    @SuppressWarnings("IdentityHashMapUsage") // Comparing large bodies by content would be slow.
    private final Map<Bytes, ByteBuf> bodies = new IdentityHashMap<>();

    public ResponseBodies(ResponseBudget budget) {
        this.budget = budget;
    }

    /// Returns the body for one client, which has to release it.
    ///
    /// @param body shared by clients that pass the same object
    /// @throws MemoryBudget.Refused if clients have not received too many large responses yet
    public ByteBuf of(Bytes body) {
        if (body.length() < COUNTED_FROM_BYTES) {
            return Unpooled.wrappedBuffer(body.array());
        }
        synchronized (bodies) {
            ByteBuf known = bodies.get(body);
            if (known != null) {
                try {
                    return known.retainedDuplicate();
                } catch (IllegalReferenceCountException _) {
                    // The last client has received it in this moment.
                }
            }
            ByteBuf buffer = new Body(body);
            bodies.put(body, buffer);
            return buffer.duplicate();
        }
    }

    /// Outside the heap, where the network needs it: of another one it would make a copy for each
    /// client, which no budget counts.
    private final class Body extends UnpooledDirectByteBuf {
        private final Bytes body;
        private final ResponseBudget.Reservation reservation;

        Body(Bytes body) {
            super(UnpooledByteBufAllocator.DEFAULT, 0, body.length());
            this.body = body;
            this.reservation = budget.open();
            // Twice, as the body itself stays on the heap.
            reservation.reserve(2L * body.length());
            writeBytes(body.array());
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            reservation.close();
            synchronized (bodies) {
                bodies.remove(body, this);
            }
        }
    }
}
