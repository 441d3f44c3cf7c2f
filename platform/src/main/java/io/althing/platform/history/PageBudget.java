package io.althing.platform.history;

import io.althing.platform.grpc.PageLimit;
import io.althing.platform.scope.WorkScope;
import io.althing.store.data.Limit;
import io.althing.store.query.ChangeScan;

/// Bounds the work and the size of one page of changes.
final class PageBudget {
    @Limit(
            of = "stored changes that one page of a history examines",
            per = Limit.Per.REQUEST,
            beyond = "the page is shorter, and has a token for the next")
    private static final int EXAMINED_MAX = 100_000;

    private static final int BYTES_MAX = 512 << 10;

    /// A long key or a large value counts as one more examined change for each of these parts.
    private static final int PART_BYTES = 1 << 10;

    final int limit;
    private int items;
    private long bytes;
    private long examined;

    PageBudget(int requestedLimit) {
        this.limit = PageLimit.of(requestedLimit);
    }

    void examined(ChangeScan.Change change) {
        WorkScope.step();
        examined += 1 + (change.key().length() + change.valueBytes()) / PART_BYTES;
    }

    void added(int sizeBytes) {
        items++;
        bytes += sizeBytes;
    }

    boolean hasSpace() {
        return items < limit && bytes < BYTES_MAX && examined < EXAMINED_MAX;
    }
}
