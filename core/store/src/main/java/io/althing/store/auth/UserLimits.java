package io.althing.store.auth;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The limits that are set for a user or a role, or a change of them.
///
/// @param values each above 0; in a change, 0 removes a limit
public record UserLimits(SortedMap<UserLimit, Long> values) {
    public static final UserLimits NONE = new UserLimits(new TreeMap<>());

    /// The value of a limit that is not set. As a value that is set, it lifts the limit of a role.
    public static final long UNLIMITED = Long.MAX_VALUE;

    public UserLimits {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    public static UserLimits of(UserLimit limit, long value) {
        var values = new TreeMap<UserLimit, Long>();
        values.put(limit, value);
        return new UserLimits(values);
    }

    /// Returns [#UNLIMITED] for a limit that is not set.
    public long get(UserLimit limit) {
        return values.getOrDefault(limit, UNLIMITED);
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    /// Returns these limits, with those of the change in place of their own.
    public UserLimits with(UserLimits change) {
        var next = new TreeMap<>(values);
        next.putAll(change.values);
        next.values().removeIf(value -> value <= 0);
        return new UserLimits(next);
    }

    /// Returns the greater value of each limit that both set, and those that only one sets.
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
