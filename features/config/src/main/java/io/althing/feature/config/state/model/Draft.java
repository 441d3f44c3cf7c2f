package io.althing.feature.config.state.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The next release of a namespace while people edit and review it. Each namespace has at most one
/// draft.
///
/// @param revision the revision at which the file was last saved; reviews and releases must name
///     this revision
/// @param base the release that the draft was made from; 0 if there was none. The draft can be
///     released only while its base is the current release, so that no change is lost
/// @param authors the users who have edited the draft; none of them may review it
/// @param note who last edited the draft, when and why
/// @param reviews the reviews of this revision of the draft, one for each reviewer
/// @param schedule the scheduled release; null if none is scheduled
/// @param problem why a scheduled release failed, as the name of a
///     `io.althing.feature.config.state.ConfigRefusal`; empty if none failed
public record Draft(
        NamespaceId namespace,
        long revision,
        NamespaceFile file,
        long base,
        List<String> authors,
        ChangeNote note,
        List<DraftReview> reviews,
        @Nullable ScheduledRelease schedule,
        String problem) {
    public Draft {
        authors = List.copyOf(authors);
        reviews = List.copyOf(reviews);
    }

    /// Returns whether enough reviewers have approved the draft, and none has rejected it.
    public boolean isApproved(int approvalsNeeded) {
        return reviews.size() >= approvalsNeeded && reviews.stream().allMatch(DraftReview::isApproval);
    }

    public Draft withReviews(List<DraftReview> others) {
        return new Draft(namespace, revision, file, base, authors, note, others, schedule, problem);
    }

    /// Returns a copy with another schedule.
    ///
    /// @param why the reason why the scheduled release failed; empty when a new schedule is set
    public Draft withSchedule(@Nullable ScheduledRelease other, String why) {
        return new Draft(namespace, revision, file, base, authors, note, reviews, other, why);
    }
}
