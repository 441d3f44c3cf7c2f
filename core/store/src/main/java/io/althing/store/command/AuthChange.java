package io.althing.store.command;

import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserLimits;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;

/// A command that changes users or roles, or switches authentication on or off. While
/// authentication is on, only root may send these commands.
public sealed interface AuthChange extends Command {
    /// Switches authentication on.
    ///
    /// @param tokenKey a random secret for signing tokens, chosen by the member that proposes the
    ///     command
    record Enable(Bytes tokenKey) implements AuthChange {}

    record Disable() implements AuthChange {}

    /// Creates a user.
    ///
    /// @param passwordHash the hash, never the password itself; empty for a user without a password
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
