package io.althing.platform.lock;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.LockClaim;
import io.althing.api.v1.SessionClient;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.auth.Caller;
import io.althing.store.auth.TeamRules;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Keeps the users of a team from learning who the holders and waiters outside of their teams are.
/// A user without a team sees the clients of each lock that root has allowed it to read.
public final class ClientPrivacy {
    /// The application of a client that the caller may not see.
    public static final String HIDDEN = "(hidden)";

    private final TeamRules rules;

    /// The teams to which the caller is confined; empty if it sees all clients.
    private final List<String> teams;

    public ClientPrivacy(StateAccess<?> state, Caller caller) {
        this(state.teams(), caller, state.mayRead(caller, ReadPermission.ROOT));
    }

    ClientPrivacy(Scope scope) {
        this(scope.store().auth().teams(), scope.caller(), scope.may(ReadPermission.ROOT));
    }

    private ClientPrivacy(TeamRules rules, Caller caller, boolean isRoot) {
        this.rules = rules;
        this.teams = isRoot
                ? List.of()
                : teamsOf(Objects.requireNonNullElse(caller.user(), "")).toList();
    }

    private Stream<String> teamsOf(String user) {
        return rules.ofUser(user).stream().map(team -> team.name());
    }

    /// Returns whether the caller may see the clients of a user.
    public boolean sees(String user) {
        return teams.isEmpty() || teamsOf(user).anyMatch(teams::contains);
    }

    /// Returns a client as the caller may see it. If its user is not known, it may belong to any
    /// team, so nothing is said about it.
    public SessionClient shown(SessionClient client) {
        return sees(client.getUser())
                ? client
                : SessionClient.newBuilder()
                        .setApplication(client.getUser().isEmpty() ? "" : HIDDEN)
                        .build();
    }

    HeldLock shown(HeldLock lock) {
        var shown = lock.toBuilder();
        for (List<LockClaim.Builder> claims : List.of(shown.getHoldersBuilderList(), shown.getWaitingBuilderList())) {
            claims.forEach(claim -> claim.setClient(shown(claim.getClient())));
        }
        return shown.build();
    }
}
