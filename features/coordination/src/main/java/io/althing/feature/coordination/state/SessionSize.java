package io.althing.feature.coordination.state;

import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;

/// Limits how many holds, waiting requests and worker numbers a session has. The limit is needed
/// because the end of a session releases all of them in one revision.
final class SessionSize {
    @Limit(of = "holds, awaited resources and worker numbers of one session", per = Limit.Per.OWNER)
    static final int CLAIMS_MAX = 100_000;

    private SessionSize() {}

    /// Rejects a request for `resources` more resources if the session would exceed the limit. Each
    /// waiting request of the session is counted as if it also asked for `resources` resources.
    static void require(Workspace keys, long session, int resources) {

        long claims = (CoordinationTables.WAITS.where(session).count(keys) + 1L) * resources
                + CoordinationTables.SESSION_HOLDS.where(session).count(keys)
                + CoordinationTables.SESSION_WORKERS.where(session).count(keys);
        if (claims > CLAIMS_MAX) {
            throw CoordinationReason.SESSION_FULL.because("a session can hold or wait for " + CLAIMS_MAX
                    + " resources: release some, or open another session");
        }
    }
}
