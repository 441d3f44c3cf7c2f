package io.althing.feature.config.state.model;

/// What a reviewer decided about a draft.
///
/// @param isApproval false if the draft is rejected
/// @param note with the reviewer and the comment
public record DraftReview(boolean isApproval, ChangeNote note) {}
