package io.althing.feature.redis.state.data;

import io.althing.store.data.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Estimates the number of distinct elements, with the hash function, the estimator and the stored
/// format of Redis. It reads Redis' sparse and dense formats, and writes the dense one. Not
/// thread-safe.
public final class HyperLogLog {
    public static final int REGISTERS = 1 << 14;

    private static final int INDEX_BITS = 14;
    private static final int RANK_BITS = Long.SIZE - INDEX_BITS;
    private static final int REGISTER_BITS = 6;
    private static final int HEADER_BYTES = 16;
    private static final int DENSE_BYTES = HEADER_BYTES + REGISTERS * REGISTER_BITS / 8;
    private static final byte[] MAGIC = {'H', 'Y', 'L', 'L'};

    private final byte[] registers = new byte[REGISTERS];

    /// Adds all elements of a stored estimate.
    ///
    /// @throws CommandException if the string is no such estimate
    public void merge(Bytes stored) {
        byte[] bytes = stored.array();
        if (bytes.length < HEADER_BYTES
                || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
                || (bytes[MAGIC.length] != 1 && (bytes[MAGIC.length] != 0 || bytes.length != DENSE_BYTES))) {
            throw new CommandException("WRONGTYPE Key is not a valid HyperLogLog string value.");
        }
        if (bytes[MAGIC.length] == 1) {
            mergeSparse(bytes);
            return;
        }
        for (int i = 0; i < REGISTERS; i++) {
            int at = HEADER_BYTES + i * REGISTER_BITS / 8;
            int pair = (bytes[at] & 0xFF) | (at + 1 < bytes.length ? (bytes[at + 1] & 0xFF) << 8 : 0);
            raise(i, (pair >> (i * REGISTER_BITS % 8)) & 0x3F);
        }
    }

    /// The sparse format has three kinds of runs: `00xxxxxx` and `01xxxxxx yyyyyyyy` are runs of
    /// zeros, and `1vvvvvxx` is a run of one value. Lengths and values are stored minus one.
    private void mergeSparse(byte[] bytes) {
        int index = 0;
        int at = HEADER_BYTES;
        while (at < bytes.length && index < REGISTERS) {
            int code = bytes[at++] & 0xFF;
            if (code >= 0x80) {
                int end = index + (code & 3) + 1;
                for (; index < end; index++) {
                    raise(index % REGISTERS, ((code >> 2) & 0x1F) + 1);
                }
            } else {
                index += 1 + (code >= 0x40 && at < bytes.length ? ((code & 0x3F) << 8) | (bytes[at++] & 0xFF) : code);
            }
        }
        if (index != REGISTERS || at != bytes.length) {
            throw new CommandException("INVALIDOBJ Corrupted HLL object detected");
        }
    }

    /// Adds an element, and returns whether a register has changed.
    public boolean add(Bytes element) {
        long hash = murmur(element.array());
        int index = (int) (hash & (REGISTERS - 1));
        int rank = Long.numberOfTrailingZeros((hash >>> INDEX_BITS) | (1L << RANK_BITS)) + 1;
        boolean isHigher = rank > registers[index];
        raise(index, rank);
        return isHigher;
    }

    private void raise(int index, int rank) {
        registers[index] = (byte) Math.max(registers[index], rank);
    }

    /// Computes MurmurHash64A with the seed of Redis.
    private static long murmur(byte[] bytes) {
        long factor = 0xc6a4a7935bd1e995L;
        long hash = 0xadc83b19L ^ (bytes.length * factor);
        var input = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        while (input.remaining() >= Long.BYTES) {
            long block = input.getLong() * factor;
            hash = (hash ^ ((block ^ (block >>> 47)) * factor)) * factor;
        }
        if (input.hasRemaining()) {
            for (int shift = 0; input.hasRemaining(); shift += 8) {
                hash ^= (input.get() & 0xFFL) << shift;
            }
            hash *= factor;
        }
        hash = (hash ^ (hash >>> 47)) * factor;
        return hash ^ (hash >>> 47);
    }

    /// Returns the estimate of Ertl, "New cardinality estimation algorithms for HyperLogLog
    /// sketches".
    public long count() {
        int[] histogram = new int[1 << REGISTER_BITS];
        for (byte rank : registers) {
            histogram[rank]++;
        }
        double size = REGISTERS;
        double sum = size * tau((size - histogram[RANK_BITS + 1]) / size);
        for (int rank = RANK_BITS; rank >= 1; rank--) {
            sum = (sum + histogram[rank]) / 2;
        }
        sum += size * sigma(histogram[0] / size);
        return Math.round(0.5 / StrictMath.log(2) * size * size / sum);
    }

    private static double sigma(double share) {
        if (share == 1) {
            return Double.POSITIVE_INFINITY;
        }
        double power = share;
        double sum = share;
        for (double weight = 1, before = -1; sum != before; weight *= 2) {
            before = sum;
            power *= power;
            sum += power * weight;
        }
        return sum;
    }

    private static double tau(double share) {
        if (share == 0 || share == 1) {
            return 0;
        }
        double root = share;
        double sum = 1 - share;
        for (double weight = 0.5, before = -1; sum != before; weight /= 2) {
            before = sum;
            root = StrictMath.sqrt(root);
            sum -= (1 - root) * (1 - root) * weight;
        }
        return sum / 3;
    }

    /// Returns the dense format, with a header that marks its cached count as outdated.
    public Bytes encode() {
        byte[] bytes = Arrays.copyOf(MAGIC, DENSE_BYTES);
        bytes[HEADER_BYTES - 1] = (byte) 0x80;
        for (int i = 0; i < REGISTERS; i++) {
            int at = HEADER_BYTES + i * REGISTER_BITS / 8;
            int pair = registers[i] << (i * REGISTER_BITS % 8);
            bytes[at] = (byte) (bytes[at] | pair);
            if (pair > 0xFF) {
                bytes[at + 1] = (byte) (pair >> 8);
            }
        }
        return Bytes.wrap(bytes);
    }
}
