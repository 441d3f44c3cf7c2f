package io.althing.feature.tasks.state;

import static io.althing.feature.tasks.state.TaskTables.CHANGED;
import static io.althing.feature.tasks.state.TaskTables.ONLY;
import static io.althing.feature.tasks.state.TaskTables.POOLS;

import io.althing.store.auth.User;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;

/// Records the revision of the last change of each pool in [TaskTables#CHANGED], so that the clients
/// of one pool do not notice the changes of another.
///
/// A pool has its own row only while it has sessions, and only from feature level 3. Otherwise the
/// row of all pools counts. That row is never older, so the revision of a pool never decreases.
public final class PoolChanges {
    private PoolChanges() {}

    /// Returns the revision of the last change that the clients of a pool can see; 0 for none.
    public static long revision(KeyspaceView keys, String pool) {
        var own = CHANGED.row(keys, keyOf(pool));
        var row = own == null ? CHANGED.row(keys, ONLY) : own;
        return row == null ? 0 : row.modRevision();
    }

    /// Records a change. Call this after the pool's sessions have been counted.
    static void record(Workspace keys, String pool) {
        // All teams write this row, so none is charged for it. The account is part of the state, and version 1.1
        // charges root too, so a mixed cluster depends on this.
        if (keys.hasShares()) {
            keys.runOnAccount(User.account(User.ROOT), () -> CHANGED.add(keys, ONLY));
        } else {
            CHANGED.add(keys, ONLY);
        }
        if (keys.featureLevel() < FeatureLevel.THIRD) {
            return;
        }
        if (POOLS.contains(keys, pool)) {
            CHANGED.add(keys, keyOf(pool));
        } else {
            CHANGED.delete(keys, keyOf(pool));
        }
    }

    /// Returns a hash of the name, which is odd and so never equals [TaskTables#ONLY].
    private static long keyOf(String pool) {
        return User.account("pool/" + pool);
    }
}
