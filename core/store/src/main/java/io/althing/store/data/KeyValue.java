package io.althing.store.data;

/// One version of a key, with its value.
///
/// @param createRevision the revision of the put that created the key
/// @param modRevision the revision of the last put
/// @param version the number of puts since the key was created, starting at 1
/// @param lease the id of the lease that the key is attached to, or 0
public record KeyValue(Bytes key, long createRevision, long modRevision, long version, Bytes value, long lease) {}
