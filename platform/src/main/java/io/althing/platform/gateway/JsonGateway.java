package io.althing.platform.gateway;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonStreamParser;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.expansion.CountedRequests;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.JsonRoute;
import io.althing.platform.grpc.ResponseBudget;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.store.command.MemoryBudget;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Converts JSON requests to gRPC calls, and their responses to JSON. The format is protobuf's JSON
/// mapping: field names as in the .proto files, 64-bit numbers and base64 bytes as strings, zero
/// values omitted.
///
/// Calls use the same services as those of gRPC clients, with the same checks.
public final class JsonGateway implements AutoCloseable {
    /// The one path among those of the native routes that is no call: it has their description.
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

    /// Receives the response. Used by one thread at a time.
    public interface Sink {
        /// Sends a complete response.
        ///
        /// @param sent run once the response was sent, or cannot be sent any more
        void answer(int httpStatus, String json, Runnable sent);

        /// Sends the next line of a streamed response.
        void line(String json);

        /// Ends a streamed response.
        void end();

        /// Whether it can take more lines now. When it can again, call [Exchange#resume].
        boolean isReady();
    }

    /// A request in progress.
    public interface Exchange {
        /// Continues, because the sink can take more lines.
        void resume();

        /// Cancels the call, because the client is gone.
        void cancel();
    }

    private final Map<String, JsonRoute> routes = new TreeMap<>();
    private final Set<String> roots;
    private final ResponseBudget budget;
    private final Server server;
    private final ManagedChannel channel;
    private final WebGateway webGateway;

    /// @param routes paths of methods of these services
    /// @param budget memory for the responses of the services and their JSON
    public JsonGateway(List<ServerServiceDefinition> services, List<JsonRoute> routes, ResponseBudget budget) {
        routes.forEach(route -> this.routes.put(route.path(), route));
        this.roots = routes.stream().map(route -> root(route.path())).collect(Collectors.toUnmodifiableSet());
        this.budget = budget;
        String name = InProcessServerBuilder.generateName();
        InProcessServerBuilder builder = InProcessServerBuilder.forName(name).directExecutor();
        var freeBytes = new AtomicLong(Runtime.getRuntime().maxMemory() / 8);
        services.forEach(service -> builder.addService(CountedRequests.of(service, freeBytes)));
        try {
            server = builder.build().start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start the in-process gRPC server of the JSON gateway", e);
        }
        channel = InProcessChannelBuilder.forName(name)
                .directExecutor()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .intercept(UsageInterceptor.forwarding())
                .build();
        webGateway = new WebGateway(services, channel, budget);
    }

    /// Returns the same services in the format of gRPC-Web.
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

    /// Whether a path begins like one of the routes, such as with `/v3`, though it may not be served.
    public boolean isResponsibleFor(String path) {
        return roots.contains(root(path)) && !path.equals(OPENAPI_PATH);
    }

    /// Returns the JSON of the error for a path that is not served, with the nearest one that is;
    /// empty unless the path begins like those of strict routes.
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

    /// Starts the call of a path.
    ///
    /// @param authorization value of the header `authorization`, which is a token; null without it
    /// @param body a request in JSON; streams take several, one after the other; blank stands for
    ///     an empty request
    /// @throws IllegalArgumentException if the path is not served
    public Exchange open(String path, @Nullable String authorization, String body, Sink sink) {
        return open(path, "", authorization, "", body, sink);
    }

    /// @param parameter name of the first query parameter; empty if there is none
    /// @param address IP address of the client; empty if it is unknown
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
        } catch (JsonParseException | InvalidProtocolBufferException e) {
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

        StrictJson.check(body);
        List<byte[]> requests = new ArrayList<>();
        JsonStreamParser parser = new JsonStreamParser(body);
        while (parser.hasNext()) {
            DynamicMessage.Builder request = DynamicMessage.newBuilder(route.request());
            JsonElement json = parser.next();
            if (route.isStrict()) {
                KnownNames.check(route.request(), json);
            }
            JsonFormat.parser().ignoringUnknownFields().merge(json.toString(), request);
            requests.add(request.build().toByteArray());
            if (route.method().getType().clientSendsOneMessage()) {
                if (route.isStrict() && parser.hasNext()) {
                    throw new JsonParseException("this call takes one object, not several");
                }
                return requests;
            }
        }
        return requests;
    }

    private static String error(Status status) {
        JsonObject error = new JsonObject();
        error.addProperty("code", status.getCode().value());
        error.addProperty("message", String.valueOf(status.getDescription()));
        error.add("details", new JsonArray());
        return error.toString();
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
            // To a native stream in both directions, the end of the requests means that the client wants
            // no more responses. A client of HTTP/1.1 says so by closing its connection.
            if (!route.isStrict() || route.method().getType() != MethodType.BIDI_STREAMING) {
                call.halfClose();
            }
        }

        @Override
        public synchronized void onMessage(byte[] message) {
            hasResponse = true;
            if (!route.isStream()) {
                respond(message);
                // Without this request, gRPC does not report the end of the call.
                call.request(1);
                return;
            }
            sink.line("{\"result\":" + json(message) + "}\n");
            isPaused = !sink.isReady();
            if (!isPaused) {
                call.request(1);
            }
        }

        private void respond(byte[] message) {
            ResponseBudget.Reservation reservation = budget.open();
            try {
                reservation.reserve((long) MEMORY_FACTOR * message.length);
                String json = json(message);
                reservation.resize(json.length());
                sink.answer(200, json, reservation::close);
            } catch (MemoryBudget.Refused e) {
                reservation.close();
                Status status = GrpcErrors.status(ResponseBudget.error(e));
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

        /// The text still begins with etcd's, which clients look for.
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
            // Without the lock: this runs the service, which may hold a lock of its own while it sends.
            call.request(1);
        }

        @Override
        public void cancel() {
            call.cancel("the client of the gateway disconnected", null);
        }
    }
}
