package io.althing.bench.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/// Values that contain the time of their request and the number of their key, so that the latency
/// can be computed from an event.
public final class TimestampedValues {
    private static final int NUMBER_OFFSET = Long.BYTES;
    private static final int BYTES_MIN = 2 * Long.BYTES;

    private final byte[] filling;

    public TimestampedValues(int bytes) {
        this.filling = new byte[Math.max(bytes, BYTES_MIN)];
        new SplittableRandom(bytes).nextBytes(filling);
    }

    /// Returns a value that contains the current time and the given number of its key.
    public ByteString now(long number) {
        byte[] value = filling.clone();
        ByteBuffer.wrap(value).putLong(System.nanoTime()).putLong(number);
        return UnsafeByteOperations.unsafeWrap(value);
    }

    public static long sentNanos(ByteString value) {
        return longAt(0, value);
    }

    public static int number(ByteString value) {
        return (int) longAt(NUMBER_OFFSET, value);
    }

    /// Reads a long at an offset within the value. The buffer's position is added, because the
    /// buffer may cover the whole message around the value.
    private static long longAt(int offset, ByteString value) {
        ByteBuffer buffer = value.asReadOnlyByteBuffer();
        return buffer.getLong(buffer.position() + offset);
    }
}
