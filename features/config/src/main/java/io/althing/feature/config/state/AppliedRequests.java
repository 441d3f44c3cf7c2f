package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.APPLIED;

import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.stream.Stream;

/// A list of recently applied requests, which ensures that a retried request has no further effect.
/// There are 256 such lists, and the last byte of a request's number selects its list. Each list
/// keeps its 64 most recent requests. Later requests remove the entries that are older than a day.
///
/// @param requests the requests, the newest first
record AppliedRequests(List<Applied> requests) {
    static final int REMEMBERED = 64;

    static final int LISTS = 256;

    private static final long LAST_BYTE = LISTS - 1;

    private static final long KEPT_MILLIS = 86_400_000;

    record Applied(long number, long revision, long timeMillis) {}

    /// Returns the revision at which the request with this number was applied. Returns 0 if the
    /// request is not remembered, or if `number` is 0.
    static long revision(KeyspaceView keys, long number) {
        return number == 0
                ? 0
                : stored(keys, number)
                        .filter(each -> each.number == number)
                        .mapToLong(Applied::revision)
                        .findFirst()
                        .orElse(0);
    }

    /// Records that the request with this number is applied now. Does nothing if `number` is 0.
    static void add(Workspace keys, long number) {
        if (number == 0) {
            return;
        }
        long oldMillis = keys.time().timestampAgo(KEPT_MILLIS);
        var all = Stream.concat(
                Stream.of(new Applied(number, keys.nextRevision(), keys.calendarMillis())),
                stored(keys, number).filter(each -> each.timeMillis >= oldMillis));
        APPLIED.put(
                keys,
                number & LAST_BYTE,
                new AppliedRequests(all.limit(REMEMBERED).toList()));
        for (var next : APPLIED.all().after(number & LAST_BYTE).rows(keys, 2)) {
            if (next.value().requests.getFirst().timeMillis < oldMillis) {
                APPLIED.delete(keys, next.key());
            }
        }
    }

    private static Stream<Applied> stored(KeyspaceView keys, long number) {
        var list = APPLIED.get(keys, number & LAST_BYTE);
        return list == null ? Stream.empty() : list.requests.stream();
    }
}
