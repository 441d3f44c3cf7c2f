package io.althing.store.auth;

import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/// Computes the users and roles after a change that concerns a team.
public final class TeamChanges {

    private TeamChanges() {}

    /// Returns the state in which the team has its four roles, with at least these permissions.
    ///
    /// @param id the [UserRole#teamId] that the team gets if it is new
    public static AuthState put(
            AuthState auth, Team team, long id, Function<Team.Rank, List<RangePermission>> permissions) {
        var roles = new TreeMap<>(auth.roles());
        roles.computeIfAbsent(team.ownRole(), name -> new UserRole(name, List.of(), UserLimits.NONE, null, id));
        for (Team.Rank rank : Team.Rank.values()) {
            UserRole role = roles.getOrDefault(team.role(rank), new UserRole(team.role(rank), List.of()));
            roles.put(role.name(), role.withMissing(permissions.apply(rank)));
        }
        return auth.changed(auth.users(), roles);
    }

    /// Gives features to those permissions of the team's three roles that were generated without
    /// them. The team's further roles lose what the team loses. Returns the same state if there are
    /// no such permissions.
    ///
    /// @param generated the permissions that a new team of this name gets. Only their ranges and
    ///     features count
    public static AuthState narrow(AuthState auth, Team team, List<RangePermission> generated) {
        var features = new TreeMap<RangePermission, List<String>>(RangePermission.BY_RANGE);
        generated.forEach(each -> features.put(each, each.features()));
        var roles = new TreeMap<>(auth.roles());
        for (Team.Rank rank : Team.Rank.values()) {
            roles.computeIfPresent(
                    team.role(rank),
                    (_, role) -> role.withPermissions(role.rangePermissions().stream()
                            .map(each -> each.features().isEmpty()
                                    ? each.withFeatures(features.getOrDefault(each, List.of()))
                                    : each)
                            .toList()));
        }
        return roles.equals(auth.roles()) ? auth : trimRoles(auth, auth.changed(auth.users(), roles), team);
    }

    /// Returns the state without the team's roles, and without the users who had no other roles.
    public static AuthState delete(AuthState auth, Team team) {
        var users = new TreeMap<>(auth.users());
        for (User user : auth.teams().users(team)) {
            User rest = user;
            for (String role : user.roles()) {
                rest = team.hasRole(role) ? rest.withoutRole(role) : rest;
            }
            if (rest.roles().isEmpty()) {
                users.remove(user.name());
            } else {
                users.put(user.name(), rest);
            }
        }
        var roles = new TreeMap<>(auth.roles());
        roles.keySet().removeIf(team::hasRole);
        return auth.changed(users, roles);
    }

    /// Keeps in the team each user whom an administrator's change has left without roles. Such a
    /// user could otherwise log in and use the cluster outside of the team's limits.
    public static AuthState keepUsers(AuthState before, AuthState after, Team team) {
        var users = new TreeMap<>(after.users());
        users.replaceAll((name, user) ->
                user.roles().isEmpty() && !user.equals(before.user(name)) ? user.withRole(team.ownRole()) : user);
        return users.equals(after.users()) ? after : after.changed(users, after.roles());
    }

    /// Removes from the team's further roles what the team has just lost.
    public static AuthState trimRoles(AuthState before, AuthState after, Team team) {
        UserPermissions had = before.teams().permissions(team);
        var narrowing = after.teams().narrowing(team);
        var roles = new TreeMap<>(after.roles());
        for (UserRole role : after.teams().roles(team)) {
            List<RangePermission> kept = role.rangePermissions().stream()
                    .map(each -> had.covers(each) ? narrowing.apply(each) : each)
                    .filter(Objects::nonNull)
                    .toList();
            roles.put(role.name(), role.withPermissions(kept));
        }
        return roles.equals(after.roles()) ? after : after.changed(after.users(), roles);
    }
}
