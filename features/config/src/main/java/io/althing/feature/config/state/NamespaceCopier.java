package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.CURRENT;

import io.althing.feature.config.state.model.Canary;
import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.CurrentReleases;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceCopy;
import io.althing.feature.config.state.model.NamespaceCopy.CopiedCanary;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.Release;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes a [ConfigOperation.CopyNamespaces].
///
/// A namespace can get only one release in a revision. So a copy with a new file and new canaries
/// takes several requests, each of which brings the namespace one release closer to the source.
final class NamespaceCopier {
    private final Workspace keys;
    private final ConfigReader reader;
    private final ChangeNote note;
    private final boolean isFromApollo;
    private final ReleaseWriter releases;
    private final ConfigWriter writer;

    NamespaceCopier(Workspace keys, ChangeNote note, boolean isFromApollo) {
        this.keys = keys;
        this.reader = new ConfigReader(keys);
        this.note = note;
        this.isFromApollo = isFromApollo;
        this.releases = new ReleaseWriter(keys, note);
        this.writer = new ConfigWriter(keys, note);
    }

    /// Returns the namespaces that must be copied again.
    List<NamespaceId> copy(List<NamespaceCopy> copies) {
        List<NamespaceId> deferred = new ArrayList<>();
        for (NamespaceCopy copy : copies) {
            if (!copy(copy)) {
                deferred.add(copy.namespace());
            }
        }
        return deferred;
    }

    private boolean copy(NamespaceCopy copy) {
        NamespaceId id = copy.namespace();
        if (copy.canaries().size() > CanaryWriter.CANARIES_MAX) {
            throw ConfigRefusal.tooMany();
        }
        CurrentReleases before = CURRENT.get(keys, id);
        copyRelease(copy, before);
        boolean hasCanaries = !copy.canaries().isEmpty()
                || before != null && !before.canaries().isEmpty();
        boolean isComplete = !hasCanaries || copyCanaries(copy);
        if (isFromApollo) {
            copyDraft(id, copy.draft());
            copyDraft(NamespaceCopy.branchOf(id), copy.branch());
        }
        return copySettings(copy) && isComplete;
    }

    /// Copies the file for all clients.
    ///
    /// @param before null if the namespace is new
    private void copyRelease(NamespaceCopy copy, @Nullable CurrentReleases before) {
        NamespaceId id = copy.namespace();
        long current = before == null ? 0 : before.release();
        NamespaceFile file = copy.release();
        if (file == null) {
            if (current != 0) {
                writer.execute(new ConfigOperation.Remove(id, current));
            }
        } else if (current == 0 || !isSame(reader.release(id, current), file)) {
            releases.checkSyntax(id, file);
            var reasoned = new ChangeNote(note.user(), note.millis(), copy.reason());
            if (before == null) {
                // A new namespace has no history to trim. This halves the lookups of a migration's first copy.
                long release = releases.add(id, ReleaseKind.PUBLISHED, 0, file, List.of(), reasoned);
                CURRENT.put(keys, id, CurrentReleases.NONE.withRelease(release));
            } else {
                releases.releaseToAll(id, ReleaseKind.PUBLISHED, 0, file, List.of(), reasoned);
            }
            new EmptyNamespaces(keys).cancel(id);
        }
    }

    /// Returns whether all canaries are equal now.
    private boolean copyCanaries(NamespaceCopy copy) {
        NamespaceId id = copy.namespace();
        for (Canary canary : reader.current(id).canaries()) {
            if (copy.canaries().stream().noneMatch(wanted -> wanted.name().equals(canary.name()))) {
                writer.execute(new ConfigOperation.EndCanary(id, canary.name(), false));
            }
        }
        for (CopiedCanary wanted : copy.canaries()) {
            var current = reader.current(id);
            Canary found = current.canary(wanted.name());
            if (found != null
                    && !found.isHalted()
                    && isSame(reader.canaryRelease(id, found, current.release()), wanted.file())) {
                if (!found.rule().equals(wanted.rule())) {
                    CURRENT.put(keys, id, current.with(found.withRule(wanted.rule())));
                }
            } else if (releases.isReleasedNow(id)) {
                return false;
            } else {
                releases.checkSyntax(id, wanted.file());
                long release = releases.add(id, ReleaseKind.CANARY, 0, wanted.file(), List.of(), note);
                var started = Canary.manual(wanted.name(), release, current.release(), wanted.rule());
                CURRENT.put(keys, id, current.with(started));
                new EmptyNamespaces(keys).update(id);
            }
        }
        return true;
    }

    private void copyDraft(NamespaceId id, @Nullable NamespaceFile file) {
        Draft draft = reader.draft(id);
        if (file == null) {
            if (draft != null) {
                writer.execute(new ConfigOperation.DeleteDraft(id, ConfigOperation.ANY));
            }
            return;
        }
        long base = reader.current(id).release();
        if (draft == null || draft.base() != base || !isSame(draft.file(), file)) {
            writer.execute(new ConfigOperation.SaveDraft(id, file, base, ConfigOperation.ANY));
        }
    }

    /// Returns false if another application still has the public name. Its copy may come later.
    private boolean copySettings(NamespaceCopy copy) {
        NamespaceId id = copy.namespace();
        NamespaceSettings old = reader.settings(id);
        if (!id.cluster().equals(NamespaceId.DEFAULT) || old.isPublic() == copy.isPublic() && old.parent() == null) {
            return true;
        }
        if (copy.isPublic() && !List.of("", id.application()).contains(reader.publicOwner(id))) {
            return false;
        }
        var settings = new NamespaceSettings(
                old.description(), copy.isPublic(), null, old.approvals(), old.releasesKept(), old.schema());
        writer.execute(new ConfigOperation.PutSettings(id, settings, ConfigOperation.ANY));
        return true;
    }

    private boolean isSame(@Nullable Release found, NamespaceFile wanted) {
        return found != null && isSame(found.file(), wanted);
    }

    /// Apollo has no text for properties. So a file that was written here keeps its comments and
    /// its order when its items come back.
    private boolean isSame(NamespaceFile found, NamespaceFile wanted) {
        if (found.equals(wanted)) {
            return true;
        }
        if (!isFromApollo
                || found.format() != FileFormat.PROPERTIES
                || wanted.format() != FileFormat.PROPERTIES
                || !found.labels().equals(wanted.labels())) {
            return false;
        }
        keys.budget().step((long) found.text().length() + wanted.text().length());
        try {
            return PropertiesText.parse(found.text()).equals(PropertiesText.parse(wanted.text()));
        } catch (IllegalArgumentException _) {
            // The caller rejects the malformed file when it tries to store it.
            return false;
        }
    }
}
