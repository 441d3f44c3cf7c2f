package io.althing.feature.config.state;

import io.althing.feature.config.state.ConfigResponse.Reason;
import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;

/// Executes operations. Each makes all its checks before it changes anything.
final class ConfigWriter {
    /// The rest follows with the next request.
    private static final int DUE_MAX = 100;

    private final Workspace keys;
    private final ConfigReader reader;
    private final ReleaseWriter releases;
    private final DraftWriter drafts;
    private final CanaryWriter canaries;
    private final ChangeNote note;

    ConfigWriter(Workspace keys, ChangeNote note) {
        this.keys = keys;
        this.note = note;
        this.reader = new ConfigReader(keys);
        this.releases = new ReleaseWriter(keys, note);
        this.drafts = new DraftWriter(keys, releases, note);
        this.canaries = new CanaryWriter(keys, releases, note);
    }

    void execute(ConfigOperation operation) throws RefusalException {
        switch (operation) {
            case ConfigOperation.Publish publish -> releases.publish(publish);
            case ConfigOperation.RollBack rollBack -> releases.rollBack(rollBack);
            case ConfigOperation.Remove remove -> releases.remove(remove);
            case ConfigOperation.SaveDraft save -> drafts.save(save);
            case ConfigOperation.DeleteDraft delete -> drafts.delete(delete);
            case ConfigOperation.ReviewDraft review -> drafts.review(review);
            case ConfigOperation.ReleaseDraft release -> drafts.release(release);
            case ConfigOperation.StartCanary start -> canaries.start(start);
            case ConfigOperation.ChangeCanaryRule change -> canaries.changeRule(change);
            case ConfigOperation.EndCanary end -> canaries.end(end);
            case ConfigOperation.Report report -> canaries.report(report);
            case ConfigOperation.PutSettings put -> putSettings(put);
            case ConfigOperation.PutDataKey(var id, var key, var ifRevision) -> {
                checkRevision(id, reader.dataKeyRevision(id, key.number()), ifRevision);
                keys.put(ConfigKeys.dataKey(id, key.number()), RecordCodec.encode(key));
            }
            case ConfigOperation.RunDue _ -> runDue();
        }
    }

    private static void checkRevision(NamespaceId id, long revision, long ifRevision) throws RefusalException {
        if (ifRevision != ConfigOperation.ANY && ifRevision != revision) {
            throw new RefusalException(Reason.CHANGED, id);
        }
    }

    private void putSettings(ConfigOperation.PutSettings put) throws RefusalException {
        var id = put.namespace().inCluster(NamespaceId.DEFAULT);
        checkRevision(id, reader.settingsRevision(id), put.ifRevision());
        String owner = reader.publicOwner(id);
        boolean isOwner = owner.equals(id.application());
        if (put.settings().isPublic() && !isOwner) {
            if (!owner.isEmpty()) {
                throw new RefusalException(Reason.PUBLIC_NAME_TAKEN, owner);
            }
            keys.put(ConfigKeys.publicName(id), Bytes.utf8(id.application()));
        } else if (!put.settings().isPublic() && isOwner) {
            // Kept, so that clients see the change.
            keys.put(ConfigKeys.publicName(id), Bytes.EMPTY);
        }
        keys.put(ConfigKeys.settings(id), RecordCodec.encode(put.settings()));
        // Clients may inherit from another namespace now.
        releases.put(id, reader.current(id));
    }

    private void runDue() {
        for (KeyValue due : keys.rangeWithoutValues(ConfigKeys.dueUntil(note.millis()), DUE_MAX)) {
            var id = ConfigKeys.namespace(due.key());
            if (keys.get(ConfigKeys.release(id, keys.nextRevision())) != null) {
                // A revision has one release of a namespace.
                continue;
            }
            long atMillis = ConfigKeys.dueMillis(due.key());
            String canary = ConfigKeys.lastName(due.key());
            if (canary.isEmpty()) {
                drafts.runDue(id, atMillis);
            } else {
                canaries.runDue(id, canary, atMillis);
            }
            keys.delete(due.key());
        }
    }
}
