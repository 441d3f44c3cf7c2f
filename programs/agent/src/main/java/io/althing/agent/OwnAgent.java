package io.althing.agent;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonTrees;
import io.althing.gossip.message.Agent;
import io.althing.gossip.message.AgentStatus;
import io.althing.gossip.packet.PacketError;
import io.althing.platform.endpoint.HttpRouter;
import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.settings.ListenUrl;
import io.althing.protocol.consul.filter.Filter;
import io.althing.protocol.consul.metrics.ConsulMetrics;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Answers the HTTP requests that are about this agent itself or about its gossip peers, such as
/// `/v1/agent/self` and `/v1/agent/members`.
final class OwnAgent {
    /// The Consul version that the agent reports. The members implement the API of this version.
    private static final String API_VERSION = "1.22.0";

    private static final int ALIVE = 1;
    private static final int LEFT = 3;
    private static final int FAILED = 4;

    /// An HTTP route that the agent serves itself. The agent knows no users, so it lets a member
    /// check the permission for a route that is not public.
    private record Route(String method, String pattern, RouteAccess access, Function<ApiQuery, ServerResponse> handler)
            implements RoutePattern {
        Route(String method, String pattern, Function<ApiQuery, ServerResponse> handler) {
            this(method, pattern, RouteAccess.PUBLIC, handler);
        }
    }

    private final HttpRouter<Route> router = new HttpRouter<>(List.of(
            new Route("GET", "/v1/agent/members", this::members),
            new Route("GET", "/v1/agent/self", _ -> ServerResponse.json(JsonTrees.write(self()))),
            new Route("GET", "/metrics", _ -> ServerResponse.text(200, metrics())),
            new Route(RoutePattern.ANY_METHOD, "/v1/agent/host", OwnAgent::refuse),
            new Route("GET", "/v1/agent/metrics", this::consulMetrics),
            new Route("PUT", "/v1/agent/reload", RouteAccess.USER, _ -> reload()),
            new Route(
                    "PUT",
                    "/v1/agent/join/{}",
                    request -> join(URI.create(request.path()).getPath().substring("/v1/agent/join/".length())))));

    private final AgentOptions options;
    private final GossipLoop gossip;
    private final GossipSockets sockets;
    private final QueryCache cache;
    private final @Nullable ConfiguredServices configured;

    OwnAgent(
            AgentOptions options,
            GossipLoop gossip,
            GossipSockets sockets,
            QueryCache cache,
            @Nullable ConfiguredServices configured) {
        this.configured = configured;
        this.options = options;
        this.gossip = gossip;
        this.sockets = sockets;
        this.cache = cache;
    }

    boolean needsPermission(String method, ApiQuery request) {
        return router.find(method, request.path()) instanceof HttpRouter.Found<Route> found
                && found.route().access != RouteAccess.PUBLIC;
    }

    /// Returns the response to a request, or null if the request must be forwarded to a member.
    @Nullable
    ServerResponse respond(String method, ApiQuery request) {
        return router.find(method, request.path()) instanceof HttpRouter.Found<Route> found
                ? found.route().handler.apply(request)
                : null;
    }

    private ServerResponse members(ApiQuery request) {
        var members = JsonTrees.array();
        // As in Consul, only servers know the WAN members, so an agent returns an empty list.
        if (request.value("wan").isEmpty()) {
            gossip.agents().forEach(agent -> members.add(member(agent)));
        }
        return ServerResponse.json(
                JsonTrees.write(Filter.parse(request.value("filter")).apply(members)));
    }

    /// Rejects a request with status 501. Forwarding it would be wrong, because the member would
    /// describe its own machine.
    private static ServerResponse refuse(ApiQuery request) {
        return ServerResponse.text(501, "an agent does not serve " + request.path() + ": scrape /metrics on this port");
    }

    private ServerResponse reload() {
        return configured == null
                ? ServerResponse.text(501, "there is nothing to reload: start the agent with --config-dir")
                : configured.reload();
    }

    private ServerResponse consulMetrics(ApiQuery request) {
        var metrics = new ConsulMetrics(ListenUrl.localHostName());
        long alive = gossip.agents().stream()
                .filter(agent -> agent.status().isLive())
                .count();
        metrics.gauge("members.clients", "Agents that are alive.", alive, "datacenter", options.datacenter());
        metrics.gauge(
                "memberlist.health.score", "Greater than 0 if this machine seems to be slow.", gossip.localHealth());
        metrics.gauge("cache.entries_count", "Queries that are kept up to date.", cache.size());
        return request.value("format").equals("prometheus")
                ? ServerResponse.text(200, metrics.prometheus())
                : ServerResponse.json(JsonTrees.write(metrics.json()));
    }

    private ServerResponse join(String address) {
        try {
            sockets.join(address, gossip);
            return ServerResponse.text(200, "");
        } catch (IOException | IllegalArgumentException e) {
            return ServerResponse.text(
                    500,
                    "Failed to join " + address + ": " + e.getMessage()
                            + ". Name the host and the port of --gossip of an agent that runs");
        }
    }

    private String metrics() {
        var out = new PrometheusText();
        out.gauge("althing_agent_agents", "Known agents, this one included.");
        for (AgentStatus status : AgentStatus.values()) {
            long count = gossip.agents().stream()
                    .filter(agent -> agent.status() == status)
                    .count();
            out.sample(count, "state", lowerCase(status));
        }
        out.gauge("althing_agent_local_health", "0 if probes work; greater if this machine seems to be slow.")
                .sample(gossip.localHealth());
        out.counter("althing_agent_dropped_packets_total", "Gossip packets that were not accepted.");
        for (PacketError error : PacketError.values()) {
            out.sample(sockets.dropped(error), "reason", lowerCase(error));
        }
        out.gauge("althing_agent_cached_queries", "Queries that are kept up to date.")
                .sample(cache.size());
        out.gauge("althing_agent_config_problems", "Files and definitions in --config-dir that are not in force.")
                .sample(configured == null ? 0 : configured.problemCount());
        return out.toString();
    }

    private static String lowerCase(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private ObjectNode self() {
        var config = JsonTrees.object()
                .put("Datacenter", options.datacenter())
                .put("PrimaryDatacenter", options.datacenter())
                .put("NodeName", options.node())
                .put("NodeID", "")
                .put("Server", false)
                .put("Revision", "althing")
                .put("Version", API_VERSION);
        var self = JsonTrees.object();
        self.set("Config", config);
        var own = gossip.agents().get(options.node());
        if (own != null) {
            self.set("Member", member(own));
        }
        self.set("Meta", JsonTrees.object());
        self.putObject("Stats").putObject("consul").put("server", "false");
        return self;
    }

    private ObjectNode member(Agent agent) {
        URI address = URI.create("tcp://" + agent.address());
        var tags = JsonTrees.object()
                .put("role", "node")
                .put("build", API_VERSION + ":althing")
                .put("dc", options.datacenter());
        var member = JsonTrees.object()
                .put("Name", agent.name())
                .put("Addr", address.getHost())
                .put("Port", address.getPort());
        member.set("Tags", tags);
        member.put("Status", agent.status().isLive() ? ALIVE : agent.status() == AgentStatus.LEFT ? LEFT : FAILED);
        member.put("State", lowerCase(agent.status()));
        member.put("Incarnation", agent.incarnation());
        return member;
    }
}
