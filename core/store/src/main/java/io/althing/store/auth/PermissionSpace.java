package io.althing.store.auth;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;

/// A set of names against which permissions are checked. The same text in two spaces names two
/// unrelated things, such as the etcd key `service/web`, the lock `service/web` and the service
/// `web`.
///
/// Clients choose any name for a key or a lock, so each of these two features needs its own space.
/// All other features can share one, because their names begin with different prefixes.
public enum PermissionSpace {
    /// The keys of etcd's API, including those of its locks and elections.
    KEYS,
    /// The native locks, semaphores, elections, barriers, counters, rates and pools of ids.
    COORDINATION,
    /// The names whose prefix identifies their feature, such as `topic/orders`. A permission that
    /// names such a feature is accepted only if its range has no names of another one.
    PREFIXED;

    public static final String KEYS_FEATURE = "keys";
    public static final String COORDINATION_FEATURE = "coordination";

    /// The prefix of the etcd keys in which members count the crashes of controllers.
    public static final String CRASHES_PREFIX = "althing/crashes/";

    /// The etcd keys that hold data of other features. A permission for the feature `keys` leaves
    /// them out, and a permission for the feature that owns them includes them.
    public static final List<KeyRange> SYSTEM_KEYS =
            List.of(KeyRange.prefix(Bytes.utf8(CRASHES_PREFIX)), KeyRange.prefix(Bytes.utf8(StoredAccessKeys.PREFIX)));

    /// Returns the space that has the names of a feature.
    public static PermissionSpace ofFeature(String feature) {
        return switch (feature) {
            case KEYS_FEATURE -> KEYS;
            case COORDINATION_FEATURE -> COORDINATION;
            default -> PREFIXED;
        };
    }

    /// Returns the permission that a request needs to access a range of names in this space.
    public RangePermission needed(RangePermission.Access access, KeyRange range) {
        return new RangePermission(
                access,
                range,
                switch (this) {
                    case KEYS -> List.of(KEYS_FEATURE);
                    case COORDINATION -> List.of(COORDINATION_FEATURE);
                    case PREFIXED -> List.of();
                });
    }

    /// Returns the permissions that a request needs to write these names of this space.
    public List<RangePermission> writing(List<Bytes> names) {
        return names.stream()
                .map(name -> needed(RangePermission.Access.WRITE, KeyRange.single(name)))
                .toList();
    }
}
