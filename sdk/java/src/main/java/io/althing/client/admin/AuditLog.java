package io.althing.client.admin;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.AuditGrpc;
import io.althing.api.v1.AuditRecord;
import io.althing.api.v1.ListAuditRequest;
import io.althing.api.v1.ListAuditResponse;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.util.List;

/// The log of administrative changes: users, roles, members, forced releases. Changes of keys are
/// not in it. With authentication enabled, reading it needs the role `root` or read permission for
/// the prefix `althing/audit/`. See docs/operate/access.md.
public final class AuditLog {
    private static final Mapping<ListAuditResponse, Page> PAGE = Mapping.of(ListAuditResponse.class, Page.class)
            .copy("entries", "records")
            .using(Mapping.of(AuditRecord.class, AuditEntry.class).copy("at", "atMillis"));

    private final Rpc rpc;

    public AuditLog(Rpc rpc) {
        this.rpc = rpc;
    }

    /// A page of entries, the newest first.
    ///
    /// @param isMore whether there are older matching entries that did not fit on this page
    public record Page(List<AuditEntry> entries, boolean isMore) {
        public Page {
            entries = List.copyOf(entries);
        }
    }

    /// Returns the newest entries that match.
    ///
    /// @param limit the most entries to return, 1 to 1000
    public Answer<Page> newest(AuditFilter filter, int limit) {
        return before(0, filter, limit);
    }

    /// Returns the next page: the newest matching entries that are older than `place`.
    ///
    /// @param place the [AuditEntry#place()] of the last entry on the previous page
    /// @param limit the maximum number of entries, 1 to 1000
    public Answer<Page> before(long place, AuditFilter filter, int limit) {
        ListAuditRequest request = ListAuditRequest.newBuilder()
                .setFilter(filter.toWire())
                .setLimit(limit)
                .setBefore(place)
                .build();
        return rpc.read(AuditGrpc.getListMethod(), request, PAGE);
    }
}
