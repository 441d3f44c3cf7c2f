package io.althing.client.admin;

/// An alarm. The cluster refuses writes until it is disarmed.
///
/// @param member id of the member that raised it
/// @param kind `NOSPACE` or `CORRUPT`
public record Alarm(long member, String kind) {}
