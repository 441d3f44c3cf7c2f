package io.althing.store.auth;

import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A named set of permissions. The permissions are sorted by key range, and each range occurs at
/// most once, with all the features to which it applies.
///
/// @param limits the limits that apply separately to each user with this role
/// @param derivation says where further permissions of this role are stored; null if it has none
/// @param teamId in a [Team#ownRole], tells the team apart from earlier teams of its name. It is 0 in
///     other roles, and for a team that was created at feature level 1 or imported from a snapshot file
public record UserRole(
        String name,
        List<RangePermission> rangePermissions,
        UserLimits limits,
        @Nullable Derivation derivation,
        long teamId) {
    /// The name of the role that allows everything. It can be granted even if no role of this name
    /// has been created.
    public static final String ROOT = "root";

    /// Refers to permissions that a module has computed for a role and keeps in its own keyspace;
    /// see [DerivedRoles].
    ///
    /// @param module the number of the module
    /// @param digest a hash of the permissions, so that the role changes whenever they do
    public record Derivation(int module, long digest) {
        public static Derivation of(int module, List<RangePermission> permissions) {
            var out = new ByteWriter(256);
            for (RangePermission each : permissions) {
                Bytes to = each.range().to();
                out.writeByte(each.access().ordinal())
                        .writeBytes(each.range().from())
                        .writeBytes(to == null ? Bytes.EMPTY : to);
                each.features().forEach(out::writeText);
            }
            return new Derivation(module, User.digest(out.toByteArray()));
        }
    }

    public UserRole {
        rangePermissions = List.copyOf(rangePermissions);
    }

    /// Creates a role without limits.
    public UserRole(String name, List<RangePermission> rangePermissions) {
        this(name, rangePermissions, UserLimits.NONE, null, 0);
    }

    public UserRole withLimits(UserLimits next) {
        return new UserRole(name, rangePermissions, next, derivation, teamId);
    }

    UserRole withPermissions(List<RangePermission> next) {
        return new UserRole(name, next, limits, derivation, teamId);
    }

    /// Returns the role with this permission, which replaces the one for the same range.
    public UserRole with(RangePermission rangePermission) {
        List<RangePermission> next = new ArrayList<>(without(rangePermission.range()).rangePermissions);
        next.add(rangePermission);
        next.sort(RangePermission.BY_RANGE);
        return new UserRole(name, next, limits, derivation, teamId);
    }

    /// Returns the role with those of these permissions for whose ranges it has none yet.
    UserRole withMissing(List<RangePermission> permissions) {
        var next = new TreeSet<>(RangePermission.BY_RANGE);
        next.addAll(rangePermissions);
        next.addAll(permissions);
        return new UserRole(name, List.copyOf(next), limits, derivation, teamId);
    }

    public UserRole without(KeyRange range) {
        return new UserRole(
                name,
                rangePermissions.stream()
                        .filter(each -> !each.range().equals(range))
                        .toList(),
                limits,
                derivation,
                teamId);
    }

    public boolean has(KeyRange range) {
        return rangePermissions.stream().anyMatch(each -> each.range().equals(range));
    }
}
