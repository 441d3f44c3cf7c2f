package io.althing.store.auth;

import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.List;

/// A named set of permissions, at most one for each range, in order of their ranges.
///
/// @param limits for each user with this role by itself
public record UserRole(String name, List<RangePermission> rangePermissions, UserLimits limits) {
    /// Users with this role are allowed everything; it need not exist as a record.
    public static final String ROOT = "root";

    public UserRole {
        rangePermissions = List.copyOf(rangePermissions);
    }

    /// A role without limits.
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
