package io.althing.agent.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.agent.node.api.NodeApi;
import io.althing.agent.node.runtime.NetworkRules;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Knows to which team each namespace belongs. Thread-safe.
final class NamespaceTeams {
    private static final Duration LIFE = Duration.ofSeconds(30);

    private final NodeApi api;

    /// Namespaces that existed when the teams were last read.
    @GuardedBy("this")
    private final Set<String> known = new HashSet<>();

    private volatile Set<String> teams = Set.of();

    @GuardedBy("this")
    private long readNanos;

    NamespaceTeams(NodeApi api) {
        this.api = api;
    }

    /// Reads the teams again if they are old, or if a namespace may be that of a new team.
    synchronized void refresh(List<String> namespaces) throws IOException {
        boolean isOld = !known.isEmpty() && System.nanoTime() - readNanos > LIFE.toNanos();
        if (isOld || !known.containsAll(namespaces)) {
            // After a failure, the next call goes on with the last teams unless it has a new namespace.
            readNanos = System.nanoTime();
            teams = Set.copyOf(api.teams());
            if (isOld) {
                known.clear();
            }
            known.addAll(namespaces);
        }
    }

    /// Reads the teams again in any case, because a namespace may just have become that of a team.
    synchronized void reload(String namespace) throws IOException {
        known.remove(namespace);
        refresh(List.of(namespace));
    }

    /// Returns the names of the teams, as of the last [#refresh].
    Set<String> names() {
        return teams;
    }

    /// Returns whether a namespace belongs to a team, or whether that cannot be found out now. It may
    /// block.
    boolean mayBeOfTeam(String namespace) {
        try {
            refresh(List.of(namespace));
        } catch (IOException _) {
            synchronized (this) {
                if (!known.contains(namespace)) {
                    return true;
                }
            }
        }
        return !NetworkRules.teamOf(namespace, teams).isEmpty();
    }

    /// Returns whether two namespaces belong to two different teams.
    boolean areApart(String namespace, String other) {
        return NetworkRules.areApart(namespace, other, teams);
    }
}
