package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.CURRENT;
import static io.althing.feature.config.state.ConfigTables.DATA_KEYS;
import static io.althing.feature.config.state.ConfigTables.DUE_CANARIES;
import static io.althing.feature.config.state.ConfigTables.DUE_DRAFTS;
import static io.althing.feature.config.state.ConfigTables.PUBLIC_OWNERS;
import static io.althing.feature.config.state.ConfigTables.SETTINGS;

import io.althing.feature.config.state.ConfigTables.DataKeyId;
import io.althing.feature.config.state.ConfigTables.Due;
import io.althing.feature.config.state.ConfigTables.PublicName;
import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.store.module.Workspace;
import java.util.Comparator;
import java.util.stream.Stream;

/// Executes the operations of one request.
final class ConfigWriter {
    /// The maximum number of scheduled releases and promotions in one request. The next request
    /// handles the rest.
    private static final int DUE_MAX = 100;

    private final Workspace keys;
    private final ConfigReader reader;
    private final ReleaseWriter releases;
    private final DraftWriter drafts;
    private final CanaryWriter canaries;

    ConfigWriter(Workspace keys, ChangeNote note) {
        this.keys = keys;
        this.reader = new ConfigReader(keys);
        this.releases = new ReleaseWriter(keys, note);
        this.drafts = new DraftWriter(keys, releases, note);
        this.canaries = new CanaryWriter(keys, releases, note);
    }

    void execute(ConfigOperation operation) {
        switch (operation) {
            case ConfigOperation.Publish publish -> releases.publish(publish);
            case ConfigOperation.RollBack rollBack -> {
                // A bad release must be revocable while the feature is full.
                keys.useQuotaReserve();
                releases.rollBack(rollBack);
            }
            case ConfigOperation.Remove remove -> releases.remove(remove);
            case ConfigOperation.SaveDraft save -> drafts.save(save);
            case ConfigOperation.DeleteDraft delete -> drafts.delete(delete);
            case ConfigOperation.ReviewDraft review -> drafts.review(review);
            case ConfigOperation.ReleaseDraft release -> drafts.release(release);
            case ConfigOperation.StartCanary start -> canaries.start(start);
            case ConfigOperation.ChangeCanaryRule change -> canaries.changeRule(change);
            case ConfigOperation.EndCanary end -> canaries.end(end);
            case ConfigOperation.Report report -> {
                keys.useQuotaReserve();
                canaries.report(report);
            }
            case ConfigOperation.PutSettings put -> putSettings(put);
            case ConfigOperation.PutDataKey(var id, var key, var ifRevision) -> {
                var dataKey = DataKeyId.of(id, key.number());
                ConfigRefusal.checkRevision(id, ConfigReader.revision(DATA_KEYS.row(keys, dataKey)), ifRevision);
                DATA_KEYS.put(keys, dataKey, key);
            }
            case ConfigOperation.RunDue _ -> runDue();
        }
    }

    private void putSettings(ConfigOperation.PutSettings put) {
        // A limit on the history is the way to free space.
        keys.useQuotaReserve();
        var id = put.namespace().inCluster(NamespaceId.DEFAULT);
        ConfigRefusal.checkRevision(id, reader.settingsRevision(id), put.ifRevision());
        String owner = reader.publicOwner(id);
        boolean isOwner = owner.equals(id.application());
        if (put.settings().isPublic() && !isOwner) {
            if (!owner.isEmpty()) {
                throw ConfigRefusal.PUBLIC_NAME_TAKEN.because("the application " + owner
                        + " already has a public namespace of this name: choose another name");
            }
            PUBLIC_OWNERS.put(keys, PublicName.of(id), id.application());
        } else if (!put.settings().isPublic() && isOwner) {
            PUBLIC_OWNERS.put(keys, PublicName.of(id), "");
        }
        SETTINGS.put(keys, id, put.settings());
        // Write the row again to notify clients, because they may now inherit from another namespace.
        CURRENT.put(keys, id, reader.current(id));
    }

    /// Executes the scheduled releases and promotions that are due. Their timers are index rows, so
    /// each timer is removed automatically when its draft or canary changes.
    private void runDue() {
        var allDue = Stream.of(DUE_DRAFTS, DUE_CANARIES)
                .flatMap(timers -> timers.all().through(keys.timeMillis()).keys(keys, DUE_MAX).stream())
                .sorted(Comparator.comparingLong(Due::dueMillis))
                .limit(DUE_MAX)
                .toList();
        for (Due due : allDue) {
            if (releases.isReleasedNow(due.namespace())) {
                continue;
            }
            if (due.canary().isEmpty()) {
                drafts.runDue(due.namespace());
            } else {
                canaries.runDue(due.namespace(), due.canary());
            }
            if (keys.budget().isSpent()) {
                return;
            }
        }
    }
}
