package io.althing.store.cluster;

/// Says when and where a request arrived, for the audit log.
///
/// @param atMillis the milliseconds since 1970, by the clock of the member that received the
///     request
/// @param memberId the member that received the request
/// @param address the client's address; empty if it is not known
public record RequestOrigin(long atMillis, long memberId, String address) {}
