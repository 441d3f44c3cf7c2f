package io.althing.feature.transactions.state.model;

import io.althing.store.auth.Team;
import java.util.regex.Pattern;

/// Converts between the random id that a team has chosen for a transaction, and the id under which
/// that transaction is stored. The stored id begins with the team, so all teams can use the same id.
public final class ScopedIds {
    private static final String SEPARATOR = "~~";
    private static final Pattern SCOPE = Pattern.compile("^[a-z][a-z0-9]+" + SEPARATOR + "(?=\\p{XDigit}{8})");

    private ScopedIds() {}

    public static String stored(Team team, String id) {
        return team.name() + SEPARATOR + id;
    }

    /// Returns the id by which clients and participants know a transaction.
    public static String shown(String stored) {
        return stored.contains(SEPARATOR) ? SCOPE.matcher(stored).replaceFirst("") : stored;
    }
}
