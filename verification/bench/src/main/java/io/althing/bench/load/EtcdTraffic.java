package io.althing.bench.load;

import static io.althing.bench.client.GrpcClients.call;
import static io.althing.bench.harness.LoadSetting.CONNECTIONS;
import static io.althing.bench.harness.LoadSetting.KEYS;
import static io.althing.bench.harness.LoadSetting.OUTSTANDING;
import static io.althing.bench.harness.LoadSetting.WATCHERS;

import com.google.protobuf.ByteString;
import io.althing.bench.client.Arrivals;
import io.althing.bench.client.GrpcClients;
import io.althing.bench.harness.Traffic;
import io.althing.bench.harness.Turn;
import io.althing.testkit.load.LoadDriver;
import io.althing.testkit.load.LoadDriver.NumberedRequest;
import io.althing.testkit.load.LoadDriver.Request;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KVGrpc.KVStub;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/// Requests of etcd's API. They use gRPC's stubs without a client library, to measure only the
/// server.
final class EtcdTraffic {
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private EtcdTraffic() {}

    /// Returns a name of 20 bytes. It avoids a formatter to save CPU time.
    static ByteString key(long number) {
        String digits = Long.toString(number);
        return ByteString.copyFromUtf8("key-" + "0".repeat(16 - digits.length()) + digits);
    }

    static PutRequest put(long key, ByteString value) {
        return PutRequest.newBuilder().setKey(key(key)).setValue(value).build();
    }

    static RangeRequest.Builder allKeys() {
        return RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
    }

    private static IntFunction<KVStub> stubs(Turn turn) throws Exception {
        return turn.connections(i -> KVGrpc.newStub(GrpcClients.channel(turn, i)));
    }

    /// Returns requests that write the key with a given number. Each connection has its own value.
    private static NumberedRequest writer(Turn turn, IntFunction<KVStub> stubs) throws Exception {
        var values = turn.connections(_ -> ByteString.copyFrom(turn.randomValue()));
        return (client, key) -> call(stubs.apply(client)::put, put(key, values.apply(client)));
    }

    /// Writes all keys, and returns the connections.
    static IntFunction<KVStub> fill(Turn turn) throws Exception {
        var stubs = stubs(turn);
        LoadDriver.sendAll(turn.count(KEYS), Math.max(256, turn.count(OUTSTANDING)), writer(turn, stubs));
        return stubs;
    }

    static Request puts(Turn turn) throws Exception {
        NumberedRequest writer = writer(turn, stubs(turn));
        return client -> writer.send(client, turn.randomKey());
    }

    static Request creations(Turn turn) throws Exception {
        NumberedRequest writer = writer(turn, stubs(turn));
        var next = new AtomicInteger();
        return client -> writer.send(client, next.getAndIncrement());
    }

    /// Returns reads of single keys. The requests that are no reads are puts.
    static Traffic gets(int readPercent, boolean isStale) {
        return turn -> {
            var stubs = fill(turn);
            NumberedRequest writer = writer(turn, stubs);
            return client -> {
                if (ThreadLocalRandom.current().nextInt(100) >= readPercent) {
                    return writer.send(client, turn.randomKey());
                }
                var get = RangeRequest.newBuilder().setKey(key(turn.randomKey()));
                return call(
                        stubs.apply(client)::range, get.setSerializable(isStale).build());
            };
        };
    }

    static Traffic ranges(UnaryOperator<RangeRequest.Builder> options) {
        return turn -> {
            var stubs = fill(turn);
            RangeRequest range = options.apply(allKeys()).build();
            return client -> call(stubs.apply(client)::range, range);
        };
    }

    static Request guardedPuts(Turn turn) throws Exception {
        var stubs = fill(turn);
        var values = turn.connections(_ -> ByteString.copyFrom(turn.randomValue()));
        return client -> {
            PutRequest put = put(turn.randomKey(), values.apply(client));
            var ifExists = TxnRequest.newBuilder();
            ifExists.addCompareBuilder()
                    .setKey(put.getKey())
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setResult(Compare.CompareResult.GREATER)
                    .setVersion(0);
            ifExists.addSuccessBuilder().setRequestPut(put);
            return call(stubs.apply(client)::txn, ifExists.build());
        };
    }

    static Request leases(Turn turn) throws Exception {
        var stubs = turn.connections(i -> LeaseGrpc.newStub(GrpcClients.channel(turn, i)));
        var grant = LeaseGrantRequest.newBuilder().setTTL(60).build();
        return client -> call(stubs.apply(client)::leaseGrant, grant)
                .thenCompose(lease -> call(
                        stubs.apply(client)::leaseRevoke,
                        LeaseRevokeRequest.newBuilder().setID(lease.getID()).build()));
    }

    /// Spreads the watches evenly over the keys. A put ends when all watches of its key have it.
    static Request watchedPuts(Turn turn) throws Exception {
        int watches = turn.count(WATCHERS);
        int keys = Math.min(watches, turn.count(KEYS));
        var arrivals = new Arrivals();
        Arrivals.Change created = arrivals.expect(watches);
        Consumer<WatchResponse> responses = response -> {
            if (response.getCreated() && !response.getCanceled()) {
                arrivals.arrived(created.number());
            }
            for (var event : response.getEventsList()) {
                arrivals.arrived(event.getKv().getValue().asReadOnlyByteBuffer().getLong());
            }
        };
        for (int i = 0; i < turn.count(CONNECTIONS); i++) {
            var stream = WatchGrpc.newStub(GrpcClients.channel(turn, i))
                    .watch(GrpcClients.observer(responses, created.arrival()::completeExceptionally));
            for (int watch = i; watch < watches; watch += turn.count(CONNECTIONS)) {
                var create = WatchCreateRequest.newBuilder().setKey(key(watch % keys));
                stream.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
            }
        }
        Turn.await(created.arrival());
        var stubs = stubs(turn);
        return client -> {
            int key = ThreadLocalRandom.current().nextInt(keys);
            Arrivals.Change change = arrivals.expect(Math.ceilDiv(watches - key, keys));
            return call(stubs.apply(client)::put, put(key, ByteString.copyFrom(change.stamp(turn.randomValue()))))
                    .thenCompose(_ -> change.arrival());
        };
    }
}
