package io.althing.feature.consul.state.acl;

import io.althing.platform.encoding.Since;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.Objects;

/// The stored permissions of a cluster role that represents the links of some tokens. A few large
/// policies can be combined in thousands of ways, so these permissions are kept on disk, and the
/// store caches only those in use.
///
/// @param hasFeatures whether each permission applies only to the feature of its names. Permissions
///     from below feature level 3 apply to all features
public record RolePermissions(List<Range> ranges, @Since(3) boolean hasFeatures) {
    /// The names from `from` (inclusive) to `to` (exclusive), which may all be read.
    public record Range(Bytes from, Bytes to, boolean isWritable) {
        private String feature() {
            String name = from.toString();
            return name.startsWith("service/") || name.startsWith("node/") ? "registry" : "consul";
        }
    }

    /// @param permissions the result of [AclRule#permissions]
    static RolePermissions of(List<RangePermission> permissions, boolean hasFeatures) {
        return new RolePermissions(
                permissions.stream()
                        .map(each -> new Range(
                                each.range().from(),
                                Objects.requireNonNull(each.range().to()),
                                each.access() != Access.READ))
                        .toList(),
                hasFeatures);
    }

    List<RangePermission> permissions() {
        return ranges.stream()
                .map(each -> new RangePermission(
                        each.isWritable ? Access.READ_WRITE : Access.READ,
                        new KeyRange(each.from, each.to),
                        hasFeatures ? List.of(each.feature()) : List.of()))
                .toList();
    }

    /// Returns the permissions of a cluster role, or an empty list if no token uses the role.
    public static List<RangePermission> read(KeyspaceView keys, String role) {
        RolePermissions stored = AclTables.PERMISSIONS.get(keys, role);
        return stored == null ? List.of() : stored.permissions();
    }
}
