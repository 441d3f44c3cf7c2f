package io.althing.platform.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonTrees;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.endpoint.ForwardedRoute;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.expansion.CountedRequests;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.JsonRoute;
import io.althing.platform.usage.ClientMeter;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.store.command.MemoryBudget;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import io.althing.store.memory.MemoryPools;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Converts JSON requests to gRPC calls, and their responses to JSON. The format is protobuf's JSON
/// mapping: field names as in the .proto files, 64-bit numbers and base64 bytes as strings, zero
/// values omitted.
///
/// Calls use the same services as those of gRPC clients, with the same checks.
public final class JsonGateway implements AutoCloseable {
    /// The path of the OpenAPI document. It is the only path below those of the native routes that
    /// is not a gRPC call.
    public static final String OPENAPI_PATH = "/althing/v1/openapi.json";

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final String LOGIN_HINT = "; log in: POST a JSON object with `name` and `password` to"
            + " /v3/auth/authenticate, and send the `token` of the response as the header Authorization";

    private static final int REASON_CHARS_MAX = 200;

    /// Memory for the conversion of a response to JSON, as a multiple of its encoded size: the
    /// encoded message, the decoded one, and a text buffer that grows by copying.
    private static final int MEMORY_FACTOR = 6;

    @SuppressWarnings("UnnecessaryLambda") // One named instance stands for no action.
    private static final Runnable NO_ACTION = () -> {};

    /// The HTTP connection to which the gateway writes a response. Only one thread at a time calls
    /// it.
    public interface Sink {
        /// Sends a complete response.
        ///
        /// @param sent must be run once the response was sent, or can no longer be sent; it
        ///     releases the response's memory
        void answer(int httpStatus, String json, Runnable sent);

        /// Sends the next line of a streamed response.
        void line(String json);

        /// Ends a streamed response.
        void end();

        /// Returns whether the sink can accept more lines now. After returning false, call
        /// [Exchange#resume] when it can again.
        boolean isReady();
    }

    /// A handle to a request in progress.
    public interface Exchange {
        /// Resumes a streamed response after the sink has become ready again.
        void resume();

        /// Cancels the call, because the client is gone.
        void cancel();
    }

    private final Map<String, JsonRoute> routes = new TreeMap<>();
    private final Set<String> roots;
    private final MemoryPool responses;
    private final Server server;
    private final ManagedChannel channel;
    private final WebGateway webGateway;

    /// Starts a gateway to the given services.
    ///
    /// @param routes the HTTP paths for the methods of the services
    /// @param memory the pools for requests, and for responses while they are converted and sent
    public JsonGateway(List<ServerServiceDefinition> services, List<JsonRoute> routes, MemoryPools memory) {
        routes.forEach(route -> this.routes.put(route.path(), route));
        this.roots = routes.stream().map(route -> root(route.path())).collect(Collectors.toUnmodifiableSet());
        this.responses = memory.get(HeapShare.ANSWERS);
        String name = InProcessServerBuilder.generateName();
        InProcessServerBuilder builder = InProcessServerBuilder.forName(name).directExecutor();
        services.forEach(service -> builder.addService(CountedRequests.of(service, memory.get(HeapShare.WORK))));
        try {
            server = builder.build().start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start the in-process gRPC server of the JSON gateway", e);
        }
        channel = InProcessChannelBuilder.forName(name)
                .directExecutor()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .intercept(UsageInterceptor.forwarding(), new ForwardedRoute())
                .build();
        webGateway = new WebGateway(services, channel, responses);
    }

    /// Returns the gateway that serves the same services as gRPC-Web.
    public WebGateway web() {
        return webGateway;
    }

    /// Returns all served paths, sorted.
    public Set<String> paths() {
        return routes.keySet();
    }

    public boolean serves(String path) {
        return routes.containsKey(path);
    }

    /// Returns whether a path belongs to this gateway because its first segment, such as `/v3`, is
    /// that of a route. The path itself need not exist.
    public boolean isResponsibleFor(String path) {
        return roots.contains(root(path)) && !path.equals(OPENAPI_PATH);
    }

    /// Returns the JSON error for an unknown path, with a suggestion of the most similar path.
    /// Returns empty unless the path's first segment is that of a strict route, which is a route
    /// that refuses unknown fields.
    public Optional<String> unknownPathError(String path) {
        List<String> served = routes.values().stream()
                .filter(route -> route.isStrict() && root(route.path()).equals(root(path)))
                .map(JsonRoute::path)
                .toList();
        return served.isEmpty()
                ? Optional.empty()
                : Optional.of(error(GrpcErrors.status(KnownNames.path(path, served))));
    }

    private static String root(String path) {
        int end = path.indexOf('/', 1);
        return end < 0 ? path : path.substring(0, end);
    }

    /// Starts the gRPC call that a path maps to. The response goes to `sink`.
    ///
    /// @param authorization the value of the header `Authorization`, which is a token; null if the
    ///     header is missing
    /// @param body the request in JSON. For a client stream, it may have several objects, one after
    ///     the other. A blank body is an empty request
    /// @throws IllegalArgumentException if the path is not served
    public Exchange open(String path, @Nullable String authorization, String body, Sink sink) {
        return open(path, "", authorization, "", body, sink);
    }

    /// Starts a call like [#open(String, String, String, Sink)], with more details of the HTTP
    /// request.
    ///
    /// @param parameter the name of the first query parameter, which a strict route refuses; empty
    ///     if there is none
    /// @param address the IP address of the client; empty if it is unknown
    public Exchange open(
            String path, String parameter, @Nullable String authorization, String address, String body, Sink sink) {
        JsonRoute route = routes.get(path);
        if (route == null) {
            throw new IllegalArgumentException("the gateway does not serve " + path);
        }
        if (route.isStrict() && !parameter.isEmpty()) {
            return refuse(sink, GrpcErrors.status(KnownNames.parameter(route.request(), parameter)));
        }
        List<byte[]> requests;
        try {
            requests = requests(route, body);
        } catch (InvalidJsonException | InvalidProtocolBufferException e) {
            return refuse(
                    sink,
                    Status.INVALID_ARGUMENT.withDescription(
                            "the body is not a " + route.request().getName() + " in JSON: " + reason(e)));
        } catch (RequestException e) {
            return refuse(sink, GrpcErrors.status(e));
        }
        Metadata headers = new Metadata();
        if (authorization != null) {
            headers.put(AUTHORIZATION, authorization);
        }
        headers.put(AuthenticationInterceptor.FORWARDED_FOR, address);
        GatewayCall call = new GatewayCall(route, sink);
        call.start(requests, headers);
        return call;
    }

    private static int httpStatus(Status status) {
        return status.isOk() ? 200 : ErrorKind.valueOf(status.getCode().name()).httpStatus();
    }

    private static Exchange refuse(Sink sink, Status status) {
        sink.answer(httpStatus(status), error(status), NO_ACTION);
        return new CompletedExchange();
    }

    /// Returns the parser's message, cut to a limit because it quotes the input.
    private static String reason(Exception e) {
        String text = String.valueOf(e.getMessage()).replaceFirst("^[\\w.]+Exception: ", "");
        return text.length() > REASON_CHARS_MAX ? text.substring(0, REASON_CHARS_MAX) + " ..." : text;
    }

    static List<byte[]> requests(JsonRoute route, String body) throws InvalidProtocolBufferException {
        if (body.isBlank()) {
            return List.of(new byte[0]);
        }

        List<JsonNode> objects = StrictJson.parse(body);
        List<byte[]> requests = new ArrayList<>();
        for (JsonNode json : objects) {
            DynamicMessage.Builder request = DynamicMessage.newBuilder(route.request());
            if (route.isStrict()) {
                KnownNames.check(route.request(), json);
            }
            JsonFormat.parser().ignoringUnknownFields().merge(JsonTrees.write(json), request);
            requests.add(request.build().toByteArray());
            if (route.method().getType().clientSendsOneMessage()) {
                if (route.isStrict() && objects.size() > 1) {
                    throw new InvalidJsonException("this call takes one object, not several");
                }
                return requests;
            }
        }
        return requests;
    }

    private static String error(Status status) {
        ObjectNode error = JsonTrees.object()
                .put("code", status.getCode().value())
                .put("message", String.valueOf(status.getDescription()));
        error.set("details", JsonTrees.array());
        return JsonTrees.write(error);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    private static final class CompletedExchange implements Exchange {
        @Override
        public void resume() {}

        @Override
        public void cancel() {}
    }

    private final class GatewayCall extends ClientCall.Listener<byte[]> implements Exchange {
        private final ClientMeter meter = UsageInterceptor.currentMeter();
        private final JsonRoute route;
        private final Sink sink;
        private final ClientCall<byte[], byte[]> call;
        private boolean hasResponse;

        /// Whether the next response was not requested because the sink is full.
        private boolean isPaused;

        GatewayCall(JsonRoute route, Sink sink) {
            this.route = route;
            this.sink = sink;
            this.call = channel.newCall(route.method(), CallOptions.DEFAULT);
        }

        void start(List<byte[]> requests, Metadata headers) {
            call.start(this, headers);
            call.request(1);
            requests.forEach(call::sendMessage);
            // A bidirectional stream of the native API ends when its requests end, so keep it open. An HTTP/1.1
            // client ends such a stream by closing its connection.
            if (!route.isStrict() || route.method().getType() != MethodType.BIDI_STREAMING) {
                call.halfClose();
            }
        }

        @Override
        public void onMessage(byte[] message) {
            // As in `resume`, the request runs the service, and so is made outside the lock.
            if (write(message)) {
                call.request(1);
            }
        }

        /// Writes a response to the sink, and returns whether to request the next one now.
        private synchronized boolean write(byte[] message) {
            hasResponse = true;
            if (!route.isStream()) {
                respond(message);
                // gRPC reports the end of the call only if more messages are requested.
                return true;
            }
            sink.line("{\"result\":" + json(message) + "}\n");
            isPaused = !sink.isReady();
            return !isPaused;
        }

        private void respond(byte[] message) {
            MemoryLease reservation = responses.open(meter.userName());
            try {
                reservation.reserve((long) MEMORY_FACTOR * message.length);
                String json = json(message);
                reservation.resize(json.length());
                sink.answer(200, json, reservation::close);
            } catch (MemoryBudget.Refused e) {
                reservation.close();
                Status status = GrpcErrors.status(RequestErrors.of(e.failure()));
                sink.answer(httpStatus(status), error(status), NO_ACTION);
            }
        }

        private String json(byte[] message) {
            try {
                return JsonFormat.printer()
                        .preservingProtoFieldNames()
                        .omittingInsignificantWhitespace()
                        .print(DynamicMessage.parseFrom(route.response(), message));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("a response of " + route.path() + " cannot be converted to JSON", e);
            }
        }

        @Override
        public synchronized void onClose(Status status, Metadata trailers) {
            if (!hasResponse) {
                if (status.isOk()) {
                    sink.answer(200, "", NO_ACTION);
                } else {
                    sink.answer(httpStatus(status), error(withLoginHint(status)), NO_ACTION);
                }
            } else if (route.isStream()) {
                if (!status.isOk()) {
                    sink.line("{\"error\":" + error(status) + "}\n");
                }
                sink.end();
            }
        }

        /// Appends instructions for logging in to an authentication error, if the route is strict
        /// ([JsonRoute#isStrict]). The message still begins with etcd's text, which clients look
        /// for.
        private Status withLoginHint(Status status) {
            String text = String.valueOf(status.getDescription());
            boolean needsLogin = text.equals(RequestErrors.USER_EMPTY) || text.equals(RequestErrors.INVALID_TOKEN);
            return route.isStrict() && needsLogin ? status.withDescription(text + LOGIN_HINT) : status;
        }

        @Override
        public void resume() {
            synchronized (this) {
                if (!isPaused) {
                    return;
                }
                isPaused = false;
            }
            // Call this outside the lock: it runs the service, which may hold a lock of its own while it sends.
            call.request(1);
        }

        @Override
        public void cancel() {
            call.cancel("the client of the gateway disconnected", null);
        }
    }
}
