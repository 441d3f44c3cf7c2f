package io.althing.client.config;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.DeleteDraftRequest;
import io.althing.api.v1.ReleaseDraftRequest;
import io.althing.api.v1.ReviewDraftRequest;
import io.althing.api.v1.SaveDraftRequest;
import io.althing.api.v1.SaveDraftResponse;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Edits, reviews and releases drafts. A draft is a proposed next release of a namespace. Each
/// namespace has at most one draft.
public final class ConfigDrafts {
    private static final Mapping<SaveDraftResponse, Saved> SAVED =
            Mapping.of(SaveDraftResponse.class, Saved.class).copy("revision", "draft");

    private final Rpc rpc;

    ConfigDrafts(Rpc rpc) {
        this.rpc = rpc;
    }

    /// A proposed next release of a namespace.
    ///
    /// @param revision the revision of the draft's last change; pass it to review, release or
    ///     delete the draft
    /// @param base the release on which the draft is based; 0 if there is none
    /// @param authors the users who wrote the draft, and who therefore cannot approve it
    /// @param user the user who last changed the draft, at `time` and for `reason`
    /// @param reviews the reviews of this revision of the draft
    /// @param releaseAt the scheduled time of the release; null if none is scheduled
    /// @param problem why the scheduled release failed; otherwise empty
    public record Draft(
            long revision,
            ConfigFile file,
            long base,
            List<String> authors,
            String user,
            Instant time,
            String reason,
            List<Review> reviews,
            @Nullable Instant releaseAt,
            String problem) {
        public Draft {
            authors = List.copyOf(authors);
            reviews = List.copyOf(reviews);
        }

        /// Returns the users who have approved this revision.
        public List<String> approvedBy() {
            return reviews.stream().filter(Review::isApproval).map(Review::user).toList();
        }

        /// Returns the users who have rejected this revision.
        public List<String> rejectedBy() {
            return reviews.stream()
                    .filter(each -> !each.isApproval())
                    .map(Review::user)
                    .toList();
        }
    }

    /// An approval or rejection of a draft.
    public record Review(boolean isApproval, String user, Instant time, String comment) {}

    /// The result of saving a draft. The last four components describe a concurrent change, if
    /// there was one.
    ///
    /// @param revision the draft's new revision; 0 if it was not saved because of a concurrent
    ///     change
    /// @param merged the text with both changes merged; save it again with `current` as the
    ///     original
    /// @param conflicts the number of places that both sides changed. `merged` shows both versions
    ///     there, between conflict markers.
    /// @param changedBy the user who made the concurrent change
    public record Saved(long revision, String merged, String current, int conflicts, String changedBy) {}

    /// Returns the draft; empty if there is none, or if this client may not read it.
    public Answer<Optional<Draft>> find(ConfigName name) {
        return new ConfigAdmin(rpc).describe(name).map(found -> Optional.ofNullable(found.draft()));
    }

    /// Saves a file as the draft. After a concurrent change, nothing is saved and the result
    /// contains a merged text.
    ///
    /// @param original the text before the edit: the draft's text if there was a draft, otherwise
    ///     the release's text
    /// @param reason a human-readable explanation of the change
    public Answer<Saved> save(ConfigName name, ConfigFile file, String original, String reason) {
        SaveDraftRequest request = SaveDraftRequest.newBuilder()
                .setNamespace(name.toWire())
                .setFile(file.toWire())
                .setOriginal(original)
                .setReason(reason)
                .setRequest(ConfigAdmin.newNumber())
                .build();
        return rpc.idempotent(ConfigsGrpc.getSaveDraftMethod(), request, SAVED);
    }

    /// Approves or rejects a draft. The authors of a draft cannot review it.
    public Answer<Long> review(ConfigName name, long draft, boolean isApproval, String comment) {
        ReviewDraftRequest request = ReviewDraftRequest.newBuilder()
                .setNamespace(name.toWire())
                .setDraft(draft)
                .setApprove(isApproval)
                .setComment(comment)
                .setRequest(ConfigAdmin.newNumber())
                .build();
        return rpc.idempotent(ConfigsGrpc.getReviewDraftMethod(), request, answer -> answer.getRevision());
    }

    /// Releases a draft to all clients, now or at a later time.
    ///
    /// @param at the time of the release; [Instant#EPOCH] to release now
    public Answer<Long> release(ConfigName name, long draft, Instant at, String reason) {
        ReleaseDraftRequest request = ReleaseDraftRequest.newBuilder()
                .setNamespace(name.toWire())
                .setDraft(draft)
                .setAtMillis(at.toEpochMilli())
                .setReason(reason)
                .setRequest(ConfigAdmin.newNumber())
                .build();
        return rpc.idempotent(ConfigsGrpc.getReleaseDraftMethod(), request, answer -> answer.getRevision());
    }

    /// Deletes a draft without releasing it.
    ///
    /// @param draft the draft's [Draft#revision()]
    public Answer<Long> delete(ConfigName name, long draft) {
        DeleteDraftRequest request = DeleteDraftRequest.newBuilder()
                .setNamespace(name.toWire())
                .setDraft(draft)
                .setRequest(ConfigAdmin.newNumber())
                .build();
        return rpc.idempotent(ConfigsGrpc.getDeleteDraftMethod(), request, answer -> answer.getRevision());
    }
}
