package io.althing.store.data;

/// Packs several booleans into one byte, and reads booleans and enum constants from single bytes.
public final class Flags {
    private Flags() {}

    public static int of(boolean... bits) {
        int flags = 0;
        for (int i = 0; i < bits.length; i++) {
            flags |= bits[i] ? 1 << i : 0;
        }
        return flags;
    }

    public static int read(ByteReader in, int bits) {
        int flags = in.readByte();
        if (flags >= 1 << bits) {
            throw new UnreadableDataException("unknown flags: " + flags);
        }
        return flags;
    }

    public static boolean has(int flags, int bit) {
        return (flags & 1 << bit) != 0;
    }

    /// Reads an enum constant by its ordinal. The ordinals are stored on disk, so add new constants
    /// only at the end of such an enum.
    public static <T> T readEnum(T[] constants, ByteReader in) {
        int ordinal = in.readByte();
        if (ordinal >= constants.length) {
            throw new UnreadableDataException("unknown constant: " + ordinal);
        }
        return constants[ordinal];
    }
}
