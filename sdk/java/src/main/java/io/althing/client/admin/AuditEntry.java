package io.althing.client.admin;

import java.time.Instant;

/// An entry of the audit log, which records one administrative change.
///
/// @param place the entry's sequence number, starting at 1; deleted entries leave gaps
/// @param at the time of the change, by the clock of the member that received the request
/// @param user the user who made the change; empty if authentication was disabled
/// @param address the client's address; empty if unknown
/// @param member the id of the member that received the request
/// @param action the machine-readable name of the action, such as `user.add`
/// @param subject what was changed, such as the name of a user
/// @param team the team whose members may read the entry; empty for none
public record AuditEntry(
        long place,
        Instant at,
        String user,
        String address,
        long member,
        String action,
        String subject,
        String detail,
        String team) {}
