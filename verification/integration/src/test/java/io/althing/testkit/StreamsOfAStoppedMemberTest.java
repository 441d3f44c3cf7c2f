package io.althing.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// etcd's clients continue a stream at another member only if it ends as unavailable.
class StreamsOfAStoppedMemberTest {
    private static final ByteString NAME = ByteString.copyFromUtf8("name");

    /// Records the start and the end of a stream.
    private static final class Seen<A> implements StreamObserver<A> {
        final CompletableFuture<A> first = new CompletableFuture<>();
        final CompletableFuture<Status.Code> end = new CompletableFuture<>();

        @Override
        public void onNext(A answer) {
            first.complete(answer);
        }

        @Override
        public void onError(Throwable cause) {
            end.complete(Status.fromThrowable(cause).getCode());
        }

        @Override
        public void onCompleted() {
            end.complete(Status.Code.OK);
        }
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }

    @Test
    void endAsUnavailable() throws Exception {
        try (TestCluster cluster = TestCluster.start(1)) {
            URI endpoint = cluster.endpoint(0);
            ManagedChannel channel = NettyChannelBuilder.forAddress(endpoint.getHost(), endpoint.getPort())
                    .usePlaintext()
                    .build();
            try {
                long lease = LeaseGrpc.newBlockingStub(channel)
                        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
                        .getID();
                ElectionGrpc.newBlockingStub(channel)
                        .campaign(CampaignRequest.newBuilder()
                                .setName(NAME)
                                .setLease(lease)
                                .build());

                Seen<WatchResponse> watch = new Seen<>();
                WatchGrpc.newStub(channel)
                        .watch(watch)
                        .onNext(WatchRequest.newBuilder()
                                .setCreateRequest(
                                        WatchCreateRequest.newBuilder().setKey(NAME))
                                .build());
                Seen<LeaseKeepAliveResponse> renewals = new Seen<>();
                LeaseGrpc.newStub(channel)
                        .leaseKeepAlive(renewals)
                        .onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
                Seen<LeaderResponse> leaders = new Seen<>();
                ElectionGrpc.newStub(channel)
                        .observe(LeaderRequest.newBuilder().setName(NAME).build(), leaders);
                get(watch.first);
                get(renewals.first);
                get(leaders.first);

                cluster.stop(0);

                assertThat(get(watch.end)).as("watch").isEqualTo(Status.Code.UNAVAILABLE);
                assertThat(get(renewals.end)).as("renewals").isEqualTo(Status.Code.UNAVAILABLE);
                assertThat(get(leaders.end)).as("leaders").isEqualTo(Status.Code.UNAVAILABLE);
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
