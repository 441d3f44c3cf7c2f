package io.althing.client.admin;

/// A hash of one member's data. Members with equal data have equal hashes at the same revision.
///
/// @param member the id of the member that responded
/// @param revision the revision up to which keys are hashed
/// @param hash the hash, as an unsigned 32-bit number
public record StateHash(long member, long revision, long hash, long compactRevision) {}
