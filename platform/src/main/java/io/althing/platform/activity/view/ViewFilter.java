package io.althing.platform.activity.view;

import io.althing.platform.activity.ClientId;
import io.althing.platform.activity.ClientSnapshot;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.OwnerRecord;
import io.althing.platform.activity.ReportedName;
import io.althing.platform.read.OwnState;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.scope.WorkScope;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.data.Bytes;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;

/// Decides which clients and names the caller of one view sees. Not thread-safe.
///
/// Root sees everything. Any other user sees the clients of its teams, or its own clients if it has
/// no team. It sees a name only if it may read or write that name.
final class ViewFilter {
    private final Scope scope;
    private final Map<String, NameRule> rules;
    private final boolean isRoot;

    /// The caller's teams, each with the time at which it took the name of a deleted team, or 0.
    private final Map<String, Long> teams = new TreeMap<>();

    /// @param rules by the labels of their kinds
    ViewFilter(StoreView store, Caller caller, Map<String, NameRule> rules) {
        this.scope = new Scope(store, caller);
        this.rules = rules;
        this.isRoot = scope.may(ReadPermission.ROOT);
        if (!isRoot) {
            for (Team team : store.auth().teams().ofUser(user())) {
                teams.put(team.name(), store.auditLog().startOfTeam(team.name()).atMillis());
            }
        }
    }

    private String user() {
        return Objects.requireNonNullElse(scope.caller().user(), "");
    }

    boolean isRoot() {
        return isRoot;
    }

    /// Returns the caller's teams; none for root.
    Set<String> teams() {
        return teams.keySet();
    }

    /// Returns whether the records of an owner can have clients that the caller sees.
    boolean seesOwner(OwnerRecord owner) {
        return isRoot || (teams.isEmpty() ? owner.team().isEmpty() : teams.containsKey(owner.team()));
    }

    boolean seesClient(ClientId client, String team, long activeMillis) {
        if (isRoot) {
            return true;
        }
        if (teams.isEmpty()) {
            return team.isEmpty() && client.user().equals(user());
        }
        return teams.get(team) instanceof Long addedMillis && activeMillis >= addedMillis;
    }

    boolean seesClient(ClientSnapshot client) {
        return seesClient(client.id(), client.team(), client.lastMillis());
    }

    /// The empty prefix reveals nothing, so every caller sees it.
    boolean seesName(ReportedName name) {
        return name.name().isEmpty() || mayUse(name.kind(), name.name());
    }

    boolean mayRead(NameKind kind, Bytes name) {
        return isRoot || passes(NameRule::mayRead, scope, kind, name);
    }

    boolean mayWrite(NameKind kind, Bytes name) {
        return isRoot || passes(NameRule::mayWrite, scope, kind, name);
    }

    boolean mayUse(NameKind kind, Bytes name) {
        return mayRead(kind, name) || mayWrite(kind, name);
    }

    /// Returns whether another client has access to a name. Some requests succeed without access,
    /// such as a list that leaves the name out. They must not make a team's name look used.
    boolean isOpenTo(ClientId client, NameKind kind, Bytes name) {
        var other = new Scope(scope.store(), Caller.of(client.user()));
        return passes(NameRule::mayRead, other, kind, name) || passes(NameRule::mayWrite, other, kind, name);
    }

    private boolean passes(Function<NameRule, BiPredicate<Scope, Bytes>> check, Scope of, NameKind kind, Bytes name) {
        WorkScope.step();
        try {
            return rules.get(kind.label()) instanceof NameRule rule
                    && OwnState.read(() -> check.apply(rule).test(of, name));
        } catch (IllegalArgumentException _) {
            // The name is malformed, so no permission covers it.
            return false;
        }
    }
}
