package io.althing.feature.config.service.nativeapi;

import io.althing.api.v1.SaveDraftRequest;
import io.althing.api.v1.SaveDraftResponse;
import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.service.TextMerge;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRefusal;
import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import io.althing.platform.error.RequestErrors;
import io.althing.store.auth.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Saves drafts without overwriting other changes. If another editor has changed the draft, or a
/// release was made after the draft began, nothing is saved. The response then contains the merged
/// text, for the editor to check and save.
record DraftSaver(ConfigAccess access) {
    private static final int ATTEMPTS = 5;

    /// The stored data that decides whether a draft can be saved.
    ///
    /// @param release the current release
    /// @param base the release that the draft was made from
    /// @param applied the revision at which this request was already applied, if it is a retry;
    ///     otherwise 0
    private record State(
            @Nullable Draft draft,
            @Nullable Release release,
            @Nullable Release base,
            long applied) {
        static State read(ConfigReader reader, NamespaceId id, long applied) {
            var draft = reader.draft(id);
            long current = reader.current(id).release();
            return new State(
                    draft,
                    current == 0 ? null : reader.release(id, current),
                    draft == null || draft.base() == 0 ? null : reader.release(id, draft.base()),
                    applied);
        }

        long releaseRevision() {
            return release == null ? 0 : release.revision();
        }

        boolean isOutdated() {
            return draft != null && draft.base() != releaseRevision();
        }

        String draftText() {
            return draft == null ? text(release) : draft.file().text();
        }
    }

    private static String text(@Nullable Release release) {
        return release == null ? "" : release.file().text();
    }

    CompletableFuture<SaveDraftResponse> save(Caller caller, SaveDraftRequest request) {
        return save(caller, request, ATTEMPTS);
    }

    private CompletableFuture<SaveDraftResponse> save(Caller caller, SaveDraftRequest request, int attempts) {
        var id = ConfigMessages.namespace(request.getNamespace());
        var file = ConfigMessages.file(request.getFile());
        return access.query(
                        caller,
                        ConfigPermission.DRAFT,
                        id,
                        reader -> State.read(
                                reader, id, reader.appliedRevision(access.teamOf(caller), request.getRequest())))
                .thenCompose(state -> {
                    // An editor who has merged the latest release sends that release's text as the original.
                    boolean isRebased = request.getOriginal().equals(text(state.release));
                    boolean isCurrent = request.getOriginal().equals(state.draftText());
                    if (state.applied == 0 && (state.isOutdated() ? !isRebased : !isCurrent)) {
                        return CompletableFuture.completedFuture(merged(state, request, isCurrent));
                    }
                    long draft = state.draft == null ? 0 : state.draft.revision();
                    // A repetition is sent only to compare its content. No draft has the revision that it expects.
                    long expected = state.applied == 0 ? draft : Long.MAX_VALUE;
                    var save = new ConfigOperation.SaveDraft(id, file, state.releaseRevision(), expected);
                    return access.write(caller, request.getReason(), request.getRequest(), request, List.of(save))
                            .thenApply(DraftSaver::saved)
                            .exceptionallyCompose(
                                    failure -> attempts > 1 && RequestErrors.hasReason(failure, ConfigRefusal.CHANGED)
                                            ? save(caller, request, attempts - 1)
                                            : CompletableFuture.failedFuture(failure));
                });
    }

    private static SaveDraftResponse saved(long revision) {
        return SaveDraftResponse.newBuilder().setDraft(revision).build();
    }

    /// Returns a response with the editor's text merged into the latest text.
    ///
    /// @param isOfDraft whether the editor started from the current text of the draft, so that only
    ///     the newer release has to be merged
    private static SaveDraftResponse merged(State state, SaveDraftRequest request, boolean isOfDraft) {
        var file = ConfigMessages.file(request.getFile());
        boolean isRelease = isOfDraft || state.draft == null;
        String original = isOfDraft ? text(state.base) : request.getOriginal();
        String current = isRelease ? text(state.release) : state.draftText();
        var merge = TextMerge.merge(file.format(), original, current, file.text());
        return SaveDraftResponse.newBuilder()
                .setMerged(merge.text())
                .setCurrent(current)
                .setConflicts(merge.conflicts())
                .setChangedBy(changedBy(isRelease ? state.release : null, state.draft))
                .build();
    }

    private static String changedBy(@Nullable Release release, @Nullable Draft draft) {
        ChangeNote note = release != null ? release.note() : draft == null ? null : draft.note();
        return note == null ? "" : note.user();
    }
}
