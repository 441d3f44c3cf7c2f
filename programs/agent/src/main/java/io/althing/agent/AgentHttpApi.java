package io.althing.agent;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.althing.feature.registry.service.healthcheck.probe.CheckRunner;
import io.althing.platform.endpoint.BrowserRules;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.ParameterRules;
import io.althing.store.data.Limit;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Serves Consul's HTTP API to the applications on this machine. Reads of the catalog and of health
/// are answered from the cache, requests about the agent itself by [OwnAgent], and all other
/// requests by a member. Each request runs on its own thread, which may block.
final class AgentHttpApi implements HttpHandler {
    @Limit(
            of = "body of a request to an agent",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "status 413")
    private static final int BODY_BYTES_MAX = 2 << 20;

    /// Request and response bodies above this size count against [#HELD_BYTES_MAX].
    private static final int SMALL_BYTES_MAX = 16 << 10;

    @Limit(
            of = "bodies that an agent is receiving or sending",
            per = Limit.Per.CLUSTER,
            unit = Limit.Unit.BYTES,
            beyond = "status 429",
            unshared = "teams share the machines of nodes and agents")
    private static final int HELD_BYTES_MAX = 64 << 20;

    private static final Duration FIRST_RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    /// The timeout of a request that is forwarded to a member. It is longer than the longest wait
    /// of a blocking query.
    private static final Duration FORWARD_TIMEOUT = Duration.ofMinutes(11);

    private final Servers servers;
    private final QueryCache cache;
    private final OwnAgent ownAgent;
    private final ScriptCommands scripts;
    private final String node;
    private final BrowserRules browserRules;
    private final InetSocketAddress address;
    private final Semaphore memory = new Semaphore(HELD_BYTES_MAX);

    AgentHttpApi(
            Servers servers,
            QueryCache cache,
            OwnAgent ownAgent,
            ScriptCommands scripts,
            String node,
            BrowserRules browserRules,
            InetSocketAddress address) {
        this.browserRules = browserRules;
        this.address = address;
        this.servers = servers;
        this.cache = cache;
        this.ownAgent = ownAgent;
        this.scripts = scripts;
        this.node = node;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            var denial = browserRules.check(
                    exchange.getRequestMethod(), exchange.getRequestHeaders()::getFirst, address, false);
            ServerResponse response =
                    denial == null ? receive(exchange) : ServerResponse.text(denial.status(), denial.text());
            int bytes =
                    response.body().length <= SMALL_BYTES_MAX ? 0 : Math.min(response.body().length, HELD_BYTES_MAX);
            boolean fits = memory.tryAcquire(bytes);
            try {
                send(exchange, fits ? response : overloaded());
            } finally {
                memory.release(fits ? bytes : 0);
            }
        }
    }

    private static ServerResponse overloaded() {
        return ServerResponse.text(429, "The agent transfers too many large bodies: try again later");
    }

    private static void send(HttpExchange exchange, ServerResponse response) throws IOException {
        response.headers().forEach(exchange.getResponseHeaders()::set);
        byte[] content = response.body();
        TransferDeadline.within(TransferDeadline.TIME_MAX, () -> {
            exchange.sendResponseHeaders(response.status(), content.length == 0 ? -1 : content.length);
            exchange.getResponseBody().write(content);
            exchange.getResponseBody().close();
            return content;
        });
    }

    private ServerResponse receive(HttpExchange exchange) throws IOException {
        byte[] start = exchange.getRequestBody().readNBytes(SMALL_BYTES_MAX + 1);
        if (start.length <= SMALL_BYTES_MAX) {
            return responseOrError(exchange, start);
        }
        // The HTTP server has already rejected a Content-Length that is not a number, or that comes with chunked
        // encoding.
        String length = exchange.getRequestHeaders().getFirst("Content-Length");
        int reserved = length == null ? BODY_BYTES_MAX : Math.clamp(Long.parseLong(length), 0, BODY_BYTES_MAX);
        if (!memory.tryAcquire(reserved)) {
            return overloaded();
        }
        try {
            byte[] body = new SequenceInputStream(new ByteArrayInputStream(start), exchange.getRequestBody())
                    .readNBytes(BODY_BYTES_MAX + 1);
            return body.length > BODY_BYTES_MAX
                    ? ServerResponse.text(413, "Request body too large, max size: " + BODY_BYTES_MAX + " bytes")
                    : responseOrError(exchange, body);
        } finally {
            memory.release(reserved);
        }
    }

    private ServerResponse responseOrError(HttpExchange exchange, byte[] body) {
        try {
            return respond(exchange, body);
        } catch (IOException e) {
            return ServerResponse.text(
                    500,
                    "No member of the cluster responds: " + e + ". Check that the members in --server are running");
        } catch (ApiException e) {
            return ServerResponse.text(e.status(), e.text());
        } catch (IllegalArgumentException e) {
            return ServerResponse.text(400, "Bad request: " + e.getMessage());
        }
    }

    private static String token(HttpExchange exchange, ApiQuery query) {
        String token = query.value("token");
        if (token.isEmpty()) {
            String header = exchange.getRequestHeaders().getFirst("X-Consul-Token");
            token = header == null ? "" : header;
        }
        String authorization = exchange.getRequestHeaders().getFirst("Authorization");
        return token.isEmpty() && authorization != null && authorization.startsWith("Bearer ")
                ? authorization.substring("Bearer ".length()).strip()
                : token;
    }

    private ServerResponse respond(HttpExchange exchange, byte[] body) throws IOException {
        ApiQuery query = ApiQuery.of(exchange.getRequestURI());
        String token = token(exchange, query);
        ApiQuery request = query.without("token");
        // Headers are not forwarded to the member, so convert the relevant ones to query parameters.
        for (var parameter : ParameterRules.ofHeaders(query.path(), exchange.getRequestHeaders()::getFirst)
                .entrySet()) {
            request = request.with(parameter.getKey(), parameter.getValue());
        }
        ParameterRules.check(request.path(), request::values);
        String method = exchange.getRequestMethod();
        boolean isRead = method.equals("GET");
        if (!isRead && exchange.getRequestHeaders().containsKey(CheckRunner.HEADER)) {
            // Let requests that come from a health check only read. Any client that may write to the registry can
            // choose the request that a check sends.
            return ServerResponse.text(403, "Permission denied: a health check may send only GET requests to an agent");
        }
        if (ownAgent.needsPermission(method, request)) {
            // Let a member check the permission. If it is granted, the member answers 501, because only the agent
            // can execute this request.
            ServerResponse checked = servers.send(method, withAgentNode(request).uri(), token, body, Servers.SHORT);
            if (checked.status() != 501) {
                return checked;
            }
        }
        ServerResponse own = ownAgent.respond(method, request);
        if (own != null) {
            return own;
        }
        Map<String, List<String>> commands = method.equals("PUT") ? scripts.commandsIn(request.path(), body) : Map.of();
        if (!commands.isEmpty()) {
            return isFromLocalProgram(exchange)
                    ? scripts.register(commands, withAgentNode(request).uri(), token, body)
                    : ServerResponse.text(
                            403, "Permission denied: only local programs register scripts, over loopback");
        }
        boolean isCached = isRead
                && (request.path().startsWith("/v1/catalog/") || request.path().startsWith("/v1/health/"))
                && !request.has("consistent")
                && !request.has("max_stale");
        ApiQuery nearest = request.value("near").equals("_agent") ? withAgentNode(request) : request;
        ServerResponse cached = isCached ? cached(nearest, token) : null;
        return cached != null
                ? cached
                : servers.send(method, withAgentNode(request).uri(), token, body, FORWARD_TIMEOUT);
    }

    private static boolean isFromLocalProgram(HttpExchange exchange) {
        return exchange.getRemoteAddress().getAddress().isLoopbackAddress();
    }

    /// Adds the parameter that makes a member answer as if it were the agent of this node. Cached
    /// queries get it only when they need it, because members share the work for identical queries
    /// from many agents.
    private ApiQuery withAgentNode(ApiQuery request) {
        return request.without("agent-node").with("agent-node", node);
    }

    private @Nullable ServerResponse cached(ApiQuery request, String token) throws IOException {
        String uri = request.without("index", "wait", "stale", "cached").uri();
        try {
            Duration time = request.index() == 0 ? FIRST_RESPONSE_TIMEOUT : request.waitTime();
            CachedResponse cached = cache.get(uri, token, request.index(), time);
            return cached == null ? null : withAge(cached);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the agent is stopping", e);
        }
    }

    private static ServerResponse withAge(CachedResponse cached) {
        long ageMillis = cached.ageMillis(System.currentTimeMillis());
        Map<String, String> headers = new TreeMap<>(cached.response().headers());
        headers.put("X-Cache", "HIT");
        headers.put("Age", Long.toString(ageMillis / 1_000));
        // A response from another data centre can already be stale when the member sends it, so add our age to the
        // member's.
        String contact = headers.getOrDefault("X-Consul-LastContact", "0");
        long before = contact.matches("\\d{1,18}") ? Long.parseLong(contact) : 0;
        headers.put("X-Consul-LastContact", Long.toString(before + ageMillis));
        if (ageMillis > 0) {
            headers.put("X-Consul-KnownLeader", "false");
        }
        return new ServerResponse(
                cached.response().status(), headers, cached.response().body());
    }
}
