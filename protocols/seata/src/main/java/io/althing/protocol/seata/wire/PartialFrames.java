package io.althing.protocol.seata.wire;

import io.althing.store.data.HeapShare;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the total memory that incompletely received frames of all clients may use. Thread-safe.
public final class PartialFrames {
    private final long bytesMax;
    private final AtomicLong reserved = new AtomicLong();

    PartialFrames(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Creates a limit of one eighth of the direct memory, whose maximum equals that of the heap.
    /// The limit always allows two frames of the largest size.
    public static PartialFrames ofThisMachine() {
        return new PartialFrames(Math.max(HeapShare.SEATA_FRAMES.bytes(), 2L * SeataFrameDecoder.FRAME_BYTES_MAX));
    }

    /// Reserves memory for a frame until [#release] is called.
    ///
    /// @throws CorruptedFrameException if the limit would be exceeded
    void reserve(int bytes) {
        if (reserved.addAndGet(bytes) > bytesMax) {
            reserved.addAndGet(-bytes);
            throw new CorruptedFrameException("clients send too many long frames at the same time: try again");
        }
    }

    void release(int bytes) {
        reserved.addAndGet(-bytes);
    }
}
