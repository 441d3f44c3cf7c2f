package io.althing.platform.grpc;

import io.grpc.Attributes;
import io.grpc.ServerTransportFilter;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;

/// A Netty allocator that makes gRPC's write buffers large enough for a whole batch of
/// [CoalescingMarshaller]. gRPC itself requests space only for the batch's first message.
///
/// A server that uses [#ALLOCATOR] must also add [#transportFilter]. Messages may be coalesced only
/// on connections that this filter has marked.
public final class CoalescingBufferAllocator extends AbstractByteBufAllocator {
    public static final ByteBufAllocator ALLOCATOR = new CoalescingBufferAllocator();

    private static final Attributes.Key<Boolean> USED = Attributes.Key.create("roomy-buffers");

    private final ByteBufAllocator pool = PooledByteBufAllocator.DEFAULT;

    private CoalescingBufferAllocator() {
        super(true);
    }

    /// Returns a filter that marks each connection as using this allocator; see [#areUsed].
    public static ServerTransportFilter transportFilter() {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes connection) {
                return connection.toBuilder().set(USED, true).build();
            }
        };
    }

    public static boolean areUsed(Attributes connection) {
        return connection.get(USED) != null;
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        int capacity = initialCapacity + CoalescingMarshaller.takeExtraCapacity();
        return pool.heapBuffer(capacity, Math.max(maxCapacity, capacity));
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        int capacity = initialCapacity + CoalescingMarshaller.takeExtraCapacity();
        return pool.directBuffer(capacity, Math.max(maxCapacity, capacity));
    }

    @Override
    public boolean isDirectBufferPooled() {
        return true;
    }
}
