package io.althing.client.admin;

/// A hash of one member's data. Members with equal data have equal hashes at the same revision.
///
/// @param member id of the member that responded
/// @param revision up to which keys are hashed
/// @param hash 32 bits, unsigned
public record StateHash(long member, long revision, long hash, long compactRevision) {}
