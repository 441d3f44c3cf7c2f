package io.althing.store.auth;

import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.List;

/// A named set of permissions. The permissions are sorted by key range, and each range occurs at
/// most once.
///
/// @param limits the limits that apply separately to each user with this role
public record UserRole(String name, List<RangePermission> rangePermissions, UserLimits limits) {
    /// The name of the role that allows everything. It can be granted even if no role of this name
    /// has been created.
    public static final String ROOT = "root";

    public UserRole {
        rangePermissions = List.copyOf(rangePermissions);
    }

    /// Creates a role without limits.
    public UserRole(String name, List<RangePermission> rangePermissions) {
        this(name, rangePermissions, UserLimits.NONE);
    }

    public UserRole withLimits(UserLimits next) {
        return new UserRole(name, rangePermissions, next);
    }

    /// Returns the role with this permission, which replaces the one for the same range.
    public UserRole with(RangePermission rangePermission) {
        List<RangePermission> next = new ArrayList<>(without(rangePermission.range()).rangePermissions);
        next.add(rangePermission);
        next.sort(RangePermission.BY_RANGE);
        return new UserRole(name, next, limits);
    }

    public UserRole without(KeyRange range) {
        return new UserRole(
                name,
                rangePermissions.stream()
                        .filter(each -> !each.range().equals(range))
                        .toList(),
                limits);
    }

    public boolean has(KeyRange range) {
        return rangePermissions.stream().anyMatch(each -> each.range().equals(range));
    }
}
