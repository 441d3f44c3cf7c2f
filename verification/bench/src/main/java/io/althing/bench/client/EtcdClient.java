package io.althing.bench.client;

import com.google.protobuf.ByteString;
import io.althing.bench.system.EtcdChannels;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.ManagedChannel;
import java.nio.charset.StandardCharsets;

/// A client of etcd's API, with its own connection to one member.
public final class EtcdClient implements AutoCloseable {
    /// The smallest key; as both ends of a range it selects all keys.
    public static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private final ManagedChannel channel;

    /// Creates a client for an endpoint of the form `host:port`.
    public EtcdClient(String endpoint) {
        this.channel = EtcdChannels.open(endpoint, null);
    }

    public static ByteString bytes(String text) {
        return ByteString.copyFrom(text, StandardCharsets.UTF_8);
    }

    public static PutRequest put(String key, ByteString value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(value).build();
    }

    /// Returns a builder for a request that reads all keys. Callers may add options, such as a
    /// limit.
    public static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
    }

    public ManagedChannel channel() {
        return channel;
    }

    /// Returns a blocking stub whose calls wait until the member is reachable.
    public KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withWaitForReady();
    }

    /// Returns a blocking stub whose calls fail at once if the member is not reachable.
    public KVGrpc.KVBlockingStub kvOnce() {
        return KVGrpc.newBlockingStub(channel);
    }

    /// Returns an asynchronous stub whose calls wait until the member is reachable.
    public KVGrpc.KVStub kvs() {
        return KVGrpc.newStub(channel).withWaitForReady();
    }

    public LeaseGrpc.LeaseStub leases() {
        return LeaseGrpc.newStub(channel).withWaitForReady();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
