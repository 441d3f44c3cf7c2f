package io.althing.bench.system;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.althing.bench.load.BenchConnection;
import io.althing.bench.load.BenchOperation;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.SslContext;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Uses etcd's API without a client library, to measure only the server.
public final class EtcdConnection implements BenchConnection {
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final int PAGE = 500;
    private static final String FIRST_KEY = "key-0000000000000000";

    private final ManagedChannel channel;
    private final KVGrpc.KVStub stub;
    private final ByteString value;
    private final int number;
    private final AtomicLong created = new AtomicLong();

    /// Creates a connection to an endpoint of the form `host:port`.
    public EtcdConnection(String endpoint, int number, int valueBytes, @Nullable SslContext tls) {
        this.channel = EtcdChannels.open(endpoint, tls);
        this.stub = KVGrpc.newStub(channel).withWaitForReady();
        byte[] bytes = new byte[valueBytes];
        new SplittableRandom(number).nextBytes(bytes);
        this.value = ByteString.copyFrom(bytes);
        this.number = number;
    }

    static BenchConnection plain(String endpoint, int number, int valueBytes) {
        return new EtcdConnection(endpoint, number, valueBytes, null);
    }

    @Override
    public void send(BenchOperation benchOperation, long key, ResponseHandler responseHandler) {
        switch (benchOperation) {
            case PUT -> stub.put(put(name(key)), new Ended<>(responseHandler));
            case CREATE -> stub.put(put(newName()), new Ended<>(responseHandler));
            case GET -> stub.range(get(key, false), new Ended<>(responseHandler));
            case STALE_GET -> stub.range(get(key, true), new Ended<>(responseHandler));
            case GUARDED_PUT -> stub.txn(guardedPut(name(key)), new Ended<>(responseHandler));
            case COUNT -> stub.range(all().setCountOnly(true).build(), new Ended<>(responseHandler));
            case PAGE -> stub.range(all().setLimit(PAGE).build(), new Ended<>(responseHandler));
        }
    }

    /// Returns the name of a key. It avoids a formatter to save CPU time, which the load shares
    /// with the measured server.
    private static ByteString name(long key) {
        byte[] name = FIRST_KEY.getBytes(StandardCharsets.US_ASCII);
        long rest = key;
        for (int i = name.length - 1; rest > 0; i--) {
            name[i] += (byte) (rest % 10);
            rest /= 10;
        }
        return UnsafeByteOperations.unsafeWrap(name);
    }

    private ByteString newName() {
        return ByteString.copyFromUtf8("new-" + number + "-" + created.getAndIncrement());
    }

    private PutRequest put(ByteString key) {
        return PutRequest.newBuilder().setKey(key).setValue(value).build();
    }

    private static RangeRequest get(long key, boolean isStale) {
        return RangeRequest.newBuilder()
                .setKey(name(key))
                .setSerializable(isStale)
                .build();
    }

    private TxnRequest guardedPut(ByteString key) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.VERSION)
                        .setResult(Compare.CompareResult.GREATER)
                        .setVersion(0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put(key)))
                .build();
    }

    private static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
    }

    private record Ended<A>(ResponseHandler responseHandler) implements StreamObserver<A> {
        @Override
        public void onNext(A any) {}

        @Override
        public void onError(Throwable cause) {
            responseHandler.ended(false);
        }

        @Override
        public void onCompleted() {
            responseHandler.ended(true);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
