package io.althing.protocol.seata.wire;

import io.netty.handler.codec.CorruptedFrameException;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the memory of frames that have not arrived in full, of all clients together. Any thread.
public final class PartialFrames {
    private final long bytesMax;
    private final AtomicLong reserved = new AtomicLong();

    PartialFrames(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// An eighth of the memory outside of the heap, which is as large as the heap; at least two
    /// frames.
    public static PartialFrames ofThisMachine() {
        return new PartialFrames(
                Math.max(Runtime.getRuntime().maxMemory() / 8, 2L * SeataFrameDecoder.FRAME_BYTES_MAX));
    }

    /// @throws CorruptedFrameException if there is no memory left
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
