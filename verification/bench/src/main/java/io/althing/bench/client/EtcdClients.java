package io.althing.bench.client;

import io.althing.bench.system.BenchCluster;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A set of connected [EtcdClient]s, spread evenly over the members.
public final class EtcdClients implements AutoCloseable {
    private static final int CONNECT_SECONDS = 30;

    private final List<EtcdClient> all = new ArrayList<>();

    private EtcdClients() {}

    public static EtcdClients connect(BenchCluster benchCluster, int count) throws IOException {
        EtcdClients etcdClients = new EtcdClients();
        for (int i = 0; i < count; i++) {
            String endpoint =
                    benchCluster.endpoints().get(i % benchCluster.endpoints().size());
            EtcdClient etcdClient = new EtcdClient(endpoint);
            etcdClients.all.add(etcdClient);
            try {
                etcdClient
                        .kv()
                        .withDeadlineAfter(CONNECT_SECONDS, TimeUnit.SECONDS)
                        .range(RangeRequest.newBuilder().setKey(EtcdClient.ALL).build());
            } catch (StatusRuntimeException e) {
                etcdClients.close();
                throw new IOException("no connection to " + endpoint + ": " + e.getMessage(), e);
            }
        }
        return etcdClients;
    }

    /// Returns the client with the given number. Numbers wrap around after the last client.
    public EtcdClient of(int number) {
        return all.get(number % all.size());
    }

    public List<EtcdClient> all() {
        return all;
    }

    public EtcdClient first() {
        return all.getFirst();
    }

    /// Creates watches, spread evenly over the clients. Each client uses one stream.
    ///
    /// @return a future that completes when all watches are created
    public CompletableFuture<Void> watch(
            List<WatchCreateRequest> watches, Consumer<PartialWatchResponse.Put> events, AsyncFailures asyncFailures) {
        List<CompletableFuture<Void>> created = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            List<WatchCreateRequest> its = new ArrayList<>();
            for (int j = i; j < watches.size(); j += all.size()) {
                its.add(watches.get(j));
            }
            created.add(MultiWatchStream.open(all.get(i), its, events, asyncFailures));
        }
        return CompletableFuture.allOf(created.toArray(CompletableFuture[]::new));
    }

    @Override
    public void close() {
        all.forEach(EtcdClient::close);
    }
}
