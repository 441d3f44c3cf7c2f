package io.althing.platform.team;

import io.althing.platform.permission.FeatureNames;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.auth.Team;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Declares which objects a team owns in one feature or protocol, by patterns for their names.
/// `ctl team add` builds the permissions of the team's roles from these declarations. Immutable.
///
/// A *pattern* is a permission key in which `{team}` stands for the name of the team. A `*` at its
/// end makes it a prefix. For example, `topic/{team}-*` gives the team `shop` the topic
/// `shop-orders`. The name of a team has only letters and digits, so `{team}` must be followed by
/// another character, or end the key. Otherwise `shop` would get the names of `shopping`.
///
/// Each permission is restricted to one feature. That is the feature whose [FeatureNames] match the
/// pattern, or else the feature that returns this object.
public final class TeamNames {

    /// The declaration of a feature or protocol that has made none. Teams get nothing there.
    public static final TeamNames UNDECLARED = new TeamNames("", List.of(), List.of());

    private static final String TEAM = "{team}";

    private enum Use {
        OWN,
        ADMINISTERED,
        READ_BY_ALL,
        WRITTEN_BY_ALL,
        WITHDRAWN
    }

    private record Grant(String pattern, Use use) {
        KeyRange range(Team team) {
            return FeatureNames.rangeOf(pattern.replace(TEAM, team.name()));
        }

        boolean isOwned() {
            return use == Use.OWN || use == Use.ADMINISTERED;
        }

        @Nullable
        Access access(Team.Rank rank) {
            return switch (use) {
                case OWN -> rank == Team.Rank.READER ? Access.READ : Access.READ_WRITE;
                case ADMINISTERED -> rank == Team.Rank.ADMIN ? Access.READ_WRITE : Access.READ;
                case READ_BY_ALL -> Access.READ;
                case WITHDRAWN -> null;
                case WRITTEN_BY_ALL -> rank == Team.Rank.READER ? null : Access.WRITE;
            };
        }
    }

    private final String usage;
    private final List<Grant> grants;
    private final List<String> reserved;

    private TeamNames(String usage, List<Grant> grants, List<String> reserved) {
        this.usage = usage;
        this.grants = grants;
        this.reserved = reserved;
    }

    /// Begins a declaration.
    ///
    /// @param usage tells a user what the team's names are and how to configure a client. It may
    ///     contain `{team}`
    public static TeamNames of(String usage) {
        return new TeamNames(usage, List.of(), List.of());
    }

    /// Adds names that the team's readers may read, and that its writers and administrators may
    /// also write.
    ///
    /// @throws IllegalArgumentException if a pattern could cover the names of another team
    public TeamNames own(String... patterns) {
        return with(Use.OWN, patterns);
    }

    /// Adds names that the whole team may read, and that only its administrators may write.
    public TeamNames administered(String... patterns) {
        return with(Use.ADMINISTERED, patterns);
    }

    /// Lets all teams read these keys. They must not stand for data of any team.
    public TeamNames readByAll(String... patterns) {
        return with(Use.READ_BY_ALL, patterns);
    }

    /// Gives the writers of all teams WRITE without READ for these keys. Use it only where another
    /// check keeps the teams apart.
    public TeamNames writtenByAll(String... patterns) {
        return with(Use.WRITTEN_BY_ALL, patterns);
    }

    /// Names the keys that an earlier version has granted to all teams. From feature level 3 on, the
    /// teams' roles lose a permission for exactly such a key, unless that permission names a feature.
    public TeamNames withdrawn(String... patterns) {
        return with(Use.WITHDRAWN, patterns);
    }

    public List<KeyRange> withdrawnRanges(Team team) {
        return grants.stream()
                .filter(each -> each.use == Use.WITHDRAWN)
                .map(each -> each.range(team))
                .toList();
    }

    /// Forbids these names for teams, because such a team would get names that all clients use.
    public TeamNames reserve(String... names) {
        return new TeamNames(
                usage,
                grants,
                Stream.concat(reserved.stream(), Stream.of(names)).toList());
    }

    private TeamNames with(Use use, String... patterns) {
        List<Grant> all = new ArrayList<>(grants);
        for (String pattern : patterns) {
            var grant = new Grant(pattern, use);
            if (grant.isOwned() && !pattern.matches("(.*[^a-z0-9])?\\{team}([^a-z0-9*].*)?")) {
                throw new IllegalArgumentException("the pattern " + pattern + " could cover the names of other teams:"
                        + " it needs {team} between separators, as in topic/{team}-*");
            }
            all.add(grant);
        }
        return new TeamNames(usage, List.copyOf(all), reserved);
    }

    public boolean isDeclared() {
        return !usage.isEmpty();
    }

    public String usage(Team team) {
        return usage.replace(TEAM, team.name());
    }

    /// Returns the patterns with the name of a team in them.
    public List<String> keys(Team team) {
        return grants.stream()
                .filter(each -> each.use != Use.WITHDRAWN)
                .map(each -> each.pattern.replace(TEAM, team.name()))
                .toList();
    }

    public List<RangePermission> permissions(Team team, Team.Rank rank) {
        List<RangePermission> permissions = new ArrayList<>();
        for (Grant grant : grants) {
            if (grant.access(rank) instanceof Access access) {
                permissions.add(new RangePermission(access, grant.range(team)));
            }
        }
        return permissions;
    }

    /// Returns the ranges of permission keys that belong to this team alone.
    public List<KeyRange> ownRanges(Team team) {
        return grants.stream()
                .filter(Grant::isOwned)
                .map(each -> each.range(team))
                .toList();
    }

    /// Returns whether a permission key belongs to this team alone.
    public boolean owns(Team team, Bytes key) {
        return grants.stream()
                .anyMatch(each -> each.isOwned() && each.range(team).contains(key));
    }

    /// Returns whether this declaration rules out a team, whose own names in all features are
    /// given. For example, a team `topic` is ruled out, because its keys `topic/…` would stand for
    /// the topics of all teams.
    public boolean rulesOut(Team team, List<KeyRange> ownRanges) {
        return reserved.contains(team.name())
                || grants.stream()
                        .map(each -> Bytes.utf8(each.pattern.replaceFirst("(\\{team}.*|\\*)$", "")))
                        .anyMatch(kind -> ownRanges.stream().anyMatch(range -> range.contains(kind)));
    }
}
