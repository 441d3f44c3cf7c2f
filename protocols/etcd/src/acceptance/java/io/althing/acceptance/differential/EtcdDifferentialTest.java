package io.althing.acceptance.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.testkit.peer.NewerClients;
import io.althing.testkit.process.Polling;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Sends the same requests to a real etcd and to a member of Althing: every response, error and
/// event must be equal, field by field. This class covers keys, transactions and leases;
/// [EtcdDifferentialWatchTest], [EtcdDifferentialAuthTest] and [EtcdDifferentialOperatorTest] cover
/// the rest.
///
/// [ResponseNormalizer] removes what may differ.
class EtcdDifferentialTest {
    @TempDir
    Path root;

    @Test
    @Tag("thorough")
    void everyResponseIsTheSameWithANewerEtcd() throws IOException {
        everyResponseIsTheSame(ReferenceEtcd.V3_6, 3);
    }

    @ParameterizedTest
    @CsvSource({"INSTALLED, 1", "INSTALLED, 2"})
    void everyResponseIsTheSame(ReferenceEtcd referenceEtcd, long seed) throws IOException {
        RandomRequests requests = new RandomRequests(new Random(seed));
        try (ComparedServers comparedServers = ComparedServers.start(root, referenceEtcd)) {
            NewerClients.check("etcd", comparedServers.etcdPort());
            Queue<Event> etcdEvents = watch(comparedServers.etcd().channel());
            Queue<Event> althingEvents = watch(comparedServers.althing().channel());
            for (int i = 0; i < ComparedServers.OPERATIONS; i++) {
                comparedServers.same(UserRequest.of(requests.next()), "seed " + seed + ", operation " + i);
                requests.setRevision(comparedServers.revision());
            }
            long last = comparedServers.revision();
            Polling.await("all events", () -> hasReceived(etcdEvents, last) && hasReceived(althingEvents, last));
            assertThat(List.copyOf(althingEvents)).isEqualTo(List.copyOf(etcdEvents));
            assertThat(last).as("changes").isGreaterThan(ComparedServers.OPERATIONS / 10);
        }
    }

    private static boolean hasReceived(Queue<Event> events, long revision) {
        return events.stream().anyMatch(event -> event.getKv().getModRevision() == revision);
    }

    /// Watches all keys from the first revision.
    private static Queue<Event> watch(ManagedChannel channel) {
        Queue<Event> events = new ConcurrentLinkedQueue<>();
        WatchGrpc.newStub(channel)
                .watch(new StreamObserver<WatchResponse>() {
                    @Override
                    public void onNext(WatchResponse response) {
                        events.addAll(response.getEventsList());
                    }

                    @Override
                    public void onError(Throwable cause) {}

                    @Override
                    public void onCompleted() {}
                })
                .onNext(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(ByteString.copyFrom(new byte[1]))
                                .setRangeEnd(ByteString.copyFrom(new byte[1]))
                                .setStartRevision(2))
                        .build());
        return events;
    }
}
