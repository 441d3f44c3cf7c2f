package io.althing.store;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult.Failure;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Applies changes of users and roles, by the rules of etcd's auth store.
final class AuthApplier {
    private final PendingState pendingState;

    AuthApplier(PendingState pendingState) {
        this.pendingState = pendingState;
    }

    /// Applies a change. Returns the reason if the change is refused, or null if it succeeds.
    @Nullable
    Failure apply(AuthChange command) {
        AuthState authState = pendingState.auth();
        return switch (command) {
            case AuthChange.Enable enable -> enable(authState, enable);
            case AuthChange.Disable _ -> authState.isEnabled() ? done(authState.disabled()) : null;
            case AuthChange.AddUser(var name, var hash) ->
                authState.user(name) != null
                        ? Failure.USER_EXISTS
                        : done(authState.with(new User(name, hash, authState.revision() + 1, new TreeSet<>())));
            case AuthChange.DeleteUser(var name) -> deleteUser(authState, name);
            case AuthChange.ChangePassword(var name, var hash) -> {
                User user = authState.user(name);
                yield user == null
                        ? Failure.USER_NOT_FOUND
                        : done(authState.with(user.withPassword(hash, authState.revision() + 1)));
            }
            case AuthChange.GrantRole(var name, var role) -> grantRole(authState, name, role);
            case AuthChange.RevokeRole(var name, var role) -> revokeRole(authState, name, role);
            case AuthChange.AddRole(var name) ->
                authState.role(name) != null
                        ? Failure.ROLE_EXISTS
                        : done(authState.with(new UserRole(name, List.of())));
            case AuthChange.DeleteRole(var name) -> deleteRole(authState, name);
            case AuthChange.GrantPermission(var name, var rangePermission) -> {
                UserRole userRole = authState.role(name);
                yield userRole == null ? Failure.ROLE_NOT_FOUND : done(authState.with(userRole.with(rangePermission)));
            }
            case AuthChange.RevokePermission revoke -> revokePermission(authState, revoke);
            case AuthChange.LimitUser(var name, var change) -> {
                User user = authState.user(name);
                yield user == null
                        ? Failure.USER_NOT_FOUND
                        : done(authState.with(user.withLimits(user.limits().with(change))));
            }
            case AuthChange.LimitRole(var name, var change) -> {
                UserRole role = authState.role(name);
                yield role == null
                        ? Failure.ROLE_NOT_FOUND
                        : done(authState.with(role.withLimits(role.limits().with(change))));
            }
        };
    }

    private @Nullable Failure done(AuthState next) {
        pendingState.auth(next);
        return null;
    }

    private @Nullable Failure enable(AuthState authState, AuthChange.Enable enable) {
        if (authState.isEnabled()) {
            // A state that was restored from a backup has no token key, because backups must not contain it. Set
            // the key now.
            return authState.tokenKey().isEmpty() ? done(authState.enabled(enable.tokenKey())) : null;
        }
        User root = authState.user(User.ROOT);
        if (root == null) {
            return Failure.ROOT_USER_MISSING;
        }
        return root.roles().contains(UserRole.ROOT)
                ? done(authState.enabled(enable.tokenKey()))
                : Failure.ROOT_ROLE_NOT_GRANTED;
    }

    private @Nullable Failure deleteUser(AuthState authState, String name) {
        if (authState.isEnabled() && name.equals(User.ROOT)) {
            return Failure.ROOT_REQUIRED;
        }
        return authState.user(name) == null ? Failure.USER_NOT_FOUND : done(authState.withoutUser(name));
    }

    private @Nullable Failure grantRole(AuthState authState, String name, String role) {
        User user = authState.user(name);
        if (user == null) {
            return Failure.USER_NOT_FOUND;
        }
        if (!role.equals(UserRole.ROOT) && authState.role(role) == null) {
            return Failure.ROLE_NOT_FOUND;
        }
        return user.roles().contains(role) ? null : done(authState.with(user.withRole(role)));
    }

    private @Nullable Failure revokeRole(AuthState authState, String name, String role) {
        if (authState.isEnabled() && name.equals(User.ROOT) && role.equals(UserRole.ROOT)) {
            return Failure.ROOT_REQUIRED;
        }
        User user = authState.user(name);
        if (user == null) {
            return Failure.USER_NOT_FOUND;
        }
        return user.roles().contains(role) ? done(authState.with(user.withoutRole(role))) : Failure.ROLE_NOT_GRANTED;
    }

    private @Nullable Failure deleteRole(AuthState authState, String name) {
        if (authState.isEnabled() && name.equals(UserRole.ROOT)) {
            return Failure.ROOT_REQUIRED;
        }
        return authState.role(name) == null ? Failure.ROLE_NOT_FOUND : done(authState.withoutRole(name));
    }

    private @Nullable Failure revokePermission(AuthState authState, AuthChange.RevokePermission revoke) {
        UserRole userRole = authState.role(revoke.role());
        if (userRole == null) {
            return Failure.ROLE_NOT_FOUND;
        }
        return userRole.has(revoke.range())
                ? done(authState.with(userRole.without(revoke.range())))
                : Failure.PERMISSION_NOT_GRANTED;
    }
}
