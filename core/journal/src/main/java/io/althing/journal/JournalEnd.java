package io.althing.journal;

/// A byte position up to which a journal has been synced. Records are only appended, and segments
/// are deleted only at the old end. So the end of every later state of the journal is at this
/// position or after it.
///
/// @param segment the number of the newest segment
/// @param offset the end of the synced data in that segment
/// @param lastIndex the index of the last entry before that position; used only in error messages
public record JournalEnd(long segment, long offset, long lastIndex) {}
