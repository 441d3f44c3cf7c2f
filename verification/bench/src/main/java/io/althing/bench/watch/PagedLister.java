package io.althing.bench.watch;

import com.google.protobuf.ByteString;
import io.althing.bench.client.AsyncFailures;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.LatencyRecorder;
import io.althing.bench.client.UnaryResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// Repeatedly lists all keys of a range, page by page. All pages of one list are read at the same
/// revision.
final class PagedLister {
    private static final int PAGE = 500;
    private static final ByteString NEXT = ByteString.copyFrom(new byte[1]);

    private final KVGrpc.KVStub stub;
    private final ByteString from;
    private final ByteString end;
    private final int keys;
    private final LatencyRecorder latencyRecorder;
    private final AsyncFailures asyncFailures;
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private volatile boolean isOver;
    private long startNanos;
    private int pairs;

    /// Creates the lister, without starting it.
    ///
    /// @param keys the number of keys that each list must contain
    PagedLister(
            EtcdClient etcdClient,
            ByteString from,
            ByteString end,
            int keys,
            LatencyRecorder latencyRecorder,
            AsyncFailures asyncFailures) {
        this.stub = etcdClient.kvs();
        this.from = from;
        this.end = end;
        this.keys = keys;
        this.latencyRecorder = latencyRecorder;
        this.asyncFailures = asyncFailures;
    }

    void start() {
        if (isOver) {
            over.complete(null);
            return;
        }
        startNanos = System.nanoTime();
        pairs = 0;
        page(from, 0);
    }

    /// Stops listing, and waits until the current list has ended.
    void stop() throws IOException {
        isOver = true;
        asyncFailures.await(over, () -> "a list has not ended");
    }

    /// Requests the page that starts at the key `first`.
    ///
    /// @param revision the revision of this list, or 0 for its first page
    private void page(ByteString first, long revision) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(first)
                .setRangeEnd(end)
                .setLimit(PAGE)
                .setRevision(revision)
                .build();
        stub.range(
                request,
                new UnaryResponse<>(
                        page -> received(page, revision), cause -> asyncFailures.fail("a page cannot be read", cause)));
    }

    private void received(RangeResponse page, long revision) {
        pairs += page.getKvsCount();
        if (page.getMore()) {
            page(
                    page.getKvs(page.getKvsCount() - 1).getKey().concat(NEXT),
                    revision == 0 ? page.getHeader().getRevision() : revision);
            return;
        }
        if (pairs != keys) {
            asyncFailures.fail("a list has " + pairs + " of " + keys + " keys", null);
        }
        latencyRecorder.record(startNanos);
        start();
    }
}
