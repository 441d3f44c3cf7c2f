package io.althing.platform.history;

import io.althing.api.v1.ListChangesRequest;
import io.althing.api.v1.ListChangesResponse;
import io.althing.api.v1.PastChange;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.ChangeAuthor;
import io.althing.store.data.Limit;
import io.althing.store.query.ChangeScan;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads one page of the recent changes. It merges the histories of all sources and the audit log
/// by time, so the list needs no storage of its own.
final class RecentChanges {
    private static final Duration DEFAULT_PERIOD = Duration.ofMinutes(15);

    @Limit(
            of = "audit records that one page of changes examines",
            per = Limit.Per.REQUEST,
            beyond = "the page is shorter, and has a token for the next")
    private static final int RECORDS_MAX = 10_000;

    /// @param change null for the first record that was not examined, at which the page must end
    private record AuditedChange(
            long place, long atMillis, @Nullable PastChange change) {}

    private final ChangeViewer viewer;
    private final ListChangesRequest request;
    private final PageBudget budget;
    private final ListChangesResponse.Builder response = ListChangesResponse.newBuilder();
    private final List<SourceReader> readers = new ArrayList<>();
    private final long sinceMillis;

    /// The audit log continues below this sequence number.
    private final long auditPlace;

    private int examinedRecords;

    RecentChanges(ChangeViewer viewer, List<ChangeSource> sources, ListChangesRequest request, long nowMillis) {
        if (request.getPeriodMillis() < 0) {
            throw new IllegalArgumentException("the period must not be negative");
        }
        this.viewer = viewer;
        this.request = request;
        this.budget = new PageBudget(request.getLimit());
        sources.stream().filter(each -> isWanted(each.kind())).forEach(each -> readers.add(new SourceReader(each)));
        if (request.getPage().isEmpty()) {
            sinceMillis = nowMillis
                    - (request.getPeriodMillis() == 0 ? DEFAULT_PERIOD.toMillis() : request.getPeriodMillis());
            auditPlace = isWanted(ChangeViewer.CLUSTER) ? Long.MAX_VALUE : 0;
        } else {
            var token = new ByteReader(viewer.unseal(request.getPage()).array());
            sinceMillis = token.readLong();
            auditPlace = token.readLong();
            readers.forEach(each -> each.scan.seek(token.readBytes()));
        }
    }

    private boolean isWanted(String kind) {
        return request.getKind().isEmpty() || request.getKind().equals(kind);
    }

    private boolean isWanted(PastChange change) {
        String part = request.getName().toLowerCase(Locale.ROOT);
        return (request.getUser().isEmpty() || request.getUser().equals(change.getUser()))
                && (part.isEmpty()
                        || Stream.of(change.getName().toStringUtf8(), change.getInstance())
                                .anyMatch(name -> name.toLowerCase(Locale.ROOT).contains(part)));
    }

    ListChangesResponse read() {
        ArrayDeque<AuditedChange> audited = readAuditLog();
        try {
            readers.forEach(SourceReader::advance);
            while (true) {
                SourceReader newest = readers.stream()
                        .filter(each -> each.change != null)
                        .max(Comparator.comparingLong(each -> each.atMillis))
                        .orElse(null);
                AuditedChange record = audited.peekFirst();
                if (newest == null && record == null) {
                    return response.build();
                } else if (budget.hasSpace()
                        && newest != null
                        && (record == null || newest.atMillis >= record.atMillis)) {
                    newest.take();
                } else if (budget.hasSpace() && record != null && record.change instanceof PastChange change) {
                    audited.removeFirst();
                    add(change);
                } else {
                    var token =
                            new ByteWriter(128).writeLong(sinceMillis).writeLong(record == null ? 0 : record.place + 1);
                    readers.forEach(each -> token.writeBytes(each.position));
                    return response.setNextPage(viewer.seal(Bytes.wrap(token.toByteArray())))
                            .build();
                }
            }
        } finally {
            readers.forEach(each -> each.scan.close());
        }
    }

    private void add(PastChange change) {
        response.addChanges(change);
        budget.added(change.getSerializedSize());
    }

    /// Returns the newest matching records, at most one more than a page can have.
    private ArrayDeque<AuditedChange> readAuditLog() {
        var newest = new ArrayDeque<AuditedChange>();
        var store = viewer.scope.store();
        store.auditLog().readBackwards(auditPlace, (place, record) -> {
            long atMillis = record.origin().atMillis();
            if (++examinedRecords > RECORDS_MAX) {
                newest.add(new AuditedChange(place, atMillis, null));
                return false;
            }
            if (atMillis < sinceMillis) {
                // The clock of one member may be wrong. Only the stored times are in order.
                return record.storedMillis() == 0 || store.time().dateOf(record.storedMillis()) >= sinceMillis;
            }
            if (viewer.show(record) instanceof PastChange change && isWanted(change)) {
                newest.add(new AuditedChange(place, atMillis, change));
            }
            return newest.size() <= budget.limit;
        });
        return newest;
    }

    /// Holds the newest change of one source that the page has not examined yet.
    private final class SourceReader {
        final ChangeSource source;
        final ChangeScan scan;
        ChangeScan.@Nullable Change change;

        /// The position from which another scan reads [#change] again.
        Bytes position = Bytes.EMPTY;

        /// The time of [#change]. A row without an author keeps the time of the row before it.
        long atMillis = Long.MAX_VALUE;

        SourceReader(ChangeSource source) {
            this.source = source;
            this.scan = viewer.scope.store().scanChanges(source.keyspace());
        }

        void take() {
            ChangeScan.Change taken = Objects.requireNonNull(change);
            budget.examined(taken);
            if (scan.isAuthored(taken.key())
                    && viewer.show(source, taken, scan.authorOf(taken)) instanceof PastChange shown
                    && isWanted(shown)) {
                add(shown);
            }
            advance();
        }

        void advance() {
            position = scan.position();
            change = scan.next();
            if (!(change instanceof ChangeScan.Change next) || !scan.isAuthored(next.key())) {
                return;
            }
            atMillis = scan.authorOf(next) instanceof ChangeAuthor author ? author.atMillis() : Long.MIN_VALUE;
            boolean isIncomplete = atMillis >= sinceMillis
                    ? next.isCompacted() && source instanceof ChangeSource.Versioned
                    : viewer.scope.store().membership().featureLevel() < FeatureLevel.SECOND;
            if (isIncomplete && !response.getIncompleteKindsList().contains(source.kind())) {
                response.addIncompleteKinds(source.kind());
            }
            if (atMillis < sinceMillis) {
                change = null;
            }
        }
    }
}
