package io.althing.feature.config.state;

import io.althing.feature.config.state.ConfigResponse.Reason;
import io.althing.feature.config.state.model.Canary;
import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.CurrentReleases;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;

/// Makes releases and decides which of them clients get.
final class ReleaseWriter {
    /// All members stand still while they delete. The rest follows with the next release.
    private static final int DELETED_MAX = 1_000;

    private final Workspace keys;
    private final ConfigReader reader;
    private final ChangeNote note;

    ReleaseWriter(Workspace keys, ChangeNote note) {
        this.keys = keys;
        this.reader = new ConfigReader(keys);
        this.note = note;
    }

    void publish(ConfigOperation.Publish publish) throws RefusalException {
        var id = publish.namespace();
        checkRelease(id, publish.ifRelease());
        if (reader.settings(id).approvals() > 0) {
            throw new RefusalException(Reason.NOT_APPROVED, id);
        }
        checkFile(id, publish.file(), publish.checkedSettings());
        checkOnce(id);
        releaseToAll(id, ReleaseKind.PUBLISHED, 0, publish.file(), authors(), note);
    }

    /// Canaries were not meant for all clients, and a removal has no file.
    void rollBack(ConfigOperation.RollBack rollBack) throws RefusalException {
        var id = rollBack.namespace();
        checkRelease(id, rollBack.ifRelease());
        var earlier = reader.release(id, rollBack.release());
        if (earlier == null || earlier.kind() == ReleaseKind.CANARY || earlier.kind() == ReleaseKind.REMOVAL) {
            throw new RefusalException(Reason.NO_SUCH_RELEASE, id);
        }
        checkOnce(id);
        releaseToAll(id, ReleaseKind.ROLLBACK, earlier.revision(), earlier.file(), earlier.authors(), note);
    }

    void remove(ConfigOperation.Remove remove) throws RefusalException {
        var id = remove.namespace();
        checkRelease(id, remove.ifRelease());
        var current = reader.current(id);
        if (current.equals(CurrentReleases.NONE)) {
            throw new RefusalException(Reason.NO_SUCH_RELEASE, id);
        }
        checkOnce(id);
        current.canaries().forEach(canary -> deleteTimer(id, canary));
        add(id, ReleaseKind.REMOVAL, 0, new NamespaceFile(FileFormat.TEXT, ""), List.of(), note);
        put(id, CurrentReleases.NONE);
    }

    private void checkRelease(NamespaceId id, long ifRelease) throws RefusalException {
        if (ifRelease != ConfigOperation.ANY && ifRelease != reader.current(id).release()) {
            throw new RefusalException(Reason.CHANGED, id);
        }
    }

    /// @param checkedSettings the revision of the settings with whose schema the file was checked
    void checkFile(NamespaceId id, NamespaceFile file, long checkedSettings) throws RefusalException {
        checkSyntax(id, file);
        if (!reader.settings(id).schema().isEmpty() && checkedSettings != reader.settingsRevision(id)) {
            throw new RefusalException(Reason.NOT_CHECKED, id);
        }
    }

    /// Properties are read as items later.
    static void checkSyntax(NamespaceId id, NamespaceFile file) throws RefusalException {
        if (file.format() != FileFormat.PROPERTIES) {
            return;
        }
        try {
            PropertiesText.parse(file.text());
        } catch (IllegalArgumentException _) {
            throw new RefusalException(Reason.MALFORMED, id);
        }
    }

    /// The revision identifies a release.
    void checkOnce(NamespaceId id) throws RefusalException {
        if (keys.get(ConfigKeys.release(id, keys.nextRevision())) != null) {
            throw new RefusalException(Reason.RELEASED_TWICE, id);
        }
    }

    List<String> authors() {
        return note.user().isEmpty() ? List.of() : List.of(note.user());
    }

    /// Releases a file for all clients, after all checks.
    void releaseToAll(
            NamespaceId id,
            ReleaseKind kind,
            long source,
            NamespaceFile file,
            List<String> authors,
            ChangeNote releaseNote) {
        long revision = add(id, kind, source, file, authors, releaseNote);
        var current = reader.current(id).withRelease(revision);
        put(id, current);
        deleteOldReleases(id, current);
    }

    /// Adds a release that no client gets yet, after all checks.
    ///
    /// @return its revision
    long add(
            NamespaceId id,
            ReleaseKind kind,
            long source,
            NamespaceFile file,
            List<String> authors,
            ChangeNote releaseNote) {
        long revision = keys.nextRevision();
        var release = new Release(id, revision, kind, source, file, authors, releaseNote);
        keys.put(ConfigKeys.release(id, revision), RecordCodec.encode(release));
        return revision;
    }

    void deleteTimer(NamespaceId id, Canary canary) {
        if (canary.promoteAtMillis() != 0) {
            keys.delete(ConfigKeys.due(canary.promoteAtMillis(), id, canary.name()));
        }
    }

    void put(NamespaceId id, CurrentReleases current) {
        keys.put(ConfigKeys.key(ConfigKeys.CURRENT, id), RecordCodec.encode(current));
    }

    /// Keeps those that are still in use, whatever their number.
    private void deleteOldReleases(NamespaceId id, CurrentReleases current) {
        int kept = reader.settings(id).releasesKept();
        var range = ConfigKeys.range(ConfigKeys.RELEASE, id);
        if (kept == 0 || keys.count(range) <= kept) {
            return;
        }
        var used = new ArrayList<Bytes>();
        used.add(ConfigKeys.release(id, current.release()));
        for (Canary canary : current.canaries()) {
            used.add(ConfigKeys.release(id, canary.release()));
            used.add(ConfigKeys.release(id, canary.base()));
        }
        Draft draft = reader.draft(id);
        if (draft != null) {
            used.add(ConfigKeys.release(id, draft.base()));
        }
        // The newest come first.
        int limit = (int) Math.min(Integer.MAX_VALUE, (long) kept + DELETED_MAX);
        for (KeyValue old :
                keys.rangeWithoutValues(range, limit).stream().skip(kept).toList()) {
            if (!used.contains(old.key())) {
                keys.delete(old.key());
            }
        }
    }
}
