package io.althing.bench.coordination;

import io.althing.bench.client.EtcdClient;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/// Renews each of a set of leases once, over one stream. Each response triggers the next request.
final class LeaseKeepAlive implements StreamObserver<LeaseKeepAliveResponse> {
    private static final int OUTSTANDING_MAX = 1_000;

    /// Completes after the last response, with the number of leases that had already expired.
    final CompletableFuture<Integer> end = new CompletableFuture<>();

    private final long[] leases;
    private final int step;
    private final StreamObserver<LeaseKeepAliveRequest> asks;
    private int next;
    private int underWay;
    private int gone;

    /// Opens a stream for the leases at the indexes `first`, `first + step`, and so on.
    LeaseKeepAlive(EtcdClient etcdClient, long[] leases, int first, int step) {
        this.leases = leases;
        this.next = first;
        this.step = step;
        this.asks = etcdClient.leases().leaseKeepAlive(this);
    }

    /// Sends the first requests. The method is synchronized, because responses arrive on another
    /// thread meanwhile.
    synchronized LeaseKeepAlive begin() {
        for (int i = 0; i < OUTSTANDING_MAX; i++) {
            ask();
        }
        return this;
    }

    private void ask() {
        if (next < leases.length) {
            asks.onNext(LeaseKeepAliveRequest.newBuilder().setID(leases[next]).build());
            next += step;
            underWay++;
        } else if (underWay == 0) {
            end.complete(gone);
        }
    }

    @Override
    public synchronized void onNext(LeaseKeepAliveResponse answer) {
        underWay--;
        gone += answer.getTTL() > 0 ? 0 : 1;
        ask();
    }

    @Override
    public void onError(Throwable cause) {
        end.completeExceptionally(cause);
    }

    @Override
    public void onCompleted() {
        end.completeExceptionally(new IllegalStateException("the stream ended before all responses had arrived"));
    }
}
