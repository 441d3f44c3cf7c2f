package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.APPLIED;
import static io.althing.feature.config.state.ConfigTables.REQUESTS;

import io.althing.platform.encoding.Fingerprints;
import io.althing.platform.encoding.Since;
import io.althing.store.auth.Team;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Remembers applied requests for a day, so that a retried request has no further effect.
///
/// Each request has a row in [ConfigTables#REQUESTS]. Feature level 1 has 256 instances of this
/// record instead, and the last byte of a request's number selects one. Each keeps only its 64 most
/// recent requests.
///
/// @param requests the requests, the newest first
record AppliedRequests(List<Applied> requests) {
    static final int REMEMBERED = 64;

    static final int LISTS = 256;

    private static final long LAST_BYTE = LISTS - 1;

    private static final long KEPT_MILLIS = 86_400_000;

    private static final int DELETIONS_MAX = 16;

    record Applied(
            long number,
            long revision,
            long timeMillis,
            @Since(2) ConfigRequest.@Nullable Fingerprint fingerprint) {}

    /// Returns the applied request with this number. Returns null if the request is not remembered,
    /// or if `number` is 0.
    static @Nullable Applied find(KeyspaceView keys, @Nullable Team team, long number) {
        if (number == 0) {
            return null;
        }
        if (hasRows(keys) && REQUESTS.table().get(keys, rowOf(team, number)) instanceof Applied applied) {
            return applied;
        }
        return stored(keys, number)
                .filter(each -> each.number == number)
                .findFirst()
                .orElse(null);
    }

    /// Records that the request with this number is applied now. Does nothing if `number` is 0.
    static void add(Workspace keys, long number, ConfigRequest.@Nullable Fingerprint fingerprint) {
        if (number == 0) {
            return;
        }
        long oldMillis = keys.time().timestampAgo(KEPT_MILLIS);
        var applied = new Applied(number, keys.nextRevision(), keys.calendarMillis(), fingerprint);
        var lists = APPLIED.all();
        if (hasRows(keys)) {
            REQUESTS.table().put(keys, rowOf(keys.team(), number), applied);
            REQUESTS.deleteExpired(keys, KEPT_MILLIS, DELETIONS_MAX);
        } else {
            var all = Stream.concat(
                    Stream.of(applied), stored(keys, number).filter(each -> each.timeMillis >= oldMillis));
            APPLIED.put(
                    keys,
                    number & LAST_BYTE,
                    new AppliedRequests(all.limit(REMEMBERED).toList()));
            lists = lists.after(number & LAST_BYTE);
        }
        for (var next : lists.rows(keys, 2)) {
            if (next.value().requests.getFirst().timeMillis < oldMillis) {
                APPLIED.delete(keys, next.key());
            }
        }
    }

    /// Gives each team its own numbers. No team can find a number with the hash of another team's.
    private static long rowOf(@Nullable Team team, long number) {
        return team != null ? Fingerprints.of(Bytes.utf8(team.name() + "/" + number)) : number;
    }

    private static boolean hasRows(KeyspaceView keys) {
        return keys.featureLevel() >= FeatureLevel.SECOND;
    }

    private static Stream<Applied> stored(KeyspaceView keys, long number) {
        var list = APPLIED.get(keys, number & LAST_BYTE);
        return list == null ? Stream.empty() : list.requests.stream();
    }
}
