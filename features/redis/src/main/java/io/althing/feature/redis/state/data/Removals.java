package io.althing.feature.redis.state.data;

import static io.althing.feature.redis.state.data.RedisTables.REMOVALS;
import static io.althing.feature.redis.state.data.RedisTables.TEAM_REMOVALS;

import io.althing.platform.state.Row;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Team;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Records the deletions of keys for `WATCH`. Keys share rows by their hash, so that the number of
/// rows is bounded. From feature level 3 on, each team has rows of its own.
public final class Removals {
    static final int GROUPS = 1 << 14;
    private static final int GROUPS_PER_TEAM = 1 << 10;

    /// The forms `shop:a`, `{shop:a}` and `redisson_lock_queue:{shop:a}` of a team's keys.
    private static final Pattern TEAM_KEY = Pattern.compile("(?:(?:redisson_[a-z_]++:?)?\\{)?([a-z0-9]++):");

    private static final int SEARCHED_BYTES = 80;

    private Removals() {}

    /// Returns the team in whose rows the deletions of a key are recorded, or null for the shared rows.
    public static @Nullable Team teamOf(Bytes name, AuthState auth, int featureLevel) {
        return featureLevel >= FeatureLevel.THIRD
                        && auth.hasTeams()
                        && namedTeam(name) instanceof Team team
                        && auth.teams().exists(team)
                ? team
                : null;
    }

    private static @Nullable Team namedTeam(Bytes name) {
        Matcher start = TEAM_KEY.matcher(
                new String(name.array(), 0, Math.min(name.length(), SEARCHED_BYTES), StandardCharsets.ISO_8859_1));
        return start.lookingAt() && Team.isName(start.group(1)) ? new Team(start.group(1)) : null;
    }

    static void record(Workspace keys, RedisKey key) {
        if (teamOf(key.name(), keys.auth(), keys.featureLevel()) instanceof Team team) {
            TEAM_REMOVALS.add(keys, groupOf(team, key));
        } else {
            REMOVALS.add(keys, groupOf(key));
        }
    }

    /// Returns a revision that is at least that of the last deletion of a key, or 0.
    ///
    /// @param isOfTeam whether all deletions of interest are in the rows of the key's team
    static long revisionOf(KeyspaceView keys, RedisKey key, boolean isOfTeam) {
        long shared = isOfTeam ? 0 : revision(REMOVALS.row(keys, groupOf(key)));
        return keys.featureLevel() >= FeatureLevel.THIRD && namedTeam(key.name()) instanceof Team team
                ? Math.max(shared, revision(TEAM_REMOVALS.row(keys, groupOf(team, key))))
                : shared;
    }

    private static long revision(@Nullable Row<?, ?> row) {
        return row == null ? 0 : row.modRevision();
    }

    private static int groupOf(RedisKey key) {
        return (key.bucket() + key.database()) % GROUPS;
    }

    private static RedisTables.TeamGroup groupOf(Team team, RedisKey key) {
        return new RedisTables.TeamGroup(team.name(), groupOf(key) % GROUPS_PER_TEAM);
    }
}
