package io.althing.client.admin;

import io.althing.api.v1.AuditRecord;
import java.time.Instant;

/// An entry of the audit log: one administrative change.
///
/// @param place its number in the log, from 1 on; deleted records leave gaps
/// @param at by the clock of the member that received the request
/// @param user that made the change; empty if authentication was disabled
/// @param address of the client; empty if unknown
/// @param member id of the member that received the request
/// @param action a name for programs, such as `user.add`
/// @param subject what was changed, such as the name of a user
public record AuditEntry(
        long place,
        Instant at,
        String user,
        String address,
        long member,
        String action,
        String subject,
        String detail) {

    static AuditEntry of(AuditRecord wire) {
        return new AuditEntry(
                wire.getPlace(),
                Instant.ofEpochMilli(wire.getAtMillis()),
                wire.getUser(),
                wire.getAddress(),
                wire.getMember(),
                wire.getAction(),
                wire.getSubject(),
                wire.getDetail());
    }
}
