package io.althing.bench.watch;

import com.google.protobuf.ByteString;
import io.althing.bench.client.AsyncFailures;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.UnaryResponse;
import io.althing.bench.load.BenchConnection;
import io.althing.bench.load.BenchOperation;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.List;

/// Writes watched keys and counts the events that each write causes.
final class TimestampedWrites implements BenchConnection {
    private final EtcdClient etcdClient;
    private final KVGrpc.KVStub stub;
    private final List<ByteString> keys;
    private final TimestampedValues timestampedValues;
    private final int watchers;
    private final PendingEvents pendingEvents;
    private final AsyncFailures asyncFailures;

    /// Creates the connection.
    ///
    /// @param watchers the number of watchers of each key
    TimestampedWrites(
            EtcdClient etcdClient,
            List<ByteString> keys,
            TimestampedValues timestampedValues,
            int watchers,
            PendingEvents pendingEvents,
            AsyncFailures asyncFailures) {
        this.etcdClient = etcdClient;
        this.stub = etcdClient.kvs();
        this.keys = keys;
        this.timestampedValues = timestampedValues;
        this.watchers = watchers;
        this.pendingEvents = pendingEvents;
        this.asyncFailures = asyncFailures;
    }

    @Override
    public void send(BenchOperation benchOperation, long key, ResponseHandler responseHandler) {
        switch (benchOperation) {
            case PUT ->
                stub.put(
                        put(key),
                        new UnaryResponse<>(_ -> written(responseHandler), cause -> failed(cause, responseHandler)));
            case GUARDED_PUT ->
                stub.range(
                        RangeRequest.newBuilder().setKey(keys.get((int) key)).build(),
                        new UnaryResponse<>(
                                pairs -> update(pairs, key, responseHandler), cause -> failed(cause, responseHandler)));
            case CREATE, GET, STALE_GET, COUNT, PAGE ->
                throw new IllegalArgumentException(benchOperation + " is no write of a known key");
        }
    }

    /// Writes the key on the condition that it has not changed since the given read.
    private void update(RangeResponse read, long key, ResponseHandler responseHandler) {
        if (read.getKvsCount() == 0) {
            failed(new IllegalStateException("the key does not exist"), responseHandler);
            return;
        }
        TxnRequest request = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(keys.get((int) key))
                        .setTarget(Compare.CompareTarget.MOD)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setModRevision(read.getKvs(0).getModRevision()))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put(key)))
                .build();
        stub.txn(
                request,
                new UnaryResponse<>(
                        outcome -> {
                            if (outcome.getSucceeded()) {
                                written(responseHandler);
                            } else {
                                responseHandler.ended(false);
                            }
                        },
                        cause -> failed(cause, responseHandler)));
    }

    private PutRequest put(long key) {
        return PutRequest.newBuilder()
                .setKey(keys.get((int) key))
                .setValue(timestampedValues.now(key))
                .build();
    }

    private void written(ResponseHandler responseHandler) {
        pendingEvents.expect(watchers);
        responseHandler.ended(true);
    }

    private void failed(Throwable cause, ResponseHandler responseHandler) {
        asyncFailures.fail("a write failed", cause);
        responseHandler.ended(false);
    }

    @Override
    public void close() {
        etcdClient.close();
    }
}
