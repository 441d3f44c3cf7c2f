package io.althing.protocol.apollo.http;

import io.althing.api.mapping.StageFailures;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpRouter;
import io.althing.platform.endpoint.ResponseBodies;
import io.althing.platform.endpoint.UrlEncoding;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import io.althing.store.memory.MemoryPool;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// Dispatches each HTTP request to its route, and converts the result or the error into an HTTP
/// response.
public final class ApolloApi {
    private static final System.Logger LOG = System.getLogger(ApolloApi.class.getName());

    /// The JSON body of an error response.
    private record ErrorBody(int status, String message) {}

    private final ResponseBodies bodies;
    private final ApolloMetrics metrics;
    private final HttpRouter<ApolloRoute> router;

    /// The first path segments of all routes, such as `configs`. Any other first segment names an
    /// environment.
    private final Set<String> apis;

    public ApolloApi(MemoryPool memory, ApolloMetrics metrics, List<ApolloRoute> routes) {
        this.bodies = new ResponseBodies(memory);
        this.metrics = metrics;
        this.router = new HttpRouter<>(routes);
        this.apis = routes.stream().map(ApolloApi::api).collect(Collectors.toUnmodifiableSet());
    }

    private static String api(ApolloRoute route) {
        return route.pattern().split("/", 3)[1];
    }

    public List<ApolloRoute> routes() {
        return router.routes();
    }

    public void accept(HttpExchange exchange) {
        String api = "unknown";
        CompletableFuture<ApolloResponse> result;
        try {
            FullHttpRequest http = exchange.request();
            var uri = new QueryStringDecoder(http.uri());
            String[] path = uri.rawPath().split("/", 3);
            boolean isPlain = path.length < 3 || apis.contains(path[1]);
            var found = router.find(http.method().name(), isPlain ? uri.rawPath() : "/" + path[2]);
            if (!(found instanceof HttpRouter.Found<ApolloRoute> match)) {
                throw ErrorKind.NOT_FOUND.because("there is no call " + http.method() + " " + uri.path());
            }
            var request = new ApolloRequest(
                    http.uri(),
                    isPlain ? "" : UrlEncoding.path(path[1]),
                    match.parts(),
                    UrlEncoding.parameters(uri.rawQuery()),
                    http.headers(),
                    Bytes.wrap(ByteBufUtil.getBytes(http.content())),
                    exchange.client(),
                    exchange.route(),
                    exchange.activity());
            exchange.activity()
                    .operation(match.route().method() + " " + match.route().pattern());
            api = api(match.route());
            result = match.route().handler().apply(request);
        } catch (RuntimeException e) {
            result = CompletableFuture.failedFuture(e);
        }
        var response = result;
        String counted = api;
        exchange.onDisconnect(() -> response.cancel(false));
        Background.logFailure(response.whenComplete(
                (value, error) -> respond(exchange, counted, error == null ? value : errorOf(exchange, error))));
    }

    private void respond(HttpExchange exchange, String api, ApolloResponse response) {
        ApolloResponse sent = response;
        FullHttpResponse http;
        try {
            http = http(exchange, response);
        } catch (MemoryBudget.Refused e) {
            sent = errorOf(exchange, RequestErrors.of(e.failure()));
            http = http(exchange, sent);
        }
        metrics.count(api, sent.status());
        exchange.respond(http);
    }

    private FullHttpResponse http(HttpExchange exchange, ApolloResponse response) {
        String user = exchange.client().meter().userName();
        return HttpExchange.response(response.status(), response.contentType(), bodies.of(response.body(), user));
    }

    private static ApolloResponse errorOf(HttpExchange exchange, Throwable error) {
        Throwable cause = StageFailures.cause(error);
        return switch (cause) {
            case RequestException e
            when e.kind() != ErrorKind.INTERNAL -> error(e.kind().httpStatus(), RequestErrors.plainText(e));
            case IllegalArgumentException e -> error(400, String.valueOf(e.getMessage()));
            case CancellationException _ -> error(499, "the client has disconnected");
            default -> {
                LOG.log(
                        System.Logger.Level.ERROR,
                        "event=apollo_request_failed client="
                                + exchange.client().address(),
                        cause);
                yield error(500, "internal error; the log of the member has the reason");
            }
        };
    }

    private static ApolloResponse error(int status, String text) {
        return ApolloResponse.json(status, new ErrorBody(status, text));
    }
}
