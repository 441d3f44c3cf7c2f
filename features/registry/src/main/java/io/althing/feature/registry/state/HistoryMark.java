package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.EPOCHS;

import io.althing.feature.registry.state.RegistryTables.Epoch;
import io.althing.platform.state.Row;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import org.jspecify.annotations.Nullable;

/// Identifies a change of the registry, so that another data centre can ask whether the registry
/// still has it. A revision alone cannot, because a cluster that has gone back in time uses the same
/// revisions again. The log and the old versions cannot either, because they are soon compacted.
///
/// An *epoch* is the changes of one leader's term. A cluster that starts from an earlier state
/// elects a leader. So the epoch of a lost change is missing there, or ends before that change.
///
/// @param epochMillis the time of the first change in the epoch
/// @param revision the revision of the change
public record HistoryMark(long epochMillis, long revision) {

    /// Returns the mark of the latest change; null if there was none since feature level 2.
    public static @Nullable HistoryMark latest(KeyspaceView keys) {
        Row<Long, Epoch> epoch = EPOCHS.all().first(keys);
        return epoch == null ? null : new HistoryMark(epoch.value().beginMillis(), epoch.modRevision());
    }

    /// Returns whether this change is part of the registry's history.
    public boolean isIn(KeyspaceView keys) {
        Row<Long, Epoch> epoch = EPOCHS.all().from(keyOf(revision)).first(keys);
        return epoch != null && epoch.value().beginMillis() == epochMillis && epoch.modRevision() >= revision;
    }

    /// Records that the current command changes the registry. No user or quota pays for that.
    static void recordChange(Workspace keys) {
        if (keys.featureLevel() >= FeatureLevel.SECOND) {
            keys.runOutsideQuota(() -> keys.runOnAccount(0, () -> extendEpoch(keys)));
        }
    }

    private static void extendEpoch(Workspace keys) {
        Row<Long, Epoch> last = EPOCHS.all().first(keys);
        long lost = keys.lostWrites().revision();
        if (last == null || last.value().term() != keys.term() || last.value().lostRevision() != lost) {
            if (EPOCHS.all().count(keys) == RegistryTables.EPOCHS_MAX) {
                EPOCHS.delete(
                        keys, EPOCHS.all().keys(keys, RegistryTables.EPOCHS_MAX).getLast());
            }
            EPOCHS.put(keys, keyOf(keys.nextRevision()), new Epoch(keys.term(), lost, keys.timeMillis()));
        } else if (last.modRevision() < keys.nextRevision()) {
            EPOCHS.replace(keys, last, last.value());
        }
    }

    private static long keyOf(long firstRevision) {
        return Long.MAX_VALUE - Math.max(0, firstRevision);
    }
}
