package io.althing.store.auth;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Loads and caches the permissions of users who have derived roles. A module computes such a role
/// from its own data and stores the permissions in its keyspace, so that they need no heap beyond
/// this cache. Consul's tokens have derived roles. Thread-safe.
///
/// The key of the cache contains a digest of the permissions, so an entry cannot become stale.
public final class DerivedRoles {
    /// Reads the permissions of a derived role from the keyspace of its module.
    public interface Source {
        /// Returns the permissions, or an empty list if the role no longer exists.
        List<RangePermission> permissionsOfRole(int module, String role);
    }

    /// For a state that belongs to no store. Derived roles grant nothing there.
    static final DerivedRoles NONE = new DerivedRoles(0, (_, _) -> List.of());

    /// The heap that a permission takes besides its two keys.
    private static final int PERMISSION_BYTES = 160;

    private record Cached(GrantedRanges ranges, long bytes) {}

    private final long bytesMax;
    private final Source published;

    /// The merged permissions by the roles of a user, with the least recently used first.
    @GuardedBy("this")
    private final LinkedHashMap<List<UserRole>, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);

    @GuardedBy("this")
    private long bytes;

    /// @param bytesMax the heap for the cache. The newest entry is kept even if it is larger
    /// @param published reads from the latest published state
    public DerivedRoles(long bytesMax, Source published) {
        this.bytesMax = bytesMax;
        this.published = published;
    }

    Source published() {
        return published;
    }

    /// Returns all permissions of a role, also the stored ones. This may wait for the disk.
    public List<RangePermission> permissionsOf(UserRole role) {
        List<RangePermission> all = new ArrayList<>(role.rangePermissions());
        if (role.derivation() instanceof UserRole.Derivation derivation) {
            all.addAll(published.permissionsOfRole(derivation.module(), role.name()));
        }
        return all;
    }

    /// Returns how much heap the cache takes now, in bytes.
    public synchronized long usedBytes() {
        return bytes;
    }

    /// Returns what the roles grant together. A miss of the cache may wait for the disk.
    ///
    /// A reader may still hold the roles of an older state, while `source` already has newer
    /// permissions. It then gets the newer ones, and they are not cached under the old digest.
    GrantedRanges rangesOf(List<UserRole> roles, Source source) {
        if (find(roles) instanceof Cached cached) {
            return cached.ranges;
        }
        List<RangePermission> all = new ArrayList<>();
        boolean isCurrent = true;
        for (UserRole role : roles) {
            all.addAll(role.rangePermissions());
            if (role.derivation() instanceof UserRole.Derivation derivation) {
                List<RangePermission> stored = source.permissionsOfRole(derivation.module(), role.name());
                isCurrent &= derivation.equals(UserRole.Derivation.of(derivation.module(), stored));
                all.addAll(stored);
            }
        }
        var ranges = GrantedRanges.of(all);
        if (isCurrent) {
            keep(roles, new Cached(ranges, bytesOf(all)));
        }
        return ranges;
    }

    private static long bytesOf(List<RangePermission> permissions) {
        return PERMISSION_BYTES
                + permissions.stream()
                        .mapToLong(each ->
                                PERMISSION_BYTES + 2L * each.range().from().length())
                        .sum();
    }

    private synchronized @Nullable Cached find(List<UserRole> roles) {
        return cache.get(roles);
    }

    private synchronized void keep(List<UserRole> roles, Cached cached) {
        if (cache.putIfAbsent(roles, cached) == null) {
            bytes += cached.bytes;
        }
        while (bytes > bytesMax && cache.size() > 1) {
            bytes -= cache.pollFirstEntry().getValue().bytes;
        }
    }
}
