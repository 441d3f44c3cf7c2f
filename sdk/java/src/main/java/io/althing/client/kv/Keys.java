package io.althing.client.kv;

import com.google.protobuf.ByteString;

/// One key, or a range of keys.
///
/// @param from the first key
/// @param end the end of the range, exclusive, in etcd's encoding: empty for `from` alone, one zero
///     byte for no end
public record Keys(Bytes from, Bytes end) {
    private static final Bytes ZERO = Bytes.of(new byte[] {0});

    public Keys {
        if (from.isEmpty()) {
            throw new IllegalArgumentException("a key must not be empty; for all keys use Keys.all()");
        }
    }

    public static Keys one(Bytes key) {
        return new Keys(key, Bytes.EMPTY);
    }

    public static Keys one(String key) {
        return one(Bytes.of(key));
    }

    /// Returns the range of all keys that begin with `prefix`. An empty prefix selects all keys.
    public static Keys prefix(Bytes prefix) {
        return prefix.isEmpty() ? all() : new Keys(prefix, after(prefix.toByteString()));
    }

    public static Keys prefix(String prefix) {
        return prefix(Bytes.of(prefix));
    }

    /// Returns the range from `from`, inclusive, to `end`, exclusive.
    ///
    /// @throws IllegalArgumentException unless `from` is less than `end`
    public static Keys between(Bytes from, Bytes end) {
        if (end.compareTo(from) <= 0) {
            throw new IllegalArgumentException("there is no key between " + from + " and " + end);
        }
        return new Keys(from, end);
    }

    /// Returns the range of all keys that are greater than or equal to `from`.
    public static Keys from(Bytes from) {
        return new Keys(from, ZERO);
    }

    public static Keys all() {
        return new Keys(ZERO, ZERO);
    }

    public boolean contains(Bytes key) {
        if (end.isEmpty()) {
            return key.equals(from);
        }
        return key.compareTo(from) >= 0 && (end.equals(ZERO) || key.compareTo(end) < 0);
    }

    boolean isOne() {
        return end.isEmpty();
    }

    /// Returns the part of this range after `last`.
    Keys after(Bytes last) {
        return new Keys(last.plus(ZERO), end);
    }

    private static Bytes after(ByteString prefix) {
        for (int i = prefix.size() - 1; i >= 0; i--) {
            int each = prefix.byteAt(i) & 0xff;
            if (each < 0xff) {
                byte[] array = prefix.substring(0, i + 1).toByteArray();
                array[i] = (byte) (each + 1);
                return Bytes.of(array);
            }
        }
        return ZERO;
    }
}
