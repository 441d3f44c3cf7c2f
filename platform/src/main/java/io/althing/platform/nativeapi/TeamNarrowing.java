package io.althing.platform.nativeapi;

import io.althing.node.Member;
import io.althing.platform.controller.ControllerContext;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.Team;
import io.althing.store.auth.TeamChanges;
import io.althing.store.auth.UserRole;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.AuthChange;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Updates the roles of teams that were created below feature level 3, as soon as the cluster has
/// that level. Their generated permissions apply to all features, and this class restricts each to
/// the feature for which it was meant. It also revokes the permissions that teams no longer get:
/// see [io.althing.platform.team.TeamNames#withdrawn]. Only the leader acts. Call [#run] every
/// second, from one thread.
final class TeamNarrowing implements Runnable {
    /// Each change copies all roles, so the teams of a large cluster are spread over several runs.
    private static final int CHANGES_PER_RUN = 50;

    private final Member member;
    private final TeamDeclarations declarations = TeamDeclarations.installed();
    private final AtomicInteger writing = new AtomicInteger();

    /// The last state in which no team was left to narrow.
    private AuthState checked = AuthState.OFF;

    TeamNarrowing(Member member) {
        this.member = member;
    }

    @Override
    public void run() {
        if (writing.get() > 0
                || member.status().leaderId() != member.status().memberId()
                || !member.isPrimary()
                || member.store().membership().featureLevel() < FeatureLevel.THIRD) {
            return;
        }
        AuthState auth = member.store().auth();
        if (auth.roles().equals(checked.roles())) {
            return;
        }
        List<AuthChange> changes = auth.teams().all().stream()
                .filter(team -> auth.teams().grantedTo(team).stream()
                        .map(RangePermission::features)
                        .anyMatch(List::isEmpty))
                .flatMap(team -> changesOf(auth, team).stream())
                .limit(CHANGES_PER_RUN)
                .toList();
        if (changes.isEmpty()) {
            checked = auth;
        }
        var origin = new RequestOrigin(
                member.majorityClock().millis(), member.status().memberId(), "");
        Caller caller = ControllerContext.MEMBER.withOrigin(origin);
        // After a failure the permissions are unchanged, so the next run tries again.
        writing.addAndGet(changes.size());
        changes.forEach(change -> member.write(change.onBehalfOf(caller), _ -> writing.decrementAndGet()));
    }

    private List<AuthChange> changesOf(AuthState auth, Team team) {
        List<AuthChange> changes = new ArrayList<>();
        List<RangePermission> generated = declarations.permissions(team, Team.Rank.ADMIN);
        if (!TeamChanges.narrow(auth, team, generated).equals(auth)) {
            // The team's clients may depend on their ids and ports, so that right must not end in between.
            if (auth.teams().mayChooseSharedIds(team) && auth.role(team.sharedIdsRole()) == null) {
                return List.of(new AuthChange.AddRole(team.sharedIdsRole()));
            }
            changes.add(new AuthChange.NarrowTeam(team.name(), generated));
        }
        List<KeyRange> withdrawn = declarations.areas().stream()
                .flatMap(area -> area.names().withdrawnRanges(team).stream())
                .toList();
        for (Team.Rank rank : Team.Rank.values()) {
            if (auth.role(team.role(rank)) instanceof UserRole role) {
                role.rangePermissions().stream()
                        .filter(each -> each.features().isEmpty() && withdrawn.contains(each.range()))
                        .forEach(each -> changes.add(new AuthChange.RevokePermission(role.name(), each.range())));
            }
        }
        return changes;
    }
}
