package io.althing.protocol.etcd;

import com.google.protobuf.ByteString;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolOptions;
import io.althing.platform.SoloMember;
import io.althing.platform.SoloServer;
import io.althing.platform.TestOptions;
import io.althing.platform.grpc.CoalescingBufferAllocator;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.platform.usage.UserMeters;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// etcd's gRPC services of a single member on a free port, and a client. Handlers run on the event
/// loop, as in the server.
public class GrpcFixture implements BeforeEachCallback, AfterEachCallback {
    static final int MESSAGE_BYTES_MAX = EtcdOptions.DEFAULT.requestMaxBytes() + (512 << 10);

    private final EtcdOptions options;
    private final ProtocolOptions protocolOptions;
    private SoloServer solo;
    private EtcdProtocol etcd;
    private Server server;
    private ManagedChannel channel;

    public GrpcFixture() {
        this(EtcdOptions.DEFAULT, TestOptions.DEFAULT);
    }

    public GrpcFixture(EtcdOptions options, ProtocolOptions protocolOptions) {
        this.options = options;
        this.protocolOptions = protocolOptions;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        solo = new SoloServer(protocolOptions);
        etcd = solo.closedLater(new EtcdProtocol(solo.context, options, solo.member.temporary));
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .directExecutor()
                .withChildOption(ChannelOption.ALLOCATOR, CoalescingBufferAllocator.ALLOCATOR)
                .addTransportFilter(CoalescingBufferAllocator.transportFilter())
                .maxInboundMessageSize(MESSAGE_BYTES_MAX);
        UserMeters meters = solo.context.userMeters();
        builder.addTransportFilter(UsageInterceptor.connections(meters));
        var usage = new UsageInterceptor("etcd", meters, solo.context.timers());
        etcd.services().forEach(each -> builder.addService(ServerInterceptors.intercept(each, usage)));
        moreServices(solo.context).forEach(each -> builder.addService(ServerInterceptors.intercept(each, usage)));
        try {
            server = builder.build().start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        channel = NettyChannelBuilder.forAddress(
                        InetAddress.getLoopbackAddress().getHostAddress(), port())
                .usePlaintext()
                .directExecutor()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    /// Overridden by tests of other protocols, which need etcd's API in addition to their own.
    protected List<ServerServiceDefinition> moreServices(ProtocolContext protocols) {
        return List.of();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        channel.shutdownNow();
        server.shutdownNow();
        solo.close();
    }

    public SoloMember member() {
        return solo.member;
    }

    public void drain() {
        solo.context.drain();
    }

    Executor timers() {
        return solo.context.timers();
    }

    int port() {
        return server.getPort();
    }

    public ManagedChannel channel() {
        return channel;
    }

    public KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel);
    }

    public LeaseGrpc.LeaseBlockingStub leases() {
        return LeaseGrpc.newBlockingStub(channel);
    }

    public PutResponse put(String key, String value) {
        return kv().put(putOf(key, value));
    }

    public RangeResponse get(String key) {
        return kv().range(rangeOf(key));
    }

    /// Returns the value, or null if the key is missing.
    String value(String key) {
        List<KeyValue> pairs = get(key).getKvsList();
        return pairs.isEmpty() ? null : pairs.getFirst().getValue().toStringUtf8();
    }

    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public static PutRequest putOf(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    }

    public static RangeRequest rangeOf(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key)).build();
    }

    public static RequestOp op(PutRequest request) {
        return RequestOp.newBuilder().setRequestPut(request).build();
    }

    public static RequestOp op(RangeRequest request) {
        return RequestOp.newBuilder().setRequestRange(request).build();
    }

    public static RequestOp op(io.etcd.jetcd.api.DeleteRangeRequest request) {
        return RequestOp.newBuilder().setRequestDeleteRange(request).build();
    }

    public static RequestOp op(TxnRequest request) {
        return RequestOp.newBuilder().setRequestTxn(request).build();
    }

    public static TxnRequest always(RequestOp... operations) {
        return TxnRequest.newBuilder().addAllSuccess(List.of(operations)).build();
    }
}
