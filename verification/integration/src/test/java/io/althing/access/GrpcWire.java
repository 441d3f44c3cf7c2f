package io.althing.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import apache.rocketmq.v2.MessagingServiceGrpc;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.althing.client.transaction.Reply;
import io.althing.platform.grpc.JsonRoute;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.protocol.etcd.gateway.EtcdRoutes;
import io.althing.protocol.rocketmq.client.SigningSecrets;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Requests such as `KV/Put JSON`, for etcd's API, the native API and RocketMQ. The reply is the
/// first message of the response, or the status without one.
final class GrpcWire implements Wire, AutoCloseable {
    static final String NO_RESPONSE = "no response";

    /// Streams that send nothing to a caller that they admit.
    private static final List<String> SILENT = List.of("Transactions/Participate");

    private static final List<JsonRoute> ETCD = EtcdRoutes.all();
    private static final Pattern REFUSAL =
            Pattern.compile("\"canceled\":true|\"status\":\\{\"code\":\"(?!OK)|\"error\":|\"errorCode\":");
    private static final Pattern OPEN_STREAM =
            Pattern.compile(".*/(LeaseKeepAlive|Telemetry|Consume|Subscribe|Participate)|althing.*/Watch");
    private static final Pattern MESSAGES = Pattern.compile("\\S*/(Receive|Pull)Message ");

    private final SecuredCluster cluster;
    private final ManagedChannel channel;
    private final List<DeclaredRoute> routes;
    private final Map<String, String> names = new ConcurrentHashMap<>();

    /// A call that may go on.
    record Call(ClientCall<?, ?> grpc, BlockingQueue<Reply> replies) implements AutoCloseable {
        Reply next() throws InterruptedException {
            Reply reply = replies.poll(30, TimeUnit.SECONDS);
            return reply == null ? new Reply(true, NO_RESPONSE) : reply;
        }

        @Override
        public void close() {
            grpc.cancel("the test has its reply", null);
        }
    }

    GrpcWire(SecuredCluster cluster, int port) {
        this.cluster = cluster;
        this.channel = channel(port);
        this.routes = cluster.members.server(0).routes();
    }

    static ManagedChannel channel(int port) {
        return Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
                .directExecutor()
                .build();
    }

    @Override
    public DeclaredRoute route(String request, List<DeclaredRoute> routes) {
        return Wire.named(request.split(" ", 2)[0], routes);
    }

    @Override
    public Reply send(String request, Client client) throws Exception {
        if (request.contains("/Telemetry ")) {
            // The session of the client lasts as long as this stream.
            return open(request, client).next();
        }
        try (Call call = open(request, client)) {
            if ((client == Client.VICTIM || client.isOfTeamRun())
                    && SILENT.stream().anyMatch(request::startsWith)) {
                Reply reply = call.replies.poll(300, TimeUnit.MILLISECONDS);
                return reply == null ? new Reply(true, "") : reply;
            }
            Reply first = call.next();
            // RocketMQ sends the status before the messages.
            boolean hasMore = first.isOk() && MESSAGES.matcher(request).lookingAt();
            if (!hasMore) {
                return first;
            }
            String text = first.text() + call.next().text() + call.next().text();
            // A member delivers the messages of a cancelled call again, so wait for its end.
            String last = text;
            while (!last.contains("Status{") && !last.contains(NO_RESPONSE)) {
                last = call.next().text();
            }
            return new Reply(true, text);
        }
    }

    Call open(String request, Client client) throws Exception {
        String name = names.computeIfAbsent(
                request.split(" ", 2)[0], _ -> route(request, routes).name());
        List<Descriptor> types = types(name);
        var message = DynamicMessage.newBuilder(types.getFirst());
        JsonFormat.parser().merge(request.split(" ", 2)[1], message);
        ClientCall<Message, Message> call = channel.newCall(
                MethodDescriptor.newBuilder(marshaller(types.getFirst()), marshaller(types.getLast()))
                        .setFullMethodName(name)
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .build(),
                CallOptions.DEFAULT);
        var replies = new LinkedBlockingQueue<Reply>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Message response) {
                        replies.add(reply(response));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        replies.add(new Reply(status.isOk(), status + " " + trailers));
                    }
                },
                credentials(name, client));
        call.request(100);
        call.sendMessage(message.build());
        if (!OPEN_STREAM.matcher(name).matches()) {
            call.halfClose();
        }
        return new Call(call, replies);
    }

    private static MethodDescriptor.Marshaller<Message> marshaller(Descriptor type) {
        return ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(type));
    }

    /// Watches and RocketMQ have their errors in the message.
    private static Reply reply(Message response) {
        try {
            String json = JsonFormat.printer().omittingInsignificantWhitespace().print(response);
            // The view of the load lists the errors of other requests.
            boolean isRefused = !response.getDescriptorForType().getName().equals("ActivityLoadResponse")
                    && REFUSAL.matcher(json).find();
            return new Reply(!isRefused, json + response.getUnknownFields());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /// Returns the types of request and response.
    private static List<Descriptor> types(String name) throws ReflectiveOperationException {
        String service = MethodDescriptor.extractFullServiceName(name);
        if (service.startsWith("althing") || service.startsWith("apache")) {
            Class<?> generated = service.startsWith("apache")
                    ? MessagingServiceGrpc.class
                    : Class.forName(service.replace("althing", "io.althing.api") + "Grpc");
            var descriptor = (ServiceDescriptor)
                    generated.getMethod("getServiceDescriptor").invoke(null);
            var method = ((ProtoServiceDescriptorSupplier) descriptor.getSchemaDescriptor())
                    .getServiceDescriptor()
                    .findMethodByName(MethodDescriptor.extractBareMethodName(name));
            return List.of(method.getInputType(), method.getOutputType());
        }
        if (name.endsWith("/RangeStream")) {
            return List.of(types(name.replace("Stream", "")).getFirst(), Empty.getDescriptor());
        }
        return ETCD.stream()
                .filter(route -> route.method().getFullMethodName().equals(name))
                .map(route -> List.of(route.request(), route.response()))
                .findFirst()
                .orElse(List.of(Empty.getDescriptor()));
    }

    private Metadata credentials(String method, Client client) throws IOException, GeneralSecurityException {
        var headers = new Metadata();
        put(headers, "x-mq-client-id", "the same client");
        if (client != Client.ANONYMOUS && method.startsWith("apache")) {
            String now = ZonedDateTime.now(ZoneOffset.UTC).format(DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'"));
            var mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(
                    cluster.secrets
                            .getOrDefault(client, SigningSecrets.secretOf(cluster.user(client)))
                            .getBytes(UTF_8),
                    "HmacSHA1"));
            String signature = HexFormat.of().formatHex(mac.doFinal(now.getBytes(UTF_8)));
            put(headers, "x-mq-date-time", now);
            put(
                    headers,
                    "authorization",
                    "MQv2-HMAC-SHA1 Credential=" + client.user + ", SignedHeaders=, Signature=" + signature);
        } else if (client != Client.ANONYMOUS) {
            put(headers, "token", cluster.token(client));
        }
        return headers;
    }

    private static void put(Metadata headers, String name, String value) {
        headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
