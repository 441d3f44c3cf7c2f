package io.althing.store.cluster;

/// The position of the last applied log entry, with the revision and the rolling hash of all
/// changes up to it. These values are equal on all members at the same index.
///
/// @param timeMillis the time of the last entry that had a time; 0 if there was none
/// @param configuration the Raft configuration that the store has recorded; empty at first
public record AppliedPosition(
        long term, long index, long revision, long stateHash, long timeMillis, byte[] configuration) {}
