package io.althing.store.command;

import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserLimits;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;

/// Changes of users, roles and authentication. While authentication is on only root is allowed to
/// make them.
public sealed interface AuthChange extends Command {
    /// @param tokenKey random, chosen by the proposing member
    record Enable(Bytes tokenKey) implements AuthChange {}

    record Disable() implements AuthChange {}

    /// @param passwordHash never the password; empty for a user without one
    record AddUser(String name, String passwordHash) implements AuthChange {}

    record DeleteUser(String name) implements AuthChange {}

    record ChangePassword(String name, String passwordHash) implements AuthChange {}

    record GrantRole(String user, String role) implements AuthChange {}

    record RevokeRole(String user, String role) implements AuthChange {}

    record AddRole(String name) implements AuthChange {}

    record DeleteRole(String name) implements AuthChange {}

    record GrantPermission(String role, RangePermission rangePermission) implements AuthChange {}

    record RevokePermission(String role, KeyRange range) implements AuthChange {}

    /// Changes some limits of a user.
    record LimitUser(String name, UserLimits change) implements AuthChange {}

    /// Changes some limits of a role.
    record LimitRole(String name, UserLimits change) implements AuthChange {}
}
