package io.althing.client.admin;

/// An alarm that a member has raised. The cluster rejects writes until the alarm is disarmed.
///
/// @param member the id of the member that raised the alarm
/// @param kind `NOSPACE` or `CORRUPT`
public record Alarm(long member, String kind) {}
