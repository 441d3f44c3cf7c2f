package io.althing.store.auth;

import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The users and roles at one position of the log, and whether authentication is enabled.
/// Immutable.
///
/// As in etcd, this state has its own revision, which grows with every change of users or roles.
public final class AuthState {
    /// The initial state: there are no users, authentication is off, and every request is allowed.
    public static final AuthState OFF = new AuthState(false, 1, Bytes.EMPTY, new TreeMap<>(), new TreeMap<>());

    private final boolean isEnabled;
    private final long revision;
    private final Bytes tokenKey;
    private final SortedMap<String, User> users;
    private final SortedMap<String, UserRole> userRoles;

    /// A cache of each user's combined permissions, filled on first use.
    private final Map<String, UserPermissions> rights = new ConcurrentHashMap<>();

    public AuthState(
            boolean isEnabled,
            long revision,
            Bytes tokenKey,
            SortedMap<String, User> users,
            SortedMap<String, UserRole> userRoles) {
        this.isEnabled = isEnabled;
        this.revision = revision;
        this.tokenKey = tokenKey;
        this.users = Collections.unmodifiableSortedMap(new TreeMap<>(users));
        this.userRoles = Collections.unmodifiableSortedMap(new TreeMap<>(userRoles));
    }

    public boolean isEnabled() {
        return isEnabled;
    }

    public long revision() {
        return revision;
    }

    /// Returns the secret with which members sign tokens. A new secret is chosen each time
    /// authentication is enabled.
    public Bytes tokenKey() {
        return tokenKey;
    }

    public SortedMap<String, User> users() {
        return users;
    }

    public SortedMap<String, UserRole> roles() {
        return userRoles;
    }

    public @Nullable User user(String name) {
        return users.get(name);
    }

    public @Nullable UserRole role(String name) {
        return userRoles.get(name);
    }

    /// Returns the combined permissions of a user's roles. A user that does not exist has no
    /// permissions.
    public UserPermissions permissions(String name) {
        User user = users.get(name);
        return user == null ? UserPermissions.NONE : rights.computeIfAbsent(name, any -> gather(user));
    }

    private UserPermissions gather(User user) {
        List<RangePermission> rangePermissions = new ArrayList<>();
        UserLimits ofRoles = UserLimits.NONE;
        for (String each : user.roles()) {
            UserRole userRole = userRoles.get(each);
            if (userRole != null) {
                rangePermissions.addAll(userRole.rangePermissions());
                ofRoles = ofRoles.greatest(userRole.limits());
            }
        }
        return new UserPermissions(
                user.roles().contains(UserRole.ROOT),
                rangePermissions,
                ofRoles.with(user.limits()),
                User.account(user.name()));
    }

    public AuthState enabled(Bytes key) {
        return new AuthState(true, revision, key, users, userRoles);
    }

    public AuthState disabled() {
        return new AuthState(false, revision + 1, Bytes.EMPTY, users, userRoles);
    }

    public AuthState with(User user) {
        TreeMap<String, User> next = new TreeMap<>(users);
        next.put(user.name(), user);
        return changed(next, userRoles);
    }

    public AuthState withoutUser(String name) {
        TreeMap<String, User> next = new TreeMap<>(users);
        next.remove(name);
        return changed(next, userRoles);
    }

    public AuthState with(UserRole userRole) {
        TreeMap<String, UserRole> next = new TreeMap<>(userRoles);
        next.put(userRole.name(), userRole);
        return changed(users, next);
    }

    /// Returns the state without this role. The role is also revoked from all users.
    public AuthState withoutRole(String name) {
        TreeMap<String, UserRole> fewer = new TreeMap<>(userRoles);
        fewer.remove(name);
        TreeMap<String, User> without = new TreeMap<>(users);
        without.replaceAll((any, user) -> user.roles().contains(name) ? user.withoutRole(name) : user);
        return changed(without, fewer);
    }

    public AuthState changed(SortedMap<String, User> nextUsers, SortedMap<String, UserRole> nextRoles) {
        return new AuthState(isEnabled, revision + 1, tokenKey, nextUsers, nextRoles);
    }
}
