package io.althing.client.kv;

import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.KVGrpc;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/// Keys and values. Each method sends its request before it returns; see [Answer] for three ways to
/// get the result.
///
/// Reads are linearizable: they include every write that completed before the read began, whichever
/// client and member were involved, unless [Get#allowStale()] is set. If a member does not respond
/// to a read, the read goes to another one. A write is repeated only if it certainly had no effect;
/// otherwise it fails with [UnknownOutcomeException].
public final class Kv {

    private final Rpc rpc;

    public Kv(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Returns the same API with another timeout for each request.
    public Kv withTimeout(Duration timeout) {
        return new Kv(rpc.withTimeout(timeout));
    }

    public Answer<Optional<KeyValue>> get(String key) {
        return get(Bytes.of(key));
    }

    public Answer<Optional<KeyValue>> get(Bytes key) {
        return rpc.ask(KVGrpc.getRangeMethod(), Get.key(key).toWire(), RetryMode.READ, ResponseDecoder::first);
    }

    public Answer<Result.Found> get(Get get) {
        return rpc.ask(KVGrpc.getRangeMethod(), get.toWire(), RetryMode.READ, ResponseDecoder::found);
    }

    public Answer<Long> count(Keys keys) {
        return get(Get.of(keys).countOnly()).map(Result.Found::count);
    }

    /// Returns all results of `get` in the order of keys and as of one revision. Pages are read
    /// while the stream is consumed: it blocks, and fails as [Answer#await()] does.
    ///
    /// @param get without a limit, and in the order of keys
    /// @param pageSize number of keys per request, from 1 on; it is reduced where responses would
    ///     be larger than this client or a member allows
    public Stream<KeyValue> pages(Get get, int pageSize) {
        return PagedRange.stream(this, get, pageSize);
    }

    public Answer<Result.Written> put(String key, String value) {
        return put(Put.of(key, value));
    }

    public Answer<Result.Written> put(Bytes key, Bytes value) {
        return put(Put.of(key, value));
    }

    public Answer<Result.Written> put(Put put) {
        return rpc.ask(KVGrpc.getPutMethod(), put.toWire(), RetryMode.WRITE, ResponseDecoder::written);
    }

    public Answer<Result.Deleted> delete(String key) {
        return delete(Delete.key(key));
    }

    public Answer<Result.Deleted> delete(Bytes key) {
        return delete(Delete.key(key));
    }

    public Answer<Result.Deleted> delete(Delete delete) {
        return rpc.ask(KVGrpc.getDeleteRangeMethod(), delete.toWire(), RetryMode.WRITE, ResponseDecoder::deleted);
    }

    /// Commits a transaction. If its conditions do not hold, that is a result, not an error.
    public Answer<Result.Committed> commit(Transaction transaction) {
        RetryMode retryMode = transaction.isReadOnly() ? RetryMode.READ : RetryMode.WRITE;
        return rpc.ask(KVGrpc.getTxnMethod(), transaction.toWire(), retryMode, ResponseDecoder::committed);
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
        // A repeated compaction is refused, which does no harm.
        return rpc.ask(
                KVGrpc.getCompactMethod(),
                request,
                RetryMode.WRITE,
                answer -> answer.getHeader().getRevision());
    }
}
