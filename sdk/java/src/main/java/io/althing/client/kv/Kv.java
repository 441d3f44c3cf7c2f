package io.althing.client.kv;

import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.KVGrpc;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads and writes keys. Each method sends its request without waiting for the response; see
/// [Answer] for the ways to get the result. Thread-safe.
///
/// Reads are linearizable unless [Get#allowStale()] is set: they see every write that completed
/// before the read began, through any client and member. If a member does not respond to a read,
/// the client retries at another member. A write is retried only if it certainly had no effect.
/// Otherwise it fails with [UnknownOutcomeException].
public final class Kv {

    private final Rpc rpc;

    public Kv(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Returns the same API with another timeout for each request.
    public Kv withTimeout(Duration timeout) {
        return new Kv(rpc.withTimeout(timeout));
    }

    /// Reads one key. The result is empty if the key does not exist.
    public Answer<Optional<KeyValue>> get(String key) {
        return get(Bytes.of(key));
    }

    public Answer<Optional<KeyValue>> get(Bytes key) {
        return rpc.read(KVGrpc.getRangeMethod(), Get.key(key).toWire(), ResponseDecoder::first);
    }

    /// Reads a key or a range of keys in one response. Use [#pages] for a large range.
    public Answer<Result.Found> get(Get get) {
        return rpc.read(KVGrpc.getRangeMethod(), get.toWire(), ResponseDecoder::found);
    }

    /// Counts the keys in a range without transferring them.
    public Answer<Long> count(Keys keys) {
        return get(Get.of(keys).countOnly()).map(Result.Found::count);
    }

    /// Returns all results of `get` in key order, as of one revision. The stream fetches pages
    /// lazily, so consuming it blocks and can throw as [Answer#await()] does.
    ///
    /// @param get the read, which must have no limit and must be in key order
    /// @param pageSize the number of keys per request, at least 1. It is reduced automatically if a
    ///     response would be larger than this client or a member allows.
    public Stream<KeyValue> pages(Get get, int pageSize) {
        return PagedRange.stream(this, get, pageSize);
    }

    /// Creates or overwrites a key. Key and value are encoded as UTF-8.
    public Answer<Result.Written> put(String key, String value) {
        return put(Put.of(key, value));
    }

    public Answer<Result.Written> put(Bytes key, Bytes value) {
        return put(Put.of(key, value));
    }

    /// Creates or overwrites a key, with options such as a lease.
    public Answer<Result.Written> put(Put put) {
        return rpc.write(KVGrpc.getPutMethod(), put.toWire(), ResponseDecoder::written);
    }

    /// Deletes a key. The request succeeds even if the key does not exist.
    public Answer<Result.Deleted> delete(String key) {
        return delete(Delete.key(key));
    }

    public Answer<Result.Deleted> delete(Bytes key) {
        return delete(Delete.key(key));
    }

    /// Deletes a key or a range of keys atomically, in one revision.
    public Answer<Result.Deleted> delete(Delete delete) {
        return rpc.write(KVGrpc.getDeleteRangeMethod(), delete.toWire(), ResponseDecoder::deleted);
    }

    /// Commits a transaction. A condition that does not hold is not an error: the `otherwise`
    /// branch runs, and [Result.Committed#isHeld()] is false.
    public Answer<Result.Committed> commit(Transaction transaction) {
        RetryMode retryMode = transaction.isReadOnly() ? RetryMode.READ : RetryMode.WRITE;
        return rpc.call(KVGrpc.getTxnMethod(), transaction.toWire(), retryMode, ResponseDecoder::committed);
    }

    /// Compacts the history: values that were replaced or deleted up to `revision` can no longer be
    /// read. Current values stay. Completes with the store's revision.
    public Answer<Long> compact(long revision) {
        return compact(CompactionRequest.newBuilder().setRevision(revision).build());
    }

    /// Like [#compact(long)], but completes only when the member that responds has removed the old
    /// values, as with etcd's `physical`.
    public Answer<Long> compactPhysically(long revision) {
        return compact(CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build());
    }

    private Answer<Long> compact(CompactionRequest request) {
        // Even if this request arrives twice, the cluster rejects the second compaction, which does no harm.
        return rpc.write(
                KVGrpc.getCompactMethod(), request, answer -> answer.getHeader().getRevision());
    }
}
