package io.althing.bench.watch;

import com.google.protobuf.ByteString;
import io.althing.bench.client.AsyncFailures;
import io.althing.bench.client.EtcdClient;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A watcher that never reads its events. Its connection fills up, so the member must buffer or
/// drop the events.
final class StalledWatch extends ClientCall.Listener<WatchResponse> {
    /// The number of large puts that fill the connection. Together they exceed what connections and
    /// members are likely to buffer.
    private static final int FILLING_PUTS = 256;

    private static final int FILLING_BYTES = 64 << 10;
    private static final int PUT_SECONDS = 60;

    private final CompletableFuture<Void> created = new CompletableFuture<>();
    private final AsyncFailures asyncFailures;

    private StalledWatch(AsyncFailures asyncFailures) {
        this.asyncFailures = asyncFailures;
    }

    /// Opens a watch, and fills its connection with events.
    ///
    /// @param etcdClient the watcher's client; its connection cannot be used for anything else
    ///     afterwards
    /// @param writer sends the filling puts, to another key that only this watcher sees
    /// @param key the key that is watched until the client is closed
    static void open(EtcdClient etcdClient, KVGrpc.KVBlockingStub writer, String key, AsyncFailures asyncFailures)
            throws IOException {
        StalledWatch watch = new StalledWatch(asyncFailures);
        ClientCall<WatchRequest, WatchResponse> call =
                etcdClient.channel().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT.withWaitForReady());
        call.start(watch, new Metadata());
        // Reads one message, the confirmation, and none after that.
        call.request(1);
        call.sendMessage(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(EtcdClient.bytes(key))
                        .setRangeEnd(EtcdClient.bytes(key + "~")))
                .build());
        asyncFailures.await(watch.created, () -> "no watch is created");
        ByteString filling = ByteString.copyFrom(new byte[FILLING_BYTES]);
        try {
            for (int i = 0; i < FILLING_PUTS; i++) {
                writer.withDeadlineAfter(PUT_SECONDS, TimeUnit.SECONDS).put(EtcdClient.put(key + "-filling", filling));
            }
        } catch (StatusRuntimeException e) {
            throw new IOException("no puts beside a stalled watcher: " + e.getMessage(), e);
        }
    }

    @Override
    public void onMessage(WatchResponse response) {
        created.complete(null);
    }

    /// Fails the trial only if the watch was never created. A member is allowed to close a stalled
    /// watch later.
    @Override
    public void onClose(Status status, Metadata trailers) {
        if (!created.isDone()) {
            asyncFailures.fail("no watch is created: " + status, null);
        }
    }
}
