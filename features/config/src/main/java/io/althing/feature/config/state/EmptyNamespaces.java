package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.CURRENT;
import static io.althing.feature.config.state.ConfigTables.DATA_KEYS;
import static io.althing.feature.config.state.ConfigTables.DELETED;
import static io.althing.feature.config.state.ConfigTables.DRAFTS;
import static io.althing.feature.config.state.ConfigTables.EMPTY;
import static io.althing.feature.config.state.ConfigTables.EMPTY_ORDER;
import static io.althing.feature.config.state.ConfigTables.OTHER_CLUSTERS;
import static io.althing.feature.config.state.ConfigTables.PUBLIC_OWNERS;
import static io.althing.feature.config.state.ConfigTables.RELEASES;
import static io.althing.feature.config.state.ConfigTables.SETTINGS;

import io.althing.feature.config.state.ConfigTables.Deleted;
import io.althing.feature.config.state.ConfigTables.EmptySince;
import io.althing.feature.config.state.ConfigTables.PublicName;
import io.althing.feature.config.state.ConfigTables.ReleaseKey;
import io.althing.feature.config.state.model.CurrentReleases;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.platform.state.Table;
import io.althing.store.module.Workspace;
import java.util.List;

/// Deletes the rows of namespaces that have been *empty* for long: they have no release, no canary
/// and no draft. Until then, a removed namespace can be rolled back.
///
/// Settings are deleted only if a user has removed the namespace, and if they have no effect
/// without a file. Otherwise waiting would be a way around approvals, or would end an inheritance.
///
/// One row of [Deleted] stands in for all deleted rows. So the revision that a client sees never
/// decreases, and the number of a data key is never used again for the same namespace.
final class EmptyNamespaces {
    private static final int NAMESPACES_TOGETHER_MAX = 20;
    private static final int RELEASES_TOGETHER_MAX = 1_000;

    private final Workspace keys;
    private final ConfigReader reader;

    EmptyNamespaces(Workspace keys) {
        this.keys = keys;
        this.reader = new ConfigReader(keys);
    }

    /// Starts the waiting time of a namespace again if it is empty, and cancels it otherwise. Call
    /// this after each change that may have made it empty, or may have ended that.
    void update(NamespaceId id) {
        if (reader.current(id).equals(CurrentReleases.NONE) && !DRAFTS.contains(keys, id)) {
            EMPTY.put(keys, id, keys.calendarMillis());
        } else {
            cancel(id);
        }
    }

    /// Cancels the waiting time of a namespace that is not empty.
    void cancel(NamespaceId id) {
        if (EMPTY.contains(keys, id)) {
            EMPTY.delete(keys, id);
        }
    }

    /// Deletes some of the namespaces that have been empty for `emptyMillis`.
    void deleteOlderThan(long emptyMillis) {
        for (EmptySince each :
                EMPTY_ORDER.all().through(keys.time().timestampAgo(emptyMillis)).keys(keys, NAMESPACES_TOGETHER_MAX)) {
            if (keys.budget().isSpent() || !deleteOldReleases(each.namespace())) {
                return;
            }
            keys.runOnAccount(0, () -> delete(each.namespace()));
        }
    }

    /// Deletes releases other than the newest, and returns whether all of them are gone.
    private boolean deleteOldReleases(NamespaceId id) {
        List<ReleaseKey> releases = RELEASES.where(id).keys(keys, RELEASES_TOGETHER_MAX);
        releases.stream().skip(1).forEach(release -> RELEASES.delete(keys, release));
        return releases.size() < RELEASES_TOGETHER_MAX;
    }

    private void delete(NamespaceId id) {
        EMPTY.delete(keys, id);
        NamespaceId shared = id.inCluster(NamespaceId.DEFAULT);
        if (!id.equals(shared)) {
            RELEASES.where(id).delete(keys, 1);
            deleteVisible(CURRENT, id);
            if (OTHER_CLUSTERS.where(shared).isEmpty(keys) && !EMPTY.contains(keys, shared)) {
                update(shared);
            }
            return;
        }
        boolean isLastCluster = OTHER_CLUSTERS.where(id).isEmpty(keys);
        List<Release> newest = reader.history(id, Long.MAX_VALUE, 1);
        // A removal stays as long as the settings do, because it shows that a user has asked for their end.
        boolean isRemoved = !newest.isEmpty() && newest.getFirst().kind() == ReleaseKind.REMOVAL;
        if (isLastCluster && isRemoved && !reader.settings(id).applyWithoutFile()) {
            SETTINGS.delete(keys, id);
            if (reader.publicOwner(id).isEmpty()) {
                deleteVisible(PUBLIC_OWNERS, PublicName.of(id));
            }
        }
        boolean hasSettings = SETTINGS.contains(keys, id);
        if (!hasSettings || !isRemoved) {
            RELEASES.where(id).delete(keys, 1);
        }
        if (!hasSettings) {
            deleteVisible(CURRENT, id);
        }
        if (isLastCluster) {
            for (var key : DATA_KEYS.where(id).keys(keys, Integer.MAX_VALUE)) {
                remember(0, key.number());
                DATA_KEYS.delete(keys, key);
            }
        }
    }

    /// Deletes a row whose revision clients may have seen.
    private <K> void deleteVisible(Table<K, ?> table, K key) {
        remember(ConfigReader.revision(table.row(keys, key)), 0);
        table.delete(keys, key);
    }

    void remember(long revision, long keyNumber) {
        Deleted before = reader.deleted();
        var after = new Deleted(Math.max(before.revision(), revision), Math.max(before.keyNumber(), keyNumber));
        if (!after.equals(before)) {
            DELETED.put(keys, 0, after);
        }
    }
}
