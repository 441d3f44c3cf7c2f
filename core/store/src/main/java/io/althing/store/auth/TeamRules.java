package io.althing.store.auth;

import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Answers which teams exist, who belongs to them, and whom their administrators may manage. Get an
/// instance from [AuthState#teams].
public final class TeamRules {

    private static final Pattern RANDOM_ID = Pattern.compile("\\p{XDigit}{8}(-?\\p{XDigit}{4}){3}-?\\p{XDigit}{12}");

    private static final Pattern SEPARATOR = Pattern.compile("[^a-z0-9]");

    private final AuthState auth;

    TeamRules(AuthState auth) {
        this.auth = auth;
    }

    public boolean exists(Team team) {
        return auth.role(team.ownRole()) != null;
    }

    /// Returns all teams, in the order of their roles.
    public List<Team> all() {
        return teamsOf(auth.roles().keySet());
    }

    /// Returns the team of a role, or null if the role belongs to no existing team. The role itself
    /// need not exist.
    public @Nullable Team ofRole(String role) {
        return Team.namedBy(role) instanceof Team team && exists(team) ? team : null;
    }

    /// Returns the teams of which a user has a role.
    public List<Team> ofUser(String name) {
        return auth.user(name) instanceof User user ? teamsOf(user.roles()) : List.of();
    }

    /// Returns the team of a user who is in exactly one team, and otherwise null.
    public @Nullable Team onlyOfUser(String name) {
        return auth.user(name) instanceof User user ? onlyOfRoles(user.roles()) : null;
    }

    /// Returns the team if these roles include those of exactly one team, and otherwise null.
    public @Nullable Team onlyOfRoles(Collection<String> roles) {
        List<Team> teams = teamsOf(roles);
        return teams.size() == 1 ? teams.getFirst() : null;
    }

    private List<Team> teamsOf(Collection<String> roles) {
        return roles.stream()
                .map(this::ofRole)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /// Returns the team whose limits apply to a user, or null if the user is in no team or has the
    /// role root. Among several teams, it is the first in which the user is more than a reader.
    ///
    /// Clients without a login count for a team only if they are more than readers. Otherwise
    /// any client could use up the rates of a team that publishes its services in DNS.
    @Nullable
    Team paying(User user) {
        List<Team> teams = user.roles().contains(UserRole.ROOT) ? List.of() : teamsOf(user.roles());
        return teams.stream()
                .filter(team -> user.roles().stream()
                        .filter(team::hasRole)
                        .anyMatch(role -> !role.equals(team.ownRole()) && !role.equals(team.role(Team.Rank.READER))))
                .findFirst()
                .orElse(teams.isEmpty() || user.name().startsWith(User.ANONYMOUS_PREFIX) ? null : teams.getFirst());
    }

    public List<User> users(Team team) {
        return auth.users().values().stream()
                .filter(user -> user.roles().stream().anyMatch(team::hasRole))
                .toList();
    }

    public Collection<UserRole> roles(Team team) {
        return auth.roles().subMap(team.name() + ":", team.name() + ";").values();
    }

    /// Returns all that a team has: the permissions of its three roles together.
    public UserPermissions permissions(Team team) {
        return new UserPermissions(
                false, GrantedRanges.of(grantedTo(team)), UserLimits.NONE, team.ownRole(), List.of());
    }

    /// Returns the permissions of a team's three roles.
    public List<RangePermission> grantedTo(Team team) {
        return Stream.of(Team.Rank.values())
                .map(rank -> auth.role(team.role(rank)))
                .filter(Objects::nonNull)
                .flatMap(role -> role.rangePermissions().stream())
                .toList();
    }

    /// Returns a function that restricts a permission to the features in which a team has it. The
    /// function returns null if the team has the permission in no feature.
    public Function<RangePermission, @Nullable RangePermission> narrowing(Team team) {
        UserPermissions has = permissions(team);
        List<RangePermission> granted = grantedTo(team);
        return wanted -> {
            if (has.covers(wanted)) {
                return wanted;
            }
            Stream<String> candidates = !wanted.features().isEmpty()
                    ? wanted.features().stream()
                    : granted.stream()
                            .filter(each -> each.range().overlaps(wanted.range()))
                            .flatMap(each -> each.features().stream());
            List<String> features = candidates
                    .distinct()
                    .filter(feature -> has.covers(wanted.withFeatures(List.of(feature))))
                    .toList();
            return features.isEmpty() ? null : wanted.withFeatures(features);
        };
    }

    /// Returns the teams of which a caller is an administrator.
    public List<Team> administeredBy(Caller caller) {
        return !caller.isAnonymous() && auth.user(Objects.requireNonNull(caller.user())) instanceof User user
                ? teamsOf(user.roles()).stream()
                        .filter(team -> user.roles().contains(team.role(Team.Rank.ADMIN)))
                        .toList()
                : List.of();
    }

    /// Returns whether a caller may do everything, as root or because authentication is off.
    public boolean isUnrestricted(Caller caller) {
        return !auth.isEnabled()
                || caller.user() instanceof String name
                        && auth.permissions(name).isRoot();
    }

    /// Returns whether a caller may manage a user, which includes setting its password, issuing its
    /// tokens and deleting it. Root may manage all users. An administrator may manage a user only
    /// if all roles of that user belong to the administrator's teams, because the setter of a
    /// password gains all permissions of its user.
    public boolean mayManage(Caller caller, String user) {
        if (isUnrestricted(caller)) {
            return true;
        }
        List<Team> teams = administeredBy(caller);
        return auth.user(user) instanceof User managed
                && !user.startsWith(User.ANONYMOUS_PREFIX)
                && !managed.roles().isEmpty()
                && managed.roles().stream().allMatch(role -> teams.stream().anyMatch(team -> team.hasRole(role)));
    }

    /// Returns whether a caller is root, or administers a team of the user.
    public boolean maySeeUser(Caller caller, String user) {
        return isUnrestricted(caller) || ofUser(user).stream().anyMatch(administeredBy(caller)::contains);
    }

    /// Returns whether a caller is root, or administers the team of the role.
    public boolean maySeeRole(Caller caller, String role) {
        return isUnrestricted(caller)
                || ofRole(role) instanceof Team team && administeredBy(caller).contains(team);
    }

    /// Returns the team whose name begins a name such as `shop` or `shop-orders`, or null if there
    /// is no such team.
    public @Nullable Team ofName(String name) {
        int dash = name.indexOf('-');
        var team = new Team(dash < 0 ? name : name.substring(0, dash));
        return Team.isName(team.name()) && exists(team) ? team : null;
    }

    /// Returns the team whose name begins a range of the keys of clients, if that team may write the
    /// range. Otherwise returns null.
    public @Nullable Team ofKeys(KeyRange range) {
        return ofName(range.from().toString().replaceFirst("^/", "").split("/", 2)[0]) instanceof Team team
                        && permissions(team).mayWrite(PermissionSpace.KEYS, range)
                ? team
                : null;
    }

    /// Returns the team for which a caller works, which is the one whose limits apply. Returns null
    /// for root, for a caller without a team, and while authentication is off.
    public @Nullable Team ofCaller(Caller caller) {
        return auth.isEnabled() && caller.user() instanceof String name && auth.user(name) instanceof User user
                ? paying(user)
                : null;
    }

    /// Returns the team whose name is the first word of an id, such as `shop-17` or `SHOP:17`, or
    /// null if there is no such team.
    public @Nullable Team ofId(String id) {
        return ofName(firstWord(id));
    }

    /// Returns whether an id belongs to a team that the caller is not in. Such a caller must not
    /// learn whether the id is in use.
    public boolean isForeignId(Caller caller, String id) {
        return !isUnrestricted(caller)
                && ofId(id) instanceof Team team
                && !ofUser(Objects.requireNonNullElse(caller.user(), "")).contains(team);
    }

    /// Works like [#isForeignId], but for the user of a team it does not depend on what exists. To
    /// such a user, each id may be foreign unless it begins with its team. That includes the ids of
    /// root and of users without a team.
    public boolean mayBeForeignId(Caller caller, String id) {
        if (!(ofCaller(caller) instanceof Team team) || isRandomId(id) && mayChooseSharedIds(team)) {
            return isForeignId(caller, id);
        }
        return !ofUser(Objects.requireNonNull(caller.user())).contains(new Team(firstWord(id)));
    }

    /// Returns whether an id begins with a UUID, with or without hyphens, and not with a team's name.
    public boolean isRandomId(String id) {
        return RANDOM_ID.matcher(id).lookingAt() && ofId(id) == null;
    }

    /// Returns whether a team may choose values that are unique among all teams, such as a node port.
    /// It can then confirm that others use such a value, or take it first. Below feature level 3,
    /// where no permission of a team names its features, all teams may.
    public boolean mayChooseSharedIds(Team team) {
        return auth.role(team.sharedIdsRole()) != null
                || grantedTo(team).stream().allMatch(each -> each.features().isEmpty());
    }

    private static String firstWord(String id) {
        return SEPARATOR.split(id.toLowerCase(Locale.ROOT), 2)[0];
    }

    /// Checks a new id that a client has chosen, and that must be unique among all teams. The id
    /// must begin with the team of its object. So no team can take or confirm the id of another. A
    /// random id is accepted from users without a team, and if [#mayChooseSharedIds] holds. Call
    /// this before the request is proposed.
    ///
    /// @param what the kind of the object, for the message
    /// @param owner the name that decides the team of the object, such as its application
    /// @throws IllegalArgumentException if the id could be that of another owner
    public void checkNewId(Caller caller, String what, String id, String owner) {
        if (isUnrestricted(caller)) {
            return;
        }
        // Nacos puts the namespace before "@@", and a Kubernetes Service has it before a slash.
        String prefix = owner.split("@@|/|-", 2)[0];
        boolean isInTeam = ofCaller(caller) != null;
        Team team = ofName(prefix);
        boolean fitsOwner =
                isInTeam ? firstWord(id).equalsIgnoreCase(prefix) || id.equals(owner) : Objects.equals(ofId(id), team);
        if (fitsOwner
                || ofId(id) == null
                        && !mayBeForeignId(caller, id)
                        && RANDOM_ID.matcher(id).find()) {
            return;
        }
        throw new IllegalArgumentException("the id of this " + what + " could be that of another team: "
                + (isInTeam || team != null
                        ? "begin it with " + prefix + "-"
                        : "do not begin it with the name of a team")
                + (isInTeam ? "" : ", or use a random UUID"));
    }

    public boolean isFrozen(Team team) {
        return auth.role(team.frozenRole()) != null;
    }

    /// Returns the names of all frozen teams. These are the ranges that a team may write, except
    /// for those that do not contain its name, which it shares with others.
    GrantedRanges frozenNames() {
        List<RangePermission> names = new ArrayList<>();
        for (Team team : all().stream().filter(this::isFrozen).toList()) {
            var own = Pattern.compile("(?<![a-z0-9])" + team.name() + "(?![a-z0-9])");
            roles(team).stream()
                    .filter(role -> team.isBuiltIn(role.name()))
                    .flatMap(role -> role.rangePermissions().stream())
                    .filter(each -> own.matcher(each.range().from().toString()).find())
                    .forEach(names::add);
        }
        return GrantedRanges.of(names);
    }
}
