package io.althing.store.auth;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The limits that are set for a user or a role. The same type describes a change of such limits.
///
/// @param values the value of each limit, which is above 0. In a change, the value 0 removes the
///     limit
public record UserLimits(SortedMap<UserLimit, Long> values) {
    public static final UserLimits NONE = new UserLimits(new TreeMap<>());

    /// The value of a limit that is not set. Setting this value explicitly for a user overrides the
    /// limit of the user's roles.
    public static final long UNLIMITED = Long.MAX_VALUE;

    public UserLimits {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    public static UserLimits of(UserLimit limit, long value) {
        var values = new TreeMap<UserLimit, Long>();
        values.put(limit, value);
        return new UserLimits(values);
    }

    /// Returns the value of a limit, or [#UNLIMITED] if the limit is not set.
    public long get(UserLimit limit) {
        return values.getOrDefault(limit, UNLIMITED);
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    /// Returns these limits after a change: each value in `change` replaces the current one, and 0
    /// removes the limit.
    public UserLimits with(UserLimits change) {
        var next = new TreeMap<>(values);
        next.putAll(change.values);
        next.values().removeIf(value -> value <= 0);
        return new UserLimits(next);
    }

    /// Merges two sets of limits. If both set a limit, the greater value is taken. If only one sets
    /// it, that value is taken.
    UserLimits greatest(UserLimits other) {
        var next = new TreeMap<>(values);
        other.values.forEach((limit, value) -> next.merge(limit, value, Math::max));
        return new UserLimits(next);
    }

    public ByteWriter write(ByteWriter out) {
        out.writeVarint(values.size());
        values.forEach((limit, value) -> out.writeByte(limit.number()).writeVarint(value));
        return out;
    }

    public static UserLimits read(ByteReader in) {
        var values = new TreeMap<UserLimit, Long>();
        for (int left = in.readCount(); left > 0; left--) {
            values.put(UserLimit.of(in.readByte()), in.readVarint());
        }
        return new UserLimits(values);
    }
}
