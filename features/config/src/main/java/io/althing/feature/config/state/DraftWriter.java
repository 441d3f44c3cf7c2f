package io.althing.feature.config.state;

import io.althing.feature.config.state.ConfigResponse.Reason;
import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.CurrentReleases;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.DraftReview;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.feature.config.state.model.ScheduledRelease;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;

/// Edits, reviews and releases drafts.
final class DraftWriter {
    private final Workspace keys;
    private final ConfigReader reader;
    private final ReleaseWriter releases;
    private final ChangeNote note;

    DraftWriter(Workspace keys, ReleaseWriter releases, ChangeNote note) {
        this.keys = keys;
        this.reader = new ConfigReader(keys);
        this.releases = releases;
        this.note = note;
    }

    void save(ConfigOperation.SaveDraft save) throws RefusalException {
        var id = save.namespace();
        var before = reader.draft(id);
        checkRevision(id, before == null ? 0 : before.revision(), save.ifDraft());
        ReleaseWriter.checkSyntax(id, save.file());
        if (save.base() != 0 && reader.release(id, save.base()) == null) {
            throw new RefusalException(Reason.NO_SUCH_RELEASE, id);
        }
        var authors = new ArrayList<>(before == null ? List.<String>of() : before.authors());
        if (!note.user().isEmpty() && !authors.contains(note.user())) {
            authors.add(note.user());
        }
        if (before != null) {
            deleteTimer(before);
        }
        put(new Draft(id, keys.nextRevision(), save.file(), save.base(), authors, note, List.of(), null, ""));
        if (keys.get(ConfigKeys.key(ConfigKeys.CURRENT, id)) == null) {
            // So that it is listed.
            releases.put(id, CurrentReleases.NONE);
        }
    }

    private void put(Draft draft) {
        keys.put(ConfigKeys.key(ConfigKeys.DRAFT, draft.namespace()), RecordCodec.encode(draft));
    }

    private static void checkRevision(NamespaceId id, long revision, long ifRevision) throws RefusalException {
        if (ifRevision != ConfigOperation.ANY && ifRevision != revision) {
            throw new RefusalException(Reason.CHANGED, id);
        }
    }

    private Draft draft(NamespaceId id, long ifRevision) throws RefusalException {
        var draft = reader.draft(id);
        if (draft == null) {
            throw new RefusalException(Reason.NO_SUCH_DRAFT, id);
        }
        checkRevision(id, draft.revision(), ifRevision);
        return draft;
    }

    void delete(ConfigOperation.DeleteDraft delete) throws RefusalException {
        delete(draft(delete.namespace(), delete.ifDraft()));
    }

    private void delete(Draft draft) {
        deleteTimer(draft);
        keys.delete(ConfigKeys.key(ConfigKeys.DRAFT, draft.namespace()));
    }

    private void deleteTimer(Draft draft) {
        var schedule = draft.schedule();
        if (schedule != null) {
            keys.delete(ConfigKeys.due(schedule.atMillis(), draft.namespace(), ""));
        }
    }

    void review(ConfigOperation.ReviewDraft review) throws RefusalException {
        var id = review.namespace();
        var draft = draft(id, review.draft());
        if (note.user().isEmpty()) {
            throw new RefusalException(Reason.NO_USER, id);
        }
        if (draft.authors().contains(note.user())) {
            throw new RefusalException(Reason.OWN_DRAFT, id);
        }
        var reviews = new ArrayList<>(draft.reviews());
        reviews.removeIf(each -> each.note().user().equals(note.user()));
        reviews.add(new DraftReview(review.isApproval(), note));
        put(draft.withReviews(reviews));
    }

    void release(ConfigOperation.ReleaseDraft release) throws RefusalException {
        var draft = draft(release.namespace(), release.draft());
        var schedule = new ScheduledRelease(release.atMillis(), release.checkedSettings(), note);
        check(draft, schedule);
        if (release.atMillis() <= note.millis()) {
            release(draft, note);
            return;
        }
        deleteTimer(draft);
        put(draft.withSchedule(schedule, ""));
        keys.put(ConfigKeys.due(release.atMillis(), draft.namespace(), ""), Bytes.EMPTY);
    }

    private void check(Draft draft, ScheduledRelease schedule) throws RefusalException {
        var id = draft.namespace();
        if (draft.base() != reader.current(id).release()) {
            throw new RefusalException(Reason.OUTDATED_DRAFT, id);
        }
        if (!draft.isApproved(reader.settings(id).approvals())) {
            throw new RefusalException(Reason.NOT_APPROVED, id);
        }
        releases.checkFile(id, draft.file(), schedule.checkedSettings());
        releases.checkOnce(id);
    }

    private void release(Draft draft, ChangeNote releaseNote) {
        releases.releaseToAll(draft.namespace(), ReleaseKind.PUBLISHED, 0, draft.file(), draft.authors(), releaseNote);
        delete(draft);
    }

    /// Releases a draft whose time has come, or records why that is not possible any more.
    void runDue(NamespaceId id, long atMillis) {
        var draft = reader.draft(id);
        var schedule = draft == null ? null : draft.schedule();
        if (draft == null || schedule == null || schedule.atMillis() != atMillis) {
            return;
        }
        try {
            check(draft, schedule);
        } catch (RefusalException e) {
            put(draft.withSchedule(null, e.reason().name()));
            return;
        }
        release(
                draft,
                new ChangeNote(
                        schedule.note().user(), note.millis(), schedule.note().reason()));
    }
}
