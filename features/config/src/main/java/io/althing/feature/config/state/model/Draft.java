package io.althing.feature.config.state.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The next release of a namespace while people edit it. Each namespace has at most one.
///
/// @param revision of the last change of the file: approvals and releases name it
/// @param base the release that it was made from; 0 for none. It can be released only while this is
///     the current one, so that no change is lost
/// @param authors the users who have edited it: none of them can approve it
/// @param note the last edit
/// @param reviews of this revision; one for each reviewer
/// @param schedule null if its release is not scheduled
/// @param problem why it was not released as scheduled: the name of a
///     `io.althing.feature.config.state.ConfigRefusal`; empty for none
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

    /// Whether enough reviewers have approved it, and none has rejected it.
    public boolean isApproved(int approvalsNeeded) {
        return reviews.size() >= approvalsNeeded && reviews.stream().allMatch(DraftReview::isApproval);
    }

    public Draft withReviews(List<DraftReview> others) {
        return new Draft(namespace, revision, file, base, authors, note, others, schedule, problem);
    }

    /// @param why it was not released as scheduled; empty for a new schedule
    public Draft withSchedule(@Nullable ScheduledRelease other, String why) {
        return new Draft(namespace, revision, file, base, authors, note, reviews, other, why);
    }
}
