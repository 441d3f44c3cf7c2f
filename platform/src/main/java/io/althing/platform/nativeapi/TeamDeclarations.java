package io.althing.platform.nativeapi;

import io.althing.platform.ProtocolModules;
import io.althing.platform.feature.Features;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamPart;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.Team;
import io.althing.store.auth.UserRole;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.AuthChange;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// The [TeamNames] of all installed features and protocols. They say which keys, topics, services
/// and so on a team owns, and the permissions of the team's roles are built from them. Protocols
/// that are turned off count too, so that turning one on needs no change of the teams.
public record TeamDeclarations(List<Area> areas, PermissionFeatures features) {

    /// The declaration of one feature or protocol.
    public record Area(String name, boolean isProtocol, TeamNames names) {}

    public static TeamDeclarations installed() {
        return new TeamDeclarations(
                Stream.concat(
                                Features.installed().stream()
                                        .map(each -> new Area(each.name(), false, each.teamNames())),
                                ProtocolModules.installed().stream()
                                        .map(each -> new Area(each.name(), true, each.teamNames())))
                        .toList(),
                PermissionFeatures.installed());
    }

    /// Returns the team for a name that a new team may have.
    ///
    /// @throws IllegalArgumentException if the name is not valid or is reserved
    public Team checkedNew(String name) {
        Team team = Team.checked(name);
        List<KeyRange> own = areas.stream()
                .flatMap(area -> area.names.ownRanges(team).stream())
                .toList();
        for (Area area : areas) {
            if (area.names.rulesOut(team, own)) {
                throw new IllegalArgumentException(
                        "the name " + name + " is reserved, because this team would get names" + " that all clients of "
                                + area.name + " use: choose another name");
            }
        }
        return team;
    }

    /// Returns the parts that hold the data of a team, in the order of a restore. Below feature level
    /// 3, each name of the team in any feature is also one of its etcd keys.
    public List<TeamPart> parts(Team team, int featureLevel) {
        return TeamPart.all(
                areas.stream()
                        .flatMap(area -> area.names.ownRanges(team).stream()
                                .filter(range -> featureLevel < FeatureLevel.THIRD
                                        || featureOf(area, range).equals(PermissionSpace.KEYS_FEATURE)))
                        .toList(),
                Features.teamTables());
    }

    private String featureOf(Area area, KeyRange range) {
        return features.prefixedIn(range).stream().findFirst().orElse(area.name);
    }

    /// Returns the permissions of one role of a new team, each restricted to its features.
    public List<RangePermission> permissions(Team team, Team.Rank rank) {
        var byRange = new LinkedHashMap<KeyRange, RangePermission>();
        for (Area area : areas) {
            for (RangePermission each : area.names.permissions(team, rank)) {
                RangePermission known = byRange.getOrDefault(each.range(), each);
                List<String> names = new ArrayList<>(known.features());
                names.add(featureOf(area, each.range()));
                byRange.put(each.range(), known.withFeatures(names));
            }
        }
        return List.copyOf(byRange.values());
    }

    /// Returns the command that adds or updates a team.
    public AuthChange.PutTeam command(Team team, boolean isNew, int featureLevel) {
        Function<Team.Rank, List<RangePermission>> ofRank = rank -> permissions(team, rank).stream()
                .map(each -> featureLevel < FeatureLevel.THIRD ? each.withFeatures(List.of()) : each)
                .toList();
        return new AuthChange.PutTeam(
                team.name(),
                isNew,
                ofRank.apply(Team.Rank.ADMIN),
                ofRank.apply(Team.Rank.WRITER),
                ofRank.apply(Team.Rank.READER));
    }

    /// Returns whether an update would grant the team further permissions.
    boolean isOutdated(AuthState auth, Team team) {
        return Stream.of(Team.Rank.values())
                .anyMatch(rank -> !(auth.role(team.role(rank)) instanceof UserRole role)
                        || !permissions(team, rank).stream().allMatch(each -> role.has(each.range())));
    }
}
