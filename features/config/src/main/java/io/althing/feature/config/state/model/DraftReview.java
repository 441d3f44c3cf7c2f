package io.althing.feature.config.state.model;

/// One reviewer's decision about a draft.
///
/// @param isApproval true if the reviewer approves the draft; false if the reviewer rejects it
/// @param note the reviewer, the time and the comment
public record DraftReview(boolean isApproval, ChangeNote note) {}
