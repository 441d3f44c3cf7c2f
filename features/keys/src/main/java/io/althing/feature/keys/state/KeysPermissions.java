package io.althing.feature.keys.state;

import io.althing.store.auth.PermissionSpace;
import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// The permissions that transactions over keys need.

public final class KeysPermissions {
    /// The permission key that every client of sharded keys must be allowed to write, because these
    /// clients finish each other's transactions.
    public static final Bytes PROTOCOL = Bytes.utf8("shards/transactions");

    private static final Bytes SHARDED = Bytes.utf8("shards/keys/");

    private KeysPermissions() {}

    /// Returns the range of permission keys for a range of ordinary or sharded keys. Ordinary keys
    /// are their own permission keys, and sharded keys get the prefix `shards/keys/`.
    public static KeyRange rangeOf(boolean isSharded, KeyRange range) {
        return !isSharded
                ? range
                : new KeyRange(
                        prefixed(range.from()),
                        range.to() instanceof Bytes to
                                ? prefixed(to)
                                : KeyRange.prefix(SHARDED).to());
    }

    /// Returns the space of the ranges from [#rangeOf].
    public static PermissionSpace spaceOf(boolean isSharded) {
        return isSharded ? PermissionSpace.PREFIXED : PermissionSpace.KEYS;
    }

    private static Bytes prefixed(Bytes key) {
        byte[] joined = Arrays.copyOf(SHARDED.array(), SHARDED.length() + key.length());
        System.arraycopy(key.array(), 0, joined, SHARDED.length(), key.length());
        return Bytes.wrap(joined);
    }

    /// Returns the permissions that a caller needs to commit or roll back a transaction. If the
    /// transaction has locked sharded keys for its commit, the outcome also decides those writes,
    /// so the caller must be allowed to write [#PROTOCOL]. Otherwise no permission is needed. From
    /// feature level 3 on, [PrivateIds] checks this, because only it knows the stored id.
    static List<RangePermission> toDecide(KeyspaceView keys, TxId transaction) {
        return keys.featureLevel() >= FeatureLevel.THIRD
                        || KeysTables.PREWRITERS.where(transaction).isEmpty(keys)
                ? List.of()
                : RangePermission.writing(List.of(PROTOCOL));
    }

    static List<RangePermission> of(boolean isSharded, ReadSet reads, Stream<Bytes> written) {
        var needed = new ArrayList<>(RangePermission.writing(isSharded ? List.of(PROTOCOL) : List.of()));
        reads.ranges()
                .forEach(range ->
                        needed.add(spaceOf(isSharded).needed(RangePermission.Access.READ, rangeOf(isSharded, range))));
        written.forEach(key -> needed.add(
                spaceOf(isSharded).needed(RangePermission.Access.WRITE, rangeOf(isSharded, KeyRange.single(key)))));
        return needed;
    }
}
