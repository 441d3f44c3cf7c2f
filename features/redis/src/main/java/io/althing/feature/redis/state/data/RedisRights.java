package io.althing.feature.redis.state.data;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The Redis keys and channels that a caller may use, as the ranges of permission keys that the
/// caller's roles grant.
///
/// A script chooses its keys while it runs, which is after the store has checked the permissions of
/// the operation. So an operation carries all of its caller's ranges. The store checks that the
/// caller still has these ranges, and each command checks that its keys are within them.
public record RedisRights(List<Granted> ranges) {
    /// The prefix of the permission key of a Redis key. The key's name follows it, regardless of
    /// the database.
    public static final String KEYS = "redis/keys/";

    /// The prefix of the permission key of a channel. The channel's name follows it.
    public static final String CHANNELS = "redis/channels/";

    private static final KeyRange WHOLE = KeyRange.prefix(Bytes.utf8("redis/"));
    private static final Bytes END = Objects.requireNonNull(WHOLE.to());

    public static final RedisRights ALL = new RedisRights(List.of(new Granted(WHOLE.from(), END, true, true)));

    /// A range of permission keys, from `from` (inclusive) to `to` (exclusive), with the access
    /// that is granted for it.
    public record Granted(Bytes from, Bytes to, boolean isReadable, boolean isWritable) {}

    /// Returns the current rights of a caller.
    public static RedisRights of(AuthState auth, Caller caller) {
        if (!auth.isEnabled()) {
            return ALL;
        }
        User user = caller.user() == null ? null : auth.user(caller.user());
        if (user == null || !auth.knows(caller)) {
            return new RedisRights(List.of());
        }
        if (auth.permissions(user.name()).isRoot()) {
            return ALL;
        }
        return new RedisRights(user.roles().stream()
                .flatMap(name ->
                        auth.role(name) instanceof UserRole role ? role.rangePermissions().stream() : Stream.empty())
                .filter(each -> each.appliesTo(PermissionSpace.PREFIXED))
                .map(RedisRights::clipped)
                .filter(each -> each.from.compareTo(each.to) < 0)
                .distinct()
                .toList());
    }

    private static Granted clipped(RangePermission permission) {
        KeyRange range = permission.range();
        return new Granted(
                range.from().compareTo(WHOLE.from()) < 0 ? WHOLE.from() : range.from(),
                range.to() == null || range.to().compareTo(END) > 0 ? END : range.to(),
                permission.access() != RangePermission.Access.WRITE,
                permission.access() != RangePermission.Access.READ);
    }

    /// Returns the permissions that a caller needs to claim these rights.
    public List<RangePermission> permissions() {
        var permissions = new ArrayList<RangePermission>();
        for (Granted each : ranges) {
            if (each.isReadable) {
                permissions.add(new RangePermission(RangePermission.Access.READ, new KeyRange(each.from, each.to)));
            }
            if (each.isWritable) {
                permissions.add(new RangePermission(RangePermission.Access.WRITE, new KeyRange(each.from, each.to)));
            }
        }
        return permissions;
    }

    /// Returns the permission key for the name of a Redis key or a channel.
    ///
    /// @param kind [#KEYS] or [#CHANNELS]
    public static Bytes keyOf(String kind, Bytes name) {
        byte[] key = Arrays.copyOf(Bytes.utf8(kind).array(), kind.length() + name.length());
        System.arraycopy(name.array(), 0, key, kind.length(), name.length());
        return Bytes.wrap(key);
    }

    /// Returns whether these rights allow reading or writing a key or a channel.
    ///
    /// @param kind [#KEYS] or [#CHANNELS]
    public boolean allows(String kind, Bytes name, boolean isWrite) {
        return equals(ALL) || covers(KeyRange.single(keyOf(kind, name)), isWrite);
    }

    public boolean allowsAllKeys(boolean isWrite) {
        return allowsKeys("", isWrite);
    }

    /// Returns whether these rights allow reading or writing all keys that begin with a prefix.
    public boolean allowsKeys(String prefix, boolean isWrite) {
        return covers(KeyRange.prefix(Bytes.utf8(KEYS + prefix)), isWrite);
    }

    private boolean covers(KeyRange range, boolean isWrite) {
        Bytes to = Objects.requireNonNull(range.to());
        return ranges.stream()
                .anyMatch(each -> (isWrite ? each.isWritable : each.isReadable)
                        && each.from.compareTo(range.from()) <= 0
                        && each.to.compareTo(to) >= 0);
    }
}
