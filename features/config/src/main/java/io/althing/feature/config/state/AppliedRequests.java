package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.APPLIED;

import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.stream.Stream;

/// The last requests with a number, so that a repeated one has no further effect. They are stored
/// in 256 lists, by the last byte of the number; a list forgets a request after 64 others.
///
/// @param requests the latest first
record AppliedRequests(List<Applied> requests) {
    static final int REMEMBERED = 64;

    private static final long LAST_BYTE = 0xFF;

    record Applied(long number, long revision) {}

    /// Returns the revision of a request; 0 if it was not applied yet, or has no number.
    static long revision(KeyspaceView keys, long number) {
        return number == 0
                ? 0
                : stored(keys, number)
                        .filter(each -> each.number == number)
                        .mapToLong(Applied::revision)
                        .findFirst()
                        .orElse(0);
    }

    /// Does nothing for a request without a number.
    static void add(Workspace keys, long number) {
        if (number != 0) {
            var all = Stream.concat(Stream.of(new Applied(number, keys.nextRevision())), stored(keys, number));
            APPLIED.put(
                    keys,
                    number & LAST_BYTE,
                    new AppliedRequests(all.limit(REMEMBERED).toList()));
        }
    }

    private static Stream<Applied> stored(KeyspaceView keys, long number) {
        var list = APPLIED.get(keys, number & LAST_BYTE);
        return list == null ? Stream.empty() : list.requests.stream();
    }
}
