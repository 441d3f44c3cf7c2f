package io.althing.protocol.apollo.openapi;

import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRefusal;
import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.error.RequestErrors;
import io.althing.protocol.apollo.http.Namespaces;
import io.althing.store.auth.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Edits and releases the drafts of namespaces. Scripts change one item at a time, and may do so
/// concurrently. So each edit reads the draft, writes it conditionally, and is retried after a
/// conflict with another user or member.
record DraftEditor(ConfigAccess access, EditQueues queues) {
    private static final int ATTEMPTS_MAX = 20;

    /// The state of a namespace as an editor sees it.
    ///
    /// @param file the draft if there is one, or else the released file, or else an empty file
    /// @param release the revision of the current release, or 0 if there is none
    /// @param draft the revision of the draft, or 0 if there is none
    /// @param isOutdated whether there was a release after the draft was begun. The draft is then
    ///     rebased onto that release
    record Edited(NamespaceFile file, long release, long draft, boolean isOutdated) {
        boolean exists() {
            return release != 0 || draft != 0;
        }

        static Edited of(ConfigReader reader, NamespaceId id) {
            long release = reader.current(id).release();
            var released = released(reader, id);
            var draft = reader.draft(id);
            if (draft == null) {
                return new Edited(released, release, 0, false);
            }
            boolean isOutdated = draft.base() != release;
            var file = isOutdated ? rebase(file(reader, id, draft.base()), draft.file(), released) : draft.file();
            return new Edited(file, release, draft.revision(), isOutdated);
        }

        /// Returns the file of the current main release, or an empty file if there is no release.
        static NamespaceFile released(ConfigReader reader, NamespaceId id) {
            return file(reader, id, reader.current(id).release());
        }

        private static NamespaceFile file(ConfigReader reader, NamespaceId id, long release) {
            var found = release == 0 ? null : reader.release(id, release);
            return found == null ? new NamespaceFile(Namespaces.format(id.name()), "") : found.file();
        }

        /// Applies the draft's changes to a newer release. If both changed the same item, the draft
        /// wins. A changed draft that is not in properties format wins as a whole.
        private static NamespaceFile rebase(NamespaceFile base, NamespaceFile draft, NamespaceFile released) {
            if (draft.equals(base)) {
                return released;
            }
            return draft.format() == FileFormat.PROPERTIES && released.format() == FileFormat.PROPERTIES
                    ? draft.withText(PropertiesText.rebase(base.text(), draft.text(), released.text()))
                    : draft;
        }
    }

    CompletableFuture<Edited> read(Caller caller, NamespaceId id) {
        return access.query(caller, ConfigPermission.DRAFT, id, reader -> Edited.of(reader, id));
    }

    /// Applies a change to the draft, and saves it.
    ///
    /// @param change computes the new file. It may be called several times, and may throw a
    ///     `RequestException`
    CompletableFuture<Long> edit(Caller caller, NamespaceId id, long bytes, UnaryOperator<NamespaceFile> change) {
        return inTurn(
                caller,
                id,
                bytes,
                () -> read(caller, id).thenCompose(edited -> save(caller, id, edited, change.apply(edited.file()))));
    }

    /// Saves an empty draft, unless the namespace exists.
    CompletableFuture<Long> create(Caller caller, NamespaceId id) {
        return inTurn(
                caller,
                id,
                0,
                () -> read(caller, id)
                        .thenCompose(edited -> edited.exists()
                                ? CompletableFuture.completedFuture(edited.draft())
                                : save(caller, id, edited, edited.file())));
    }

    private CompletableFuture<Long> save(Caller caller, NamespaceId id, Edited edited, NamespaceFile file) {
        return access.write(caller, "", new ConfigOperation.SaveDraft(id, file, edited.release(), edited.draft()));
    }

    /// Releases the draft. If there is no draft, releases the current content again.
    CompletableFuture<Long> release(Caller caller, NamespaceId id, long bytes, String reason) {
        return inTurn(caller, id, bytes, () -> tryRelease(caller, id, reason));
    }

    private CompletableFuture<Long> tryRelease(Caller caller, NamespaceId id, String reason) {
        return read(caller, id).thenCompose(edited -> {
            if (edited.isOutdated()) {
                // Save the rebased draft first, because only a stored draft can be checked and released.
                return save(caller, id, edited, edited.file()).thenCompose(_ -> tryRelease(caller, id, reason));
            }
            return access.write(
                    caller,
                    reason,
                    edited.draft() == 0
                            ? new ConfigOperation.Publish(id, edited.file(), edited.release(), 0)
                            : new ConfigOperation.ReleaseDraft(id, edited.draft(), 0, 0));
        });
    }

    private CompletableFuture<Long> inTurn(
            Caller caller, NamespaceId id, long bytes, Supplier<CompletableFuture<Long>> attempt) {
        return queues.submit(caller, id, bytes, () -> retryOnConflict(attempt, ATTEMPTS_MAX));
    }

    private static CompletableFuture<Long> retryOnConflict(Supplier<CompletableFuture<Long>> attempt, int attempts) {
        return attempt.get()
                .exceptionallyCompose(error -> attempts > 1 && isConflict(error)
                        ? retryOnConflict(attempt, attempts - 1)
                        : CompletableFuture.failedFuture(error));
    }

    /// Returns whether the write failed because another edit or release happened after the read.
    private static boolean isConflict(Throwable error) {
        return RequestErrors.hasReason(error, ConfigRefusal.CHANGED)
                || RequestErrors.hasReason(error, ConfigRefusal.OUTDATED_DRAFT);
    }
}
