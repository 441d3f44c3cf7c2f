package io.althing.feature.keys.state;

import static io.althing.feature.keys.state.KeysTables.DELETIONS;

import io.althing.platform.encoding.Fingerprints;
import io.althing.store.auth.Team;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Records when transactions have deleted ordinary keys. Keys share rows by their hash, so that the
/// number of rows is bounded. From feature level 3 on, each team has rows of its own, because a
/// conflict would confirm the name of a key that others have deleted.
final class Deletions {
    private static final int SHARED_ROWS = 4_096;
    private static final int ROWS_PER_TEAM = 1_024;
    private static final int SEARCHED_BYTES = 32;

    /// The row whose revision is the rise to feature level 3. It stands for all earlier deletions.
    private static final int SEPARATION = SHARED_ROWS;

    private Deletions() {}

    static void separateTeams(Workspace keys) {
        if (keys.auth().hasTeams() && !DELETIONS.all().isEmpty(keys)) {
            DELETIONS.add(keys, SEPARATION);
        }
    }

    static void record(Workspace keys, Bytes key) {
        DELETIONS.add(
                keys,
                namedTeam(keys, key) instanceof Team team && keys.auth().teams().exists(team)
                        ? rowOf(team, key)
                        : rowOf(key));
    }

    /// Returns a revision that is at least that of the last deletion of a key, or 0.
    static long revisionOf(Workspace keys, Bytes key) {
        if (!(namedTeam(keys, key) instanceof Team team)) {
            return revisionOf(keys, rowOf(key));
        }
        // The transaction of another user can be older than the team.
        int earlier = team.equals(keys.team()) ? SEPARATION : rowOf(key);
        return Math.max(revisionOf(keys, rowOf(team, key)), revisionOf(keys, earlier));
    }

    private static long revisionOf(Workspace keys, int number) {
        var row = DELETIONS.row(keys, number);
        return row == null ? 0 : row.modRevision();
    }

    private static @Nullable Team namedTeam(Workspace keys, Bytes key) {
        if (keys.featureLevel() < FeatureLevel.THIRD) {
            return null;
        }
        var start = new String(key.array(), 0, Math.min(key.length(), SEARCHED_BYTES), StandardCharsets.ISO_8859_1);
        String name = start.substring(0, Math.max(0, start.indexOf('/')));
        return Team.isName(name) ? new Team(name) : null;
    }

    private static int rowOf(Bytes key) {
        return Math.floorMod(Arrays.hashCode(key.array()), SHARED_ROWS);
    }

    /// The rows of teams have negative numbers, whose upper bits are a hash of the team.
    private static int rowOf(Team team, Bytes key) {
        int ofTeam = (int) Fingerprints.of(Bytes.utf8(team.name())) & -ROWS_PER_TEAM;
        return Integer.MIN_VALUE | ofTeam | rowOf(key) % ROWS_PER_TEAM;
    }
}
