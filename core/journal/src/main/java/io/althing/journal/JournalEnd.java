package io.althing.journal;

/// A place up to which a journal has been synced. A journal only grows, so every later state of the
/// journal reaches at least as far.
///
/// @param segment the number of the newest segment
/// @param offset the end of the synced data in that segment
/// @param lastIndex the index of the last entry before that place; only for messages
public record JournalEnd(long segment, long offset, long lastIndex) {}
