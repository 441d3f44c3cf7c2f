package io.althing.agent;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.althing.feature.registry.service.healthcheck.probe.CheckRunner;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.ParameterRules;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Consul's API for applications on this machine. Reads of the catalog and of health come from the
/// cache, everything else from a member. Each request has a thread of its own, which may block.
final class AgentHttpApi implements HttpHandler {
    private static final int BODY_BYTES_MAX = 2 << 20;
    private static final Duration FIRST = Duration.ofSeconds(10);

    /// Longer than blocking queries of other calls can take.
    private static final Duration FORWARDED = Duration.ofMinutes(11);

    private final Servers servers;
    private final QueryCache cache;
    private final OwnAgent ownAgent;
    private final ScriptCommands scripts;
    private final String node;

    AgentHttpApi(Servers servers, QueryCache cache, OwnAgent ownAgent, ScriptCommands scripts, String node) {
        this.servers = servers;
        this.cache = cache;
        this.ownAgent = ownAgent;
        this.scripts = scripts;
        this.node = node;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
            ServerResponse response;
            if (body.length > BODY_BYTES_MAX) {
                response = ServerResponse.text(413, "Request body too large, max size: " + BODY_BYTES_MAX + " bytes");
            } else {
                try {
                    response = respond(exchange, body);
                } catch (IOException e) {
                    response = ServerResponse.text(500, "No member of the cluster responds: " + e);
                } catch (ApiException e) {
                    response = ServerResponse.text(e.status(), e.text());
                } catch (IllegalArgumentException e) {
                    response = ServerResponse.text(400, "Bad request: " + e.getMessage());
                }
            }
            response.headers().forEach(exchange.getResponseHeaders()::set);
            byte[] content = response.body();
            exchange.sendResponseHeaders(response.status(), content.length == 0 ? -1 : content.length);
            exchange.getResponseBody().write(content);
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
        // Headers are not passed on.
        for (var parameter : ParameterRules.ofHeaders(query.path(), exchange.getRequestHeaders()::getFirst)
                .entrySet()) {
            request = request.with(parameter.getKey(), parameter.getValue());
        }
        ParameterRules.check(request.path(), request::values);
        String method = exchange.getRequestMethod();
        boolean isRead = method.equals("GET");
        ServerResponse own = ownAgent.respond(method, request);
        if (own != null) {
            return own;
        }
        Map<String, List<String>> commands = method.equals("PUT") ? scripts.commandsIn(request.path(), body) : Map.of();
        if (!commands.isEmpty()) {
            return isFromLocalProgram(exchange)
                    ? scripts.register(commands, ofThisNode(request).uri(), token, body)
                    : ServerResponse.text(
                            403, "Permission denied: only local programs register scripts, over loopback");
        }
        boolean isCached = isRead
                && (request.path().startsWith("/v1/catalog/") || request.path().startsWith("/v1/health/"))
                && !request.has("consistent")
                && !request.has("max_stale");
        ApiQuery nearest = request.value("near").equals("_agent") ? ofThisNode(request) : request;
        ServerResponse cached = isCached ? cached(nearest, token) : null;
        return cached != null
                ? cached
                : servers.send(method, ofThisNode(request).uri(), token, body, FORWARDED);
    }

    /// A health check is not one: any client that may write to the registry chooses its request.
    private static boolean isFromLocalProgram(HttpExchange exchange) {
        return exchange.getRemoteAddress().getAddress().isLoopbackAddress()
                && !exchange.getRequestHeaders().containsKey(CheckRunner.HEADER);
    }

    /// Members answer such a request as if they were the agent of this node. Cached ones are not
    /// changed without need: members answer equal queries of many agents together.
    private ApiQuery ofThisNode(ApiQuery request) {
        return request.without("agent-node").with("agent-node", node);
    }

    private @Nullable ServerResponse cached(ApiQuery request, String token) throws IOException {
        String uri = request.without("index", "wait", "stale", "cached").uri();
        try {
            Duration time = request.index() == 0 ? FIRST : request.waitTime();
            CachedResponse cached = cache.get(uri, token, request.index(), time);
            return cached == null ? null : withAge(cached);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the agent stops", e);
        }
    }

    private static ServerResponse withAge(CachedResponse cached) {
        long ageMillis = cached.ageMillis(System.currentTimeMillis());
        Map<String, String> headers = new TreeMap<>(cached.response().headers());
        headers.put("X-Cache", "HIT");
        headers.put("Age", Long.toString(ageMillis / 1_000));
        // Services of another data centre were old already when the member sent them.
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
