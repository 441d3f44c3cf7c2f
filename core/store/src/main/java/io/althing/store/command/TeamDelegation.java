package io.althing.store.command;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.Team;
import io.althing.store.auth.TeamRules;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Decides which changes of users and roles the administrators of a team may make. They can never
/// give a user more than the team has, and never touch a user or role outside the team.
public final class TeamDelegation {

    @Limit(of = "users of a team, when its administrator adds a user", per = Limit.Per.OWNER)
    static final int USERS_MAX = 500;

    @Limit(of = "roles of a team, when its administrator adds a role", per = Limit.Per.OWNER)
    static final int ROLES_MAX = 50;

    @Limit(of = "permissions of a role that a team's administrator changes", per = Limit.Per.OWNER)
    static final int PERMISSIONS_MAX = 50;

    @Limit(
            of = "key in a permission that a team's administrator grants",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES)
    private static final int KEY_BYTES_MAX = 512;

    /// What follows `TEAM-` in the name of a new user, or `TEAM:` in the name of a new role.
    private static final Pattern SUFFIX = Pattern.compile("[A-Za-z0-9._@-]{1,64}");

    private TeamDelegation() {}

    static boolean allows(AuthState auth, Caller caller, AuthChange change) {
        TeamRules teams = auth.teams();
        return teams.isUnrestricted(caller)
                || switch (change) {
                    case AuthChange.AddUser(var name, var _) -> problemOfNewUser(auth, caller, name) == null;
                    // A user from single sign-on remembers which of its ID tokens were revoked.
                    case AuthChange.DeleteUser(var name) -> teams.mayManage(caller, name) && !isOfProvider(name);
                    case AuthChange.ChangePassword(var name, var _) -> teams.mayManage(caller, name);
                    // A user from outside would come under the team's limits, so only root adds such users.
                    case AuthChange.GrantRole(var user, var role) -> isOfSameTeam(teams, caller, user, role);
                    case AuthChange.RevokeRole(var user, var role) -> isOfSameTeam(teams, caller, user, role);
                    case AuthChange.AddRole(var name) -> problemOfNewRole(auth, caller, name) == null;
                    case AuthChange.DeleteRole(var name) -> changeableBy(teams, caller, name) != null;
                    case AuthChange.RevokePermission(var role, var _) -> changeableBy(teams, caller, role) != null;
                    case AuthChange.GrantPermission(var role, var permission) ->
                        problemOfGrant(auth, caller, role, permission) == null;
                    case AuthChange.Enable _,
                            AuthChange.Disable _,
                            AuthChange.LimitUser _,
                            AuthChange.LimitRole _,
                            AuthChange.PutTeam _,
                            AuthChange.NarrowTeam _,
                            AuthChange.DeleteTeam _,
                            // The authorizer has rules of its own for these.
                            AuthChange.OfLogins _ -> false;
                };
    }

    /// Returns the team that a change concerns, or null if it concerns none or several.
    public static @Nullable Team teamOf(AuthState auth, AuthChange command, Caller caller) {
        TeamRules teams = auth.teams();
        return switch (command) {
            case AuthChange.AddUser(var name, var _) -> teams.isUnrestricted(caller) ? null : teams.ofName(name);
            case AuthChange.DeleteUser(var name) -> teams.onlyOfUser(name);
            case AuthChange.ChangePassword(var name, var _) -> teams.onlyOfUser(name);
            case AuthChange.GrantRole(var _, var role) -> teams.ofRole(role);
            case AuthChange.RevokeRole(var _, var role) -> teams.ofRole(role);
            case AuthChange.AddRole(var role) -> teams.ofRole(role);
            case AuthChange.DeleteRole(var role) -> teams.ofRole(role);
            case AuthChange.GrantPermission(var role, var _) -> teams.ofRole(role);
            case AuthChange.RevokePermission(var role, var _) -> teams.ofRole(role);
            case AuthChange.LimitRole(var role, var _) -> teams.ofRole(role);
            case AuthChange.PutTeam team -> new Team(team.name());
            case AuthChange.NarrowTeam team -> new Team(team.name());
            case AuthChange.DeleteTeam(var name) -> new Team(name);
            case AuthChange.ChangeOwnPassword own -> teams.onlyOfUser(own.name());
            case AuthChange.AddToken add -> teams.onlyOfUser(add.user());
            case AuthChange.RotateToken rotate -> teams.onlyOfUser(rotate.user());
            case AuthChange.RevokeToken revoke -> teams.onlyOfUser(revoke.user());
            // The record names the new roles, which the user's previous team must not see.
            case AuthChange.SignIn signIn ->
                signIn.roles().isEmpty() ? teams.onlyOfUser(signIn.name()) : teams.onlyOfRoles(signIn.roles());
            case AuthChange.Enable _, AuthChange.Disable _, AuthChange.LimitUser _, AuthChange.ExpireTokens _ -> null;
        };
    }

    /// Restricts an administrator's grant to the features in which its team has that permission.
    public static AuthChange withinTeam(AuthState auth, Team team, AuthChange command) {
        return command instanceof AuthChange.GrantPermission(var role, var wanted)
                        && auth.teams().narrowing(team).apply(wanted) instanceof RangePermission allowed
                ? new AuthChange.GrantPermission(role, allowed)
                : command;
    }

    /// Explains why an administrator may not add or delete a user, add a role or grant a
    /// permission. Returns null if the change is allowed or is of another kind. The text reveals
    /// nothing of other teams.
    public static @Nullable String explain(AuthState auth, Caller caller, AuthChange change) {
        if (auth.teams().isUnrestricted(caller)
                || auth.teams().administeredBy(caller).isEmpty()) {
            return null;
        }
        return switch (change) {
            case AuthChange.AddUser(var name, var _) -> problemOfNewUser(auth, caller, name);
            case AuthChange.DeleteUser(var name)
            when isOfProvider(name) ->
                "only root can delete a user from single sign-on: remove the person from the team's groups, and"
                        + " revoke its roles with `ctl user revoke-role`";
            case AuthChange.AddRole(var name) -> problemOfNewRole(auth, caller, name);
            case AuthChange.GrantPermission(var role, var permission) -> problemOfGrant(auth, caller, role, permission);
            default -> null;
        };
    }

    /// The name must begin with that of the team. Otherwise an administrator could find the users
    /// of other teams, or take a name that a certificate or a binding of Kubernetes refers to.
    private static @Nullable String problemOfNewUser(AuthState auth, Caller caller, String name) {
        Team team = auth.teams().ofName(name);
        if (team == null || !auth.teams().administeredBy(caller).contains(team) || !hasSuffix(name, team)) {
            return "the name of a new user must be TEAM-NAME, where TEAM is a team that you administer, and NAME has"
                    + " up to 64 letters, digits and the characters . _ @ -";
        }
        long local = auth.teams().users(team).stream()
                .filter(user -> !isOfProvider(user.name()))
                .count();
        return local < USERS_MAX
                ? null
                : "the team has " + USERS_MAX + " users: delete some, or ask root to add this user";
    }

    private static @Nullable String problemOfNewRole(AuthState auth, Caller caller, String name) {
        Team team = changeableBy(auth.teams(), caller, name);
        if (team == null || !hasSuffix(name, team)) {
            return "the name of a new role must be TEAM:NAME, where TEAM is a team that you administer, and NAME has"
                    + " up to 64 letters, digits and the characters . _ @ -";
        }
        return auth.teams().roles(team).size() < ROLES_MAX ? null : "the team has " + ROLES_MAX + " roles: delete some";
    }

    private static @Nullable String problemOfGrant(
            AuthState auth, Caller caller, String role, RangePermission permission) {
        Team team = changeableBy(auth.teams(), caller, role);
        if (team == null) {
            return "you can change only the roles that were added to your team: add one with `ctl role add TEAM:NAME`";
        }
        KeyRange range = permission.range();
        // A permission without features gets those of the team, so that etcd's clients can grant it too.
        RangePermission allowed = auth.teams().narrowing(team).apply(permission);
        boolean isTooWide = allowed == null || !permission.features().isEmpty() && !allowed.equals(permission);
        if (range.isEmpty() || isTooWide) {
            return "the team does not have this permission: `ctl team show " + team.name() + "` lists what it has";
        }
        if (range.from().length() > KEY_BYTES_MAX
                || range.to() instanceof Bytes to && to.length() > KEY_BYTES_MAX + 1) {
            return "the key of the permission is longer than " + KEY_BYTES_MAX + " bytes: grant a shorter prefix";
        }
        return auth.role(role) instanceof UserRole known
                        && !known.has(range)
                        && known.rangePermissions().size() >= PERMISSIONS_MAX
                ? "the role has " + PERMISSIONS_MAX + " permissions: grant prefixes, or add another role"
                : null;
    }

    private static boolean isOfProvider(String user) {
        return user.startsWith(User.PROVIDER_PREFIX);
    }

    private static boolean hasSuffix(String name, Team team) {
        int start = team.name().length() + 1;
        return name.length() > start && SUFFIX.matcher(name.substring(start)).matches();
    }

    private static boolean isOfSameTeam(TeamRules teams, Caller caller, String user, String role) {
        return teams.ofRole(role) instanceof Team team
                && !role.equals(team.ownRole())
                && !user.startsWith(User.ANONYMOUS_PREFIX)
                && teams.administeredBy(caller).contains(team)
                && teams.ofUser(user).contains(team);
    }

    /// Returns the team of a role if the caller may change that role, and otherwise null.
    private static @Nullable Team changeableBy(TeamRules teams, Caller caller, String role) {
        return teams.ofRole(role) instanceof Team team
                        && !team.isBuiltIn(role)
                        && teams.administeredBy(caller).contains(team)
                ? team
                : null;
    }
}
