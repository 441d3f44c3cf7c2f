package io.althing.store;

import io.althing.store.auth.AccessToken;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.DeletedNames;
import io.althing.store.auth.StoredAccessKeys;
import io.althing.store.auth.Team;
import io.althing.store.auth.TeamChanges;
import io.althing.store.auth.User;
import io.althing.store.auth.UserIdentity;
import io.althing.store.auth.UserLogins;
import io.althing.store.auth.UserRole;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.TeamDelegation;
import io.althing.store.data.WorkBudget;
import io.althing.store.module.ClusterTime;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Applies changes of users and roles, by the rules of etcd's auth store.
final class AuthApplier {
    private static final int STEPS_PER_USER = 10;
    private static final int STEPS_PER_TOKEN = 4;
    private static final int STEPS_PER_PERMISSION = 3;
    private static final int STEPS_PER_ROLE = 8;
    private static final int STEPS_PER_ROLE_AT_FIRST_LEVEL = 2;

    private final PendingState pendingState;

    AuthApplier(PendingState pendingState) {
        this.pendingState = pendingState;
    }

    /// Applies a change. Returns the reason if the change is refused, or null if it succeeds.
    @Nullable
    Failure apply(AuthChange command, Caller caller) {
        AuthState before = pendingState.auth();
        if (!caller.isAnonymous() && !before.teams().isUnrestricted(caller)) {
            charge(before, command);
        } else if (!pendingState.budget().isOfFirstLevel()) {
            // The same work counts for an administrator, whose own limits must not refuse it.
            pendingState.budget().withoutLimit(() -> charge(before, command));
        }
        Team team = TeamDelegation.teamOf(before, command, caller);
        boolean ignoresCase = team != null && !isFirstLevel();
        if (ignoresCase && command instanceof AuthChange.AddUser add && StoredAccessKeys.hasUser(before, add.name())) {
            // The administrator would gain the stored access keys of the user with the other spelling.
            return Failure.USER_EXISTS;
        }
        boolean isDelegated = !before.teams().isUnrestricted(caller);
        Failure failure =
                change(team != null && isDelegated ? TeamDelegation.withinTeam(before, team, command) : command);
        if (failure == null && mayChangeNames(before, command) && !isFirstLevel()) {
            done(DeletedNames.record(
                    before, pendingState.auth(), pendingState.time().dateMillis()));
        }
        if (failure == null && team != null && command instanceof AuthChange.AddUser(var name, var _)) {
            // An administrator's new user is in the team from the start.
            return grantRole(pendingState.auth(), name, team.ownRole());
        }
        boolean mayTakeAway = command instanceof AuthChange.RevokePermission
                // A grant replaces the role's earlier access to the same range.
                || command instanceof AuthChange.GrantPermission
                || command instanceof AuthChange.RevokeRole
                || command instanceof AuthChange.DeleteRole;
        if (failure == null && team != null && mayTakeAway) {
            AuthState next = TeamChanges.trimRoles(before, pendingState.auth(), team);
            done(isDelegated ? TeamChanges.keepUsers(before, next, team) : next);
        }
        boolean mayEndRoles =
                mayTakeAway || command instanceof AuthChange.DeleteUser || command instanceof AuthChange.DeleteTeam;
        if (failure == null && mayEndRoles && !isFirstLevel()) {
            outdateIdTokens(before);
        }
        return failure;
    }

    private static boolean mayChangeNames(AuthState auth, AuthChange command) {
        return switch (command) {
            case AuthChange.AddUser _,
                    AuthChange.DeleteUser _,
                    AuthChange.PutTeam _,
                    AuthChange.DeleteTeam _,
                    AuthChange.ExpireTokens _ -> true;
            case AuthChange.SignIn signIn -> auth.user(signIn.name()) == null;
            default -> false;
        };
    }

    /// Keeps the ID tokens that exist now from bringing back the users and roles that are gone.
    private void outdateIdTokens(AuthState before) {
        AuthState after = pendingState.auth();
        long deletedMillis = after.personDeletedMillis();
        var changed = new ArrayList<User>();
        for (User old : before.users().values()) {
            if (old.logins().isOfProvider()) {
                // The provider's clock may be ahead of the cluster's.
                long nowMillis =
                        Math.max(pendingState.time().dateMillis(), old.logins().signedInMillis() + 1);
                if (!(after.user(old.name()) instanceof User user)) {
                    deletedMillis = Math.max(deletedMillis, nowMillis);
                } else if (!user.roles().containsAll(old.roles())) {
                    changed.add(user.withLogins(user.logins().withRolesDecidedAt(nowMillis)));
                }
            }
        }
        if (!changed.isEmpty() || deletedMillis != after.personDeletedMillis()) {
            done(after.withLoginsOf(changed).withPersonDeletedAt(deletedMillis));
        }
    }

    private boolean isFirstLevel() {
        return pendingState.membership().featureLevel() < FeatureLevel.SECOND;
    }

    /// Returns a number above all earlier generations. It includes the date, because a restored
    /// cluster or a promoted standby counts the revisions of the changes that it has lost again.
    private long nextGeneration() {
        return pendingState.auth().revision()
                + 1
                + (isFirstLevel() ? 0 : pendingState.time().dateMillis());
    }

    private User newUser(String name, String passwordHash) {
        long generation = nextGeneration();
        return new User(name, passwordHash, pendingState.auth().revision() + 1, new TreeSet<>())
                .withIdentity(new UserIdentity(isFirstLevel() ? 0 : generation, generation));
    }

    /// Each change copies all users and roles, and makes the members index all tokens again. Every
    /// user can cause that by creating a token, so it counts towards the user's share of the work.
    private void charge(AuthState auth, AuthChange command) {
        long stepsPerRole = pendingState.budget().isOfFirstLevel() ? STEPS_PER_ROLE_AT_FIRST_LEVEL : STEPS_PER_ROLE;
        long steps = stepsPerRole * auth.roles().size();
        if (mayChangeNames(auth, command)) {
            steps += (long) STEPS_PER_USER * auth.deletedNames().millis().size();
        }
        for (User user : auth.users().values()) {
            steps += STEPS_PER_USER
                    + (long) STEPS_PER_TOKEN * user.logins().tokens().size();
        }
        pendingState.budget().step(Math.min(steps, WorkBudget.STEPS_MAX / 10));
        // A change of a role's permissions sorts and encodes all of them again.
        UserRole changed = switch (command) {
            case AuthChange.GrantPermission(var name, var _) -> auth.role(name);
            case AuthChange.RevokePermission(var name, var _) -> auth.role(name);
            default -> null;
        };
        if (changed != null) {
            pendingState
                    .budget()
                    .stepSinceLevel2((long) STEPS_PER_PERMISSION
                            * changed.rangePermissions().size());
        }
    }

    private @Nullable Failure putTeam(AuthState authState, AuthChange.PutTeam put) {
        var team = new Team(put.name());
        if (!Team.isName(put.name()) || !put.isNew() && !authState.teams().exists(team)) {
            return Failure.ROLE_NOT_FOUND;
        }
        if (put.isNew() && !authState.teams().roles(team).isEmpty()) {
            return Failure.ROLE_EXISTS;
        }
        return done(TeamChanges.put(authState, team, isFirstLevel() ? 0 : nextGeneration(), rank -> switch (rank) {
            case ADMIN -> put.ofAdmins();
            case WRITER -> put.ofWriters();
            case READER -> put.ofReaders();
        }));
    }

    private @Nullable Failure change(AuthChange command) {
        AuthState authState = pendingState.auth();
        if (isReservedForProvider(authState, command)) {
            return Failure.USER_OF_PROVIDER;
        }
        return switch (command) {
            case AuthChange.OfLogins change -> changeLogins(authState, change);
            case AuthChange.Enable enable -> enable(authState, enable);
            case AuthChange.PutTeam put -> putTeam(authState, put);
            case AuthChange.NarrowTeam(var name, var generated) ->
                Team.isName(name) && authState.teams().exists(new Team(name))
                        ? done(TeamChanges.narrow(authState, new Team(name), generated))
                        : Failure.ROLE_NOT_FOUND;
            case AuthChange.DeleteTeam(var name) ->
                Team.isName(name) && authState.teams().exists(new Team(name))
                        ? done(TeamChanges.delete(authState, new Team(name)))
                        : Failure.ROLE_NOT_FOUND;
            case AuthChange.Disable _ -> authState.isEnabled() ? done(authState.disabled()) : null;
            case AuthChange.AddUser(var name, var hash) ->
                authState.user(name) != null ? Failure.USER_EXISTS : done(authState.with(newUser(name, hash)));
            case AuthChange.DeleteUser(var name) -> deleteUser(authState, name);
            case AuthChange.ChangePassword(var name, var hash) -> {
                User user = authState.user(name);
                yield user == null
                        ? Failure.USER_NOT_FOUND
                        : done(authState.with(user.withPassword(hash, authState.revision() + 1, nextGeneration())));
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
        // Without its own role, a team would lose its limits but keep its permissions.
        boolean isOfTeam = authState.teams().ofRole(name) instanceof Team team && name.equals(team.ownRole());
        if (authState.isEnabled() && name.equals(UserRole.ROOT) || isOfTeam) {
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

    /// A password would bypass the provider, and the next sign-in would silently undo a grant.
    private static boolean isReservedForProvider(AuthState authState, AuthChange command) {
        String name = command instanceof AuthChange.ChangePassword change
                ? change.name()
                : command instanceof AuthChange.GrantRole grant ? grant.user() : "";
        return (command instanceof AuthChange.AddUser add && add.name().startsWith(User.PROVIDER_PREFIX))
                || (authState.user(name) instanceof User user && user.logins().isOfProvider());
    }

    private @Nullable Failure changeLogins(AuthState authState, AuthChange.OfLogins command) {
        return switch (command) {
            case AuthChange.ChangeOwnPassword(var name, var revision, var hash) ->
                authState.user(name) instanceof User user && user.hasPassword() && user.passwordRevision() == revision
                        ? done(authState.with(user.withPassword(hash, authState.revision() + 1, nextGeneration())))
                        : Failure.PERMISSION_DENIED;
            case AuthChange.AddToken(var name, var token) ->
                authState.user(name) instanceof User user ? addToken(authState, user, token) : Failure.USER_NOT_FOUND;
            case AuthChange.RotateToken(var name, var token, var oldUntilMillis) ->
                authState.user(name) instanceof User user
                                && user.logins()
                                        .has(each -> each.name().equals(token.name())
                                                && each.kind() == AccessToken.Kind.PROGRAM)
                        ? done(authState, user, user.logins().rotated(token, oldUntilMillis))
                        : Failure.TOKEN_NOT_FOUND;
            case AuthChange.RevokeToken(var name, var token) ->
                authState.user(name) instanceof User user
                                && user.logins().has(each -> each.name().equals(token))
                        ? done(authState, user, user.logins().revoked(token))
                        : Failure.TOKEN_NOT_FOUND;
            case AuthChange.ExpireTokens(var nowMillis) ->
                done(withoutExpired(authState, pendingState.time().withDate(nowMillis)));
            case AuthChange.SignIn signIn -> signIn(authState, signIn);
        };
    }

    private @Nullable Failure done(AuthState authState, User user, UserLogins next) {
        return done(authState.withLoginsOf(List.of(user.withLogins(next))));
    }

    private @Nullable Failure addToken(AuthState authState, User user, AccessToken token) {
        if (user.logins().has(each -> each.name().equals(token.name()))) {
            return Failure.TOKEN_EXISTS;
        }
        return !token.kind().isOfPerson() && user.logins().isFull()
                ? Failure.TOO_MANY_TOKENS
                : done(authState, user, user.logins().with(token));
    }

    private static AuthState withoutExpired(AuthState authState, ClusterTime now) {
        var changed = new ArrayList<User>();
        var kept = new TreeMap<>(authState.users());
        for (User user : authState.users().values()) {
            UserLogins logins = user.logins();
            if (logins.needsCleanUp(now) && !logins.tokens().isEmpty()) {
                changed.add(user.withLogins(logins.without(token -> logins.hasExpired(token, now))));
            } else if (logins.needsCleanUp(now)) {
                kept.remove(user.name());
            }
        }
        boolean isUserGone = kept.size() < authState.users().size();
        return (isUserGone ? authState.changed(kept, authState.roles()) : authState).withLoginsOf(changed);
    }

    private @Nullable Failure signIn(AuthState authState, AuthChange.SignIn signIn) {
        User known = authState.user(signIn.name());
        if (!signIn.name().startsWith(User.PROVIDER_PREFIX)
                || signIn.subject().isEmpty()
                || (known != null && !known.logins().subject().equals(signIn.subject()))) {
            return Failure.NAME_OF_ANOTHER_USER;
        }
        UserLogins before = authState.loginsOfPerson(signIn.name());
        AccessToken session = signIn.session();
        // An older ID token must not bring back roles that a newer one has taken away.
        SortedSet<String> roles = known != null && session.createdMillis() < before.signedInMillis()
                ? known.roles()
                : authState.existingRoles(signIn.roles());
        if (before.isRevoked(session) || (known == null && roles.isEmpty())) {
            return Failure.PERMISSION_DENIED;
        }
        if (known == null
                && authState.users().values().stream()
                                .filter(each -> each.logins().isOfProvider())
                                .count()
                        >= UserLogins.PROVIDER_USERS_MAX) {
            return Failure.TOO_MANY_PROVIDER_USERS;
        }
        var logins = new UserLogins(
                roles.isEmpty() ? List.of() : before.with(session).tokens(),
                signIn.subject(),
                Math.max(before.signedInMillis(), session.createdMillis()),
                before.revokedMillis());
        if (known != null && known.roles().equals(roles)) {
            return done(authState, known, logins);
        }
        User user = known == null ? newUser(signIn.name(), "") : known;
        return done(authState.with(user.withRoles(roles).withLogins(logins)));
    }
}
