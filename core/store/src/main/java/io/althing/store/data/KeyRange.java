package io.althing.store.data;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The keys from `from` (inclusive) to `to` (exclusive); without `to`, all keys from `from` on.
/// Empty when `to` is not above `from`.
public record KeyRange(Bytes from, @Nullable Bytes to) {
    /// Returns the range of exactly one key.
    public static KeyRange single(Bytes key) {
        return new KeyRange(key, Bytes.wrap(Arrays.copyOf(key.array(), key.length() + 1)));
    }

    /// Returns the range of all keys that begin with the prefix. An empty prefix covers all keys.
    public static KeyRange prefix(Bytes prefix) {
        int end = prefix.length();
        while (end > 0 && prefix.array()[end - 1] == (byte) 0xFF) {
            end--;
        }
        if (end == 0) {
            return new KeyRange(prefix, null);
        }
        byte[] to = Arrays.copyOf(prefix.array(), end);
        to[end - 1]++;
        return new KeyRange(prefix, Bytes.wrap(to));
    }

    public boolean isSingle() {
        return to != null
                && to.length() == from.length() + 1
                && to.array()[from.length()] == 0
                && Arrays.equals(to.array(), 0, from.length(), from.array(), 0, from.length());
    }

    public boolean contains(Bytes key) {
        return key.compareTo(from) >= 0 && (to == null || key.compareTo(to) < 0);
    }

    public boolean isEmpty() {
        return to != null && to.compareTo(from) <= 0;
    }

    /// Returns the keys that are in both ranges. The result is empty if they do not overlap.
    public KeyRange intersection(KeyRange other) {
        boolean endsFirst = to != null && (other.to == null || to.compareTo(other.to) <= 0);
        return new KeyRange(from.compareTo(other.from) >= 0 ? from : other.from, endsFirst ? to : other.to);
    }

    /// Returns whether both ranges have a key in common.
    public boolean overlaps(KeyRange other) {
        return contains(other.from) && !other.isEmpty() || other.contains(from) && !isEmpty();
    }
}
