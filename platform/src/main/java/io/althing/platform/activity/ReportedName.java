package io.althing.platform.activity;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import java.util.Arrays;
import java.util.Comparator;

/// A name that a client uses in one way.
///
/// @param name cut to [#BYTES_MAX] by [#of]
/// @param isPrefix whether the use concerns names that begin with `name`
public record ReportedName(UseType type, NameKind kind, Bytes name, boolean isPrefix)
        implements Comparable<ReportedName> {
    @Limit(
            of = "name in the record of use",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "it is cut, and counts as a prefix")
    public static final int BYTES_MAX = 512;

    private static final int WORD_LENGTH_MIN = 4;

    private static final Comparator<ReportedName> ORDER = Comparator.comparing(ReportedName::name)
            .thenComparing(ReportedName::type)
            .thenComparing(each -> each.kind.label())
            .thenComparing(ReportedName::isPrefix);

    /// Creates a name, and cuts it if it is too long.
    public static ReportedName of(UseType type, NameKind kind, Bytes name, boolean isPrefix) {
        return name.length() <= BYTES_MAX
                ? new ReportedName(type, kind, name, isPrefix)
                : new ReportedName(type, kind, Bytes.wrap(Arrays.copyOf(name.array(), BYTES_MAX)), true);
    }

    /// Creates the name for a range. That is its only key, or else the longest prefix that all of its
    /// keys have.
    public static ReportedName of(UseType type, NameKind kind, KeyRange range) {
        Bytes to = range.to();
        if (to == null || range.isSingle()) {
            return of(type, kind, to == null ? Bytes.EMPTY : range.from(), to == null);
        }
        byte[] from = range.from().array();
        int common = Arrays.mismatch(from, to.array());
        common = common < 0 ? from.length : common;
        // The range of the prefix `app/` ends at `app0`.
        boolean endsAfterPrefix =
                common == to.length() - 1 && common < from.length && (byte) (from[common] + 1) == to.array()[common];
        return of(type, kind, Bytes.wrap(Arrays.copyOf(from, endsAfterPrefix ? common + 1 : common)), true);
    }

    /// Returns whether `name` begins with `prefix`.
    public static boolean startsWith(Bytes name, Bytes prefix) {
        int length = prefix.length();
        return name.length() >= length && Arrays.equals(name.array(), 0, length, prefix.array(), 0, length);
    }

    /// Returns the length of the first segment of a name. The segment ends with a slash or a colon,
    /// or before a digit, because numbers are usually ids. Returns 0 if there is no such end.
    public static int firstSegmentLength(Bytes name) {
        byte[] bytes = name.array();
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] >= '0' && bytes[i] <= '9') {
                // A few letters before a digit are usually the beginning of a random id.
                return i < WORD_LENGTH_MIN ? 0 : i;
            }
            if (i > 0 && isSeparator(bytes[i])) {
                return i + 1;
            }
        }
        return 0;
    }

    /// Returns the length of a name up to and including its last slash or colon, or else 0. A
    /// separator at the very end does not count.
    public static int parentLength(Bytes name) {
        int end = Math.max(name.length() - 1, 0);
        while (end > 0 && !isSeparator(name.array()[end - 1])) {
            end--;
        }
        return end;
    }

    private static boolean isSeparator(byte each) {
        return each == '/' || each == ':';
    }

    /// With an order, a hash table stays fast even if a client chooses names that collide.
    @Override
    public int compareTo(ReportedName other) {
        return ORDER.compare(this, other);
    }
}
