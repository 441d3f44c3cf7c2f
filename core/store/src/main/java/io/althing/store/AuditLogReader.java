package io.althing.store;

import io.althing.store.cluster.AuditRecord;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.encoding.MetaRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import java.util.function.Function;

/// Reads the audit log, which records administrative changes (of users, roles and members, for
/// example) with their user and time. Thread-safe.
public final class AuditLogReader {
    /// The maximum number of records at feature level 1, which does not keep records by time.
    public static final int RECORDS_MAX = 10_000;

    /// The size of the audit log, as it counts against its quota.
    ///
    /// @param ownBytes the part that belongs to the user who was asked for
    /// @param hasExpired whether the next record will delete old records
    public record Usage(long bytes, long ownBytes, long failedLoginBytes, boolean hasExpired) {}

    /// The record with which a team took the name of a deleted team. Earlier records and changes
    /// with that name belong to the deleted team.
    public record TeamStart(long place, long atMillis) {
        /// The start of a team whose name was not used before.
        static final TeamStart FIRST = new TeamStart(0, 0);
    }

    /// To read the audit log, a caller needs read permission for this key range. The range need not
    /// contain any key.
    public static final KeyRange PERMISSION_RANGE =
            new KeyRange(Bytes.utf8("althing/audit/"), Bytes.utf8("althing/audit0"));

    /// A callback that receives the records of the audit log, one at a time.
    public interface Visitor {
        /// Receives one record.
        ///
        /// @param place the sequence number of the record. It counts from 1 over the lifetime of
        ///     the cluster, and deleted records leave gaps
        /// @return true to continue with the next record, false to stop
        boolean visit(long place, AuditRecord record);
    }

    private final Engine engine;
    private final Function<String, TeamStart> teamStarts;

    AuditLogReader(Engine engine, Function<String, TeamStart> teamStarts) {
        this.engine = engine;
        this.teamStarts = teamStarts;
    }

    public TeamStart startOfTeam(String name) {
        return teamStarts.apply(name);
    }

    /// Passes the published records to the visitor, the oldest first.
    ///
    /// @param from the sequence number of the first record to read
    public void read(long from, Visitor visitor) {
        visit(engine.scan(Column.META, MetaRows.auditKey(from), MetaRows.auditTo()), visitor);
    }

    /// Works like [#read], but begins below a sequence number and reads the newest first.
    public void readBackwards(long before, Visitor visitor) {
        visit(engine.scanBackwards(Column.META, MetaRows.auditKey(0), MetaRows.auditKey(before)), visitor);
    }

    private static void visit(Engine.Cursor cursor, Visitor visitor) {
        try (cursor) {
            boolean isWanted = true;
            while (isWanted && cursor.next()) {
                isWanted = visitor.visit(MetaRows.auditPlace(cursor.key()), AuditRecord.decode(cursor.value()));
            }
        }
    }
}
