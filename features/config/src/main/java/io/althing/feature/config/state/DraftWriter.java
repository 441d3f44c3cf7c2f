package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.CURRENT;
import static io.althing.feature.config.state.ConfigTables.DRAFTS;
import static io.althing.feature.config.state.ConfigTables.RELEASES;

import io.althing.feature.config.state.ConfigTables.ReleaseKey;
import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.CurrentReleases;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.DraftReview;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.feature.config.state.model.ScheduledRelease;
import io.althing.platform.state.RefusalException;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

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

    void save(ConfigOperation.SaveDraft save) {
        var id = save.namespace();
        var before = reader.draft(id);
        ConfigRefusal.checkRevision(id, before == null ? 0 : before.revision(), save.ifDraft());
        releases.checkSyntax(id, save.file());
        if (save.base() != 0 && !RELEASES.contains(keys, ReleaseKey.of(id, save.base()))) {
            throw ConfigRefusal.noSuchRelease(id);
        }
        var authors = new ArrayList<>(before == null ? List.<String>of() : before.authors());
        if (!note.user().isEmpty() && !authors.contains(note.user())) {
            authors.add(note.user());
        }
        put(new Draft(id, keys.nextRevision(), save.file(), save.base(), authors, note, List.of(), null, ""));
        if (!CURRENT.contains(keys, id)) {
            // Create the namespace's row, so that it appears in lists.
            CURRENT.put(keys, id, CurrentReleases.NONE);
        }
    }

    private void put(Draft draft) {
        DRAFTS.put(keys, draft.namespace(), draft);
    }

    private Draft draft(NamespaceId id, long ifRevision) {
        var draft = reader.draft(id);
        if (draft == null) {
            throw ConfigRefusal.NO_SUCH_DRAFT.because(id.path() + " has no draft");
        }
        ConfigRefusal.checkRevision(id, draft.revision(), ifRevision);
        return draft;
    }

    void delete(ConfigOperation.DeleteDraft delete) {
        DRAFTS.delete(keys, draft(delete.namespace(), delete.ifDraft()).namespace());
    }

    void review(ConfigOperation.ReviewDraft review) {
        var id = review.namespace();
        var draft = draft(id, review.draft());
        if (note.user().isEmpty()) {
            throw ConfigRefusal.NO_USER.because("reviews need users: turn authentication on and log in");
        }
        if (draft.authors().contains(note.user())) {
            throw ConfigRefusal.OWN_DRAFT.because(
                    "you have edited the draft of " + id.path() + ": another user has to review it");
        }
        var reviews = new ArrayList<>(draft.reviews());
        reviews.removeIf(each -> each.note().user().equals(note.user()));
        reviews.add(new DraftReview(review.isApproval(), note));
        put(draft.withReviews(reviews));
    }

    void release(ConfigOperation.ReleaseDraft release) {
        var draft = draft(release.namespace(), release.draft());
        var schedule = new ScheduledRelease(release.atMillis(), release.checkedSettings(), note);
        check(draft, schedule);
        if (release.atMillis() <= keys.dateMillis()) {
            release(draft, note);
        } else {
            put(draft.withSchedule(schedule, ""));
        }
    }

    private void check(Draft draft, ScheduledRelease schedule) {
        var id = draft.namespace();
        if (draft.base() != reader.current(id).release()) {
            throw ConfigRefusal.OUTDATED_DRAFT.because(
                    id.path() + " was released since the draft began: merge the release into the draft");
        }
        if (!draft.isApproved(reader.settings(id).approvals())) {
            throw ConfigRefusal.notApproved(id);
        }
        releases.checkFile(id, draft.file(), schedule.checkedSettings());
    }

    private void release(Draft draft, ChangeNote releaseNote) {
        releases.releaseToAll(draft.namespace(), ReleaseKind.PUBLISHED, 0, draft.file(), draft.authors(), releaseNote);
        DRAFTS.delete(keys, draft.namespace());
    }

    /// Releases a draft whose scheduled time has come. If that is no longer allowed, cancels the
    /// schedule and records the reason in the draft.
    void runDue(NamespaceId id) {
        var draft = draft(id, ConfigOperation.ANY);
        var schedule = Objects.requireNonNull(draft.schedule());
        try {
            check(draft, schedule);
        } catch (RefusalException e) {
            put(draft.withSchedule(null, e.refusal().reason().name()));
            return;
        }
        release(
                draft,
                new ChangeNote(
                        schedule.note().user(), note.millis(), schedule.note().reason()));
    }
}
