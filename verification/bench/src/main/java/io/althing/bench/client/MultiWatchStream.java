package io.althing.bench.client;

import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A gRPC stream that carries many watches. It stays open until its client is closed.
public final class MultiWatchStream implements StreamObserver<PartialWatchResponse> {
    /// The maximum number of requests to create a watch that are in flight at once.
    private static final int CREATIONS = 100;

    private static final MethodDescriptor<WatchRequest, PartialWatchResponse> WATCH =
            WatchGrpc.getWatchMethod().toBuilder(
                            ProtoUtils.marshaller(WatchRequest.getDefaultInstance()), PartialWatchResponse.MARSHALLER)
                    .build();

    private final List<WatchCreateRequest> watches;
    private final Consumer<PartialWatchResponse.Put> events;
    private final AsyncFailures asyncFailures;
    private final CompletableFuture<Void> allCreated = new CompletableFuture<>();
    private final StreamObserver<WatchRequest> requests;
    private int asked;
    private int created;

    private MultiWatchStream(
            EtcdClient etcdClient,
            List<WatchCreateRequest> watches,
            Consumer<PartialWatchResponse.Put> events,
            AsyncFailures asyncFailures) {
        this.watches = watches;
        this.events = events;
        this.asyncFailures = asyncFailures;
        this.requests = ClientCalls.asyncBidiStreamingCall(
                etcdClient.channel().newCall(WATCH, CallOptions.DEFAULT.withWaitForReady()), this);
    }

    /// Opens a stream and creates the watches on it.
    ///
    /// @param events receives the events, on the clients' thread
    /// @return a future that completes when all watches are created
    public static CompletableFuture<Void> open(
            EtcdClient etcdClient,
            List<WatchCreateRequest> watches,
            Consumer<PartialWatchResponse.Put> events,
            AsyncFailures asyncFailures) {
        if (watches.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        MultiWatchStream stream = new MultiWatchStream(etcdClient, watches, events, asyncFailures);
        for (int i = 0; i < CREATIONS; i++) {
            stream.askNext();
        }
        return stream.allCreated;
    }

    public static WatchCreateRequest of(String key) {
        return WatchCreateRequest.newBuilder().setKey(EtcdClient.bytes(key)).build();
    }

    /// Requests the next watch. The method is synchronized, because the first responses arrive
    /// while the caller is still sending requests.
    private synchronized void askNext() {
        if (asked < watches.size()) {
            requests.onNext(WatchRequest.newBuilder()
                    .setCreateRequest(watches.get(asked++))
                    .build());
        }
    }

    @Override
    public void onNext(PartialWatchResponse partialWatchResponse) {
        if (partialWatchResponse.isCanceled()) {
            asyncFailures.fail("a watch was cancelled: " + partialWatchResponse.cancelReason(), null);
        } else if (partialWatchResponse.isCreated()) {
            created++;
            askNext();
            if (created == watches.size()) {
                allCreated.complete(null);
            }
        }
        partialWatchResponse.puts().forEach(events);
    }

    @Override
    public void onError(Throwable cause) {
        asyncFailures.fail("a watch stream has failed", cause);
    }

    @Override
    public void onCompleted() {
        asyncFailures.fail("the member has closed a watch stream", null);
    }
}
