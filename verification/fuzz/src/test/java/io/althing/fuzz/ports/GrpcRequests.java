package io.althing.fuzz.ports;

import static io.althing.fuzz.ports.Wire.field;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.althing.platform.grpc.JsonRoute;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import java.io.Closeable;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Calls of gRPC, also through JSON and gRPC-Web, and those of Nacos. The calls to a port share a
/// connection.
final class GrpcRequests implements Closeable {
    private static final String NACOS = "nacos-grpc-listen-urls";
    private static final String NACOS_STREAM = "BiRequestStream/requestBiStream";
    private static final JsonFormat.Printer JSON = JsonFormat.printer().omittingInsignificantWhitespace();

    /// The member ends these when their client has sent its last message.
    private static final Pattern STAYS_OPEN =
            Pattern.compile(".*/(LeaseKeepAlive|Telemetry|Consume|Subscribe|Participate|requestBiStream)");

    private final FuzzedMember member;
    private final Values values;
    private final HttpRequests http;
    private final Map<String, ManagedChannel> channels = new HashMap<>();

    GrpcRequests(FuzzedMember member, Values values) {
        this.member = member;
        this.values = values;
        this.http = new HttpRequests(member, values);
    }

    /// Returns the message of an example; an empty one if a variable does not fit its field.
    static Message parse(GrpcMethod method, String json) {
        var message = DynamicMessage.newBuilder(method.request());
        try {
            JsonFormat.parser().merge(json, message);
        } catch (InvalidProtocolBufferException _) {
            message.clear();
        }
        return message.build();
    }

    /// @param isDamaged whether it may take another way than gRPC, and its encoding may be invalid
    /// @param token empty for an anonymous caller
    Request of(GrpcMethod method, Message message, boolean isDamaged, String token) {
        if (isDamaged && !method.jsonPath().isEmpty() && values.oneIn(3)) {
            String json = print(message);
            byte[] body = values.oneIn(3) ? values.changeText(json) : json.getBytes(UTF_8);
            return http.request("client json", "client", "POST " + method.jsonPath(), "json", body, token);
        }
        byte[] bytes = isDamaged && values.oneIn(8)
                ? Mutations.of(values.random(), message.toByteArray())
                : message.toByteArray();
        if (isDamaged && !method.isOfRocketMq() && values.oneIn(10)) {
            byte[] body = Wire.bytes((byte) 0, Wire.sized(bytes));
            return http.request("client grpc-web", "client", "POST /" + method.name(), "grpc-web", body, token);
        }
        String port = method.isOfRocketMq() ? "rocketmq-listen-urls" : "client";
        Map<String, String> headers = new HashMap<>(Map.of("x-mq-client-id", "client"));
        if (!token.isEmpty()) {
            headers.putAll(method.isOfRocketMq() ? member.rocketMqSignature() : Map.of("token", token));
        }
        ManagedChannel channel = channel(port);
        return new Request(
                method.isOfRocketMq() ? "rocketmq" : method.name().startsWith("althing") ? "native grpc" : "etcd grpc",
                port,
                () -> method.name() + " " + print(message),
                Wire.bytes(Wire.http2(1 << 20), Wire.call(1, method.name()), Wire.message(1, bytes, true)),
                () -> call(channel, method.name(), headers, bytes, response -> reply(method, response))
                        .get());
    }

    private static String print(Message message) {
        try {
            return JSON.print(message);
        } catch (InvalidProtocolBufferException | IllegalArgumentException _) {
            // JSON cannot express a time that is out of range.
            return message.toString().replace('\n', ' ');
        }
    }

    /// RocketMQ has its errors in the message.
    private static Reply reply(GrpcMethod method, byte[] response) {
        try {
            String json = print(DynamicMessage.parseFrom(method.response(), response));
            boolean isError = method.isOfRocketMq() && !json.contains("\"code\":\"OK\"");
            return Reply.of(!isError, json.contains("UNAUTHORIZED") || json.contains("FORBIDDEN"), json);
        } catch (InvalidProtocolBufferException e) {
            return new Reply(Reply.Kind.ERROR, "the response is invalid: " + e + ", an internal error");
        }
    }

    /// @param example such as `ConfigQueryRequest JSON`
    Request ofNacos(String example, boolean isDamaged, String token) throws Exception {
        byte[] setup = payload("ConnectionSetupRequest", Wire.bytes("{\"abilityTable\":{}}"), "");
        if (!channels.containsKey(NACOS)) {
            call(channel(NACOS), NACOS_STREAM, Map.of(), setup, _ -> Reply.NONE).get(90, TimeUnit.SECONDS);
        }
        String[] words = example.split(" ", 2);
        byte[] json = isDamaged ? values.changeText(words[1]) : Wire.bytes(words[1]);
        byte[] payload = payload(words[0], json, token);
        ManagedChannel channel = channel(NACOS);
        return new Request(
                "nacos grpc",
                NACOS,
                () -> words[0] + " " + new String(json, ISO_8859_1),
                Wire.bytes(
                        Wire.http2(1 << 20),
                        Wire.call(1, NACOS_STREAM),
                        Wire.message(1, setup, false),
                        Wire.call(3, "Request/request"),
                        Wire.message(3, payload, true)),
                () -> call(channel, "Request/request", Map.of(), payload, GrpcRequests::replyOfNacos)
                        .get());
    }

    private static Reply replyOfNacos(byte[] response) {
        String text = new String(response, ISO_8859_1);
        return text.contains("\"errorCode\":301")
                ? new Reply(Reply.Kind.NOT_HANDLED, text)
                : Reply.of(text.contains("\"resultCode\":200"), text.contains("\"errorCode\":403"), text);
    }

    private static byte[] payload(String type, byte[] json, String token) {
        byte[] header = field(7, field(1, "accessToken"), field(2, token));
        return Wire.bytes(field(2, field(3, type), header), field(3, field(2, json)));
    }

    private ManagedChannel channel(String port) {
        return channels.computeIfAbsent(
                port,
                _ -> Grpc.newChannelBuilderForAddress(
                                "127.0.0.1", member.port(port).address().getPort(), InsecureChannelCredentials.create())
                        .directExecutor()
                        .build());
    }

    /// The reply is the first message, or the status without one. A stream goes on until [#close].
    private static CompletableFuture<Reply> call(
            ManagedChannel channel,
            String method,
            Map<String, String> headers,
            byte[] message,
            Function<byte[], Reply> reader) {
        var reply = new CompletableFuture<Reply>();
        var metadata = new Metadata();
        headers.forEach((name, value) -> metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        var call = channel.newCall(JsonRoute.method(method, MethodType.BIDI_STREAMING), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] response) {
                        if (!reply.isDone()) {
                            reply.complete(reader.apply(response));
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        reply.complete(reply(status));
                    }
                },
                metadata);
        call.request(Integer.MAX_VALUE);
        call.sendMessage(message);
        if (!STAYS_OPEN.matcher(method).matches()) {
            call.halfClose();
        }
        return reply;
    }

    private static Reply reply(Status status) {
        String text = status.getCode() + ": " + status.getDescription();
        return switch (status.getCode()) {
            case OK -> new Reply(Reply.Kind.SUCCESS, text);
            case UNAUTHENTICATED, PERMISSION_DENIED -> new Reply(Reply.Kind.DENIED, text);
            case INTERNAL, UNIMPLEMENTED, UNAVAILABLE, CANCELLED -> new Reply(Reply.Kind.NOT_HANDLED, text);
            default -> new Reply(Reply.Kind.ERROR, text);
        };
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
