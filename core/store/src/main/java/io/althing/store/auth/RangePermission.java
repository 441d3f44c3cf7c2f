package io.althing.store.auth;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A permission to read or write a range of keys.
public record RangePermission(Access access, KeyRange range) {
    /// The kind of access. The ordinals are stored on disk, so add new constants only at the end.
    public enum Access {
        READ,
        WRITE,
        READ_WRITE;

        boolean includesRead() {
            return this != WRITE;
        }

        boolean includesWrite() {
            return this != READ;
        }
    }

    /// Returns one write permission for each name, which covers exactly the key of that name.
    public static List<RangePermission> writing(List<Bytes> names) {
        return names.stream()
                .map(name -> new RangePermission(Access.WRITE, KeyRange.single(name)))
                .toList();
    }

    /// Orders permissions by the start of their range, then by its end. A range without an end
    /// comes last.
    static final Comparator<RangePermission> BY_RANGE = Comparator.comparing(
                    (RangePermission each) -> each.range.from())
            .thenComparing(each -> each.range, byEnd());

    private static Comparator<KeyRange> byEnd() {
        return (one, other) -> {
            @Nullable Bytes end = one.to();
            @Nullable Bytes otherEnd = other.to();
            if (end == null || otherEnd == null) {
                return Boolean.compare(end == null, otherEnd == null);
            }
            return end.compareTo(otherEnd);
        };
    }
}
