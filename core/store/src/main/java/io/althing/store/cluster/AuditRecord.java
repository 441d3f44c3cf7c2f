package io.althing.store.cluster;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;

/// One record of the audit log: an administrative change that took effect, or a refused request.
///
/// @param user the user who sent the request; empty if authentication was off
/// @param origin the member, the client's address and the wall-clock time of the request
/// @param team the name of the team whose members may read the record; empty for none
/// @param storedMillis when the record was stored, in the steady time of
///     [io.althing.store.module.ClusterTime]. The record's age counts from then, so that a wrong
///     wall clock cannot make it expire early. It is 0 in records of feature level 1
public record AuditRecord(String user, RequestOrigin origin, AuditAction action, String team, long storedMillis) {
    /// Commands that name no retention have this one, so it is part of the log's format.
    public static final long RETENTION_MILLIS_DEFAULT = 90 * 86_400_000L;

    public byte[] encode() {
        ByteWriter out = new ByteWriter(128).writeText(user);
        write(out, origin);
        write(out, action);
        if (storedMillis != 0) {
            return out.writeText(team).writeVarint(storedMillis).toByteArray();
        }
        return (team.isEmpty() ? out : out.writeText(team)).toByteArray();
    }

    public static AuditRecord decode(byte[] row) {
        var in = new ByteReader(row);
        var record = new AuditRecord(
                in.readText(),
                readOrigin(in),
                readAction(in),
                in.remaining() > 0 ? in.readText() : "",
                in.remaining() > 0 ? in.readVarint() : 0);
        in.requireEnd();
        return record;
    }

    public static void write(ByteWriter out, RequestOrigin requestOrigin) {
        out.writeVarint(requestOrigin.atMillis())
                .writeVarint(requestOrigin.memberId())
                .writeText(requestOrigin.address());
    }

    public static void write(ByteWriter out, AuditAction auditAction) {
        out.writeText(auditAction.type()).writeText(auditAction.subject()).writeText(auditAction.detail());
    }

    public static RequestOrigin readOrigin(ByteReader in) {
        return new RequestOrigin(in.readVarint(), in.readVarint(), in.readText());
    }

    public static AuditAction readAction(ByteReader in) {
        return new AuditAction(in.readText(), in.readText(), in.readText());
    }
}
