package io.althing.store.command;

import io.althing.store.auth.AccessToken;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserLimits;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.stream.Stream;

/// A command that changes users or roles, or switches authentication on or off. While
/// authentication is on, [Authorizer] decides who may send each of them.
public sealed interface AuthChange extends Command {
    /// Returns the lowest feature level at which every member understands this change.
    default int featureLevel() {
        boolean namesFeatures = switch (this) {
            case GrantPermission(var _, var permission) ->
                !permission.features().isEmpty();
            case PutTeam team ->
                Stream.of(team.ofAdmins(), team.ofWriters(), team.ofReaders())
                        .flatMap(List::stream)
                        .anyMatch(each -> !each.features().isEmpty());
            case NarrowTeam _ -> true;
            default -> false;
        };
        return namesFeatures ? FeatureLevel.THIRD : FeatureLevel.FIRST;
    }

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

    /// A change of how a user logs in, which needs no administrator.
    sealed interface OfLogins extends AuthChange {}

    /// Changes the password of the user who sends the command.
    ///
    /// @param passwordRevision that of the password which the user has proved to know
    record ChangeOwnPassword(String name, long passwordRevision, String passwordHash) implements OfLogins {}

    record AddToken(String user, AccessToken token) implements OfLogins {}

    /// Gives the token with the same name a new secret.
    ///
    /// @param oldUntilMillis when the previous secret expires at the latest
    record RotateToken(String user, AccessToken token, long oldUntilMillis) implements OfLogins {}

    record RevokeToken(String user, String name) implements OfLogins {}

    /// Deletes the tokens that have expired, and the users of the provider who have been idle for
    /// too long. Only the leader proposes it.
    record ExpireTokens(long nowMillis) implements OfLogins {}

    /// Records what the OpenID provider has said about a person: creates the user if necessary,
    /// replaces its roles, and adds a session. Only a member that has verified an ID token proposes
    /// it, so applying it needs no provider.
    ///
    /// @param roles the roles for the person's groups. Those that do not exist are ignored. If none
    ///     is left, the user loses all tokens
    /// @param session its time of creation is that of the ID token
    record SignIn(String name, String subject, List<String> roles, AccessToken session) implements OfLogins {}
    /// Creates the roles of a team, and grants them these permissions.
    ///
    /// @param isNew true to fail if the team or one of its roles exists; false to add the
    ///     permissions to an existing team
    record PutTeam(
            String name,
            boolean isNew,
            List<RangePermission> ofAdmins,
            List<RangePermission> ofWriters,
            List<RangePermission> ofReaders)
            implements AuthChange {}

    /// Restricts the generated permissions of a team from feature level 1 or 2 to their features; see
    /// [io.althing.store.auth.TeamChanges#narrow].
    record NarrowTeam(String name, List<RangePermission> generated) implements AuthChange {}

    /// Deletes all roles of a team, and the users who have no other roles. The team's data stays.
    record DeleteTeam(String name) implements AuthChange {}
}
