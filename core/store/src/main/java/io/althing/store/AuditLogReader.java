package io.althing.store;

import io.althing.store.cluster.AuditRecord;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import io.althing.store.encoding.MetaRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;

/// Reads the audit log: changes of the cluster itself, with user and time. Safe from any thread.
public final class AuditLogReader {
    /// So many records are kept.
    @Limit(of = "records in the audit log", beyond = "the oldest one of the user who has most is deleted")
    public static final int RECORDS_MAX = 10_000;

    /// A caller needs permission to read these keys. No key in this range need exist.
    public static final KeyRange PERMISSION_RANGE =
            new KeyRange(Bytes.utf8("althing/audit/"), Bytes.utf8("althing/audit0"));

    /// Takes one record.
    public interface Visitor {
        /// @param place counted from 1 on for the lifetime of the cluster; deleted records leave gaps
        /// @return whether to continue
        boolean visit(long place, AuditRecord record);
    }

    private AuditLogReader() {}

    /// Shows the published records, the oldest first.
    ///
    /// @param from the first place to show
    public static void read(Engine engine, long from, Visitor visitor) {
        try (var cursor = engine.scan(Column.META, MetaRows.auditKey(from), MetaRows.auditTo())) {
            boolean isWanted = true;
            while (isWanted && cursor.next()) {
                isWanted = visitor.visit(MetaRows.auditPlace(cursor.key()), AuditRecord.decode(cursor.value()));
            }
        }
    }
}
