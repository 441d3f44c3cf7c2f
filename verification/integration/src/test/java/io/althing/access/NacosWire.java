package io.althing.access;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.protocol.nacos.wire.Payload;
import io.althing.protocol.nacos.wire.PayloadMarshaller;
import io.althing.testkit.process.Polling;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Requests such as `ConfigQueryRequest JSON`, on one connection for each client.
final class NacosWire implements Wire.WithEvents {
    /// The routes that each connection uses.
    static final List<String> OF_CONNECTION =
            List.of("Request/request", "BiRequestStream/requestBiStream", "ConnectionSetupRequest");

    static final int TTL_SECONDS = 45;
    /// Completes when one of the connections ends.
    final CompletableFuture<Status> closed = new CompletableFuture<>();

    private final BlockingQueue<Payload> events = new LinkedBlockingQueue<>();
    private final SecuredCluster cluster;
    private final Map<Client, ManagedChannel> channels = new EnumMap<>(Client.class);

    NacosWire(SecuredCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public DeclaredRoute route(String request, List<DeclaredRoute> routes) {
        return Wire.named(request.split(" ", 2)[0], routes);
    }

    @Override
    public Reply send(String request, Client client) throws IOException {
        String[] parts = request.split(" ", 2);
        var payload = new Payload(
                parts[0], "", Map.of("accessToken", cluster.token(client)), ByteString.copyFromUtf8(parts[1]));
        var call = call(channels.computeIfAbsent(client, _ -> connect()), OF_CONNECTION.getFirst());
        String body = ClientCalls.blockingUnaryCall(call, payload).body().toStringUtf8();
        return new Reply(body.contains("\"resultCode\":200"), body);
    }

    @Override
    public Callable<Reply> subscribe(String request, Client client) throws Exception {
        Reply reply = send(request, client);
        if (!reply.isOk()) {
            return () -> reply;
        }
        if (request.startsWith("SubscribeServiceRequest")) {
            // As in Nacos, each subscription begins with the current instances.
            nextEvent();
        }
        return this::nextEvent;
    }

    private Reply nextEvent() throws InterruptedException {
        Payload event = events.poll(60, TimeUnit.SECONDS);
        return new Reply(true, event == null ? "no event" : event.body().toStringUtf8());
    }

    private ManagedChannel connect() {
        ManagedChannel channel = GrpcWire.channel(cluster.nacosGrpcPort);
        var acknowledged = new CompletableFuture<Payload>();
        var stream = call(channel, OF_CONNECTION.get(1));
        stream.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Payload payload) {
                        if (!acknowledged.complete(payload) && payload.type().contains("Notify")) {
                            acknowledge(stream, payload);
                            events.add(payload);
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        closed.complete(status);
                    }
                },
                new Metadata());
        stream.request(Integer.MAX_VALUE);
        stream.sendMessage(new Payload(
                OF_CONNECTION.getLast(), "10.0.0.1", Map.of(), ByteString.copyFromUtf8("{\"abilityTable\":{}}")));
        acknowledged.orTimeout(60, TimeUnit.SECONDS).join();
        return channel;
    }

    /// A member sends no further event of a subscription until the last one is acknowledged.
    private static void acknowledge(ClientCall<Payload, Payload> stream, Payload event) {
        var id = JsonParser.parseString(event.body().toStringUtf8())
                .getAsJsonObject()
                .get("requestId");
        stream.sendMessage(new Payload(
                event.type().replace("Request", "Response"),
                "10.0.0.1",
                Map.of(),
                ByteString.copyFromUtf8("{\"resultCode\":200,\"requestId\":" + id + "}")));
    }

    private static ClientCall<Payload, Payload> call(ManagedChannel channel, String method) {
        var marshaller = new PayloadMarshaller();
        return channel.newCall(
                MethodDescriptor.newBuilder(marshaller, marshaller)
                        .setFullMethodName(method)
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .build(),
                CallOptions.DEFAULT);
    }

    /// The instances of a silent connection would expire later, during another client's request.
    void endRegistrations() {
        close();
        Polling.await(
                "the lease of Nacos' connection ends",
                Duration.ofMinutes(2),
                () -> cluster.store().leases().stream().noneMatch(lease -> lease.ttlSeconds() == TTL_SECONDS));
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
