package io.althing.agent;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.gossip.message.Agent;
import io.althing.gossip.message.AgentStatus;
import io.althing.gossip.packet.PacketError;
import io.althing.platform.metrics.PrometheusText;
import io.althing.protocol.consul.filter.Filter;
import java.io.IOException;
import java.net.URI;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The requests that are about this agent and the others it gossips with.
final class OwnAgent {
    /// The version of Consul whose API members have.
    private static final String API_VERSION = "1.22.0";

    private static final int ALIVE = 1;
    private static final int LEFT = 3;
    private static final int FAILED = 4;

    private final AgentOptions options;
    private final GossipLoop gossip;
    private final GossipSockets sockets;
    private final QueryCache cache;

    OwnAgent(AgentOptions options, GossipLoop gossip, GossipSockets sockets, QueryCache cache) {
        this.options = options;
        this.gossip = gossip;
        this.sockets = sockets;
        this.cache = cache;
    }

    /// Returns null for a request that a member answers.
    @Nullable
    ServerResponse respond(String method, ApiQuery request) {
        String path = request.path();
        if (method.equals("GET") && path.equals("/v1/agent/members")) {
            var members = new JsonArray();
            gossip.agents().forEach(agent -> members.add(member(agent)));
            return ServerResponse.json(
                    Filter.parse(request.value("filter")).apply(members).toString());
        }
        if (method.equals("GET") && path.equals("/v1/agent/self")) {
            return ServerResponse.json(self().toString());
        }
        if (method.equals("GET") && path.equals("/metrics")) {
            return ServerResponse.text(200, metrics());
        }
        if (path.equals("/v1/agent/host") || path.equals("/v1/agent/metrics")) {
            // A member would describe its own machine.
            return ServerResponse.text(501, "an agent does not serve " + path + ": scrape /metrics on this port");
        }
        if (method.equals("PUT") && path.startsWith("/v1/agent/join/")) {
            return join(URI.create(path).getPath().substring("/v1/agent/join/".length()));
        }
        return null;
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
        return out.toString();
    }

    private static String lowerCase(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private JsonObject self() {
        var config = new JsonObject();
        config.addProperty("Datacenter", options.datacenter());
        config.addProperty("PrimaryDatacenter", options.datacenter());
        config.addProperty("NodeName", options.node());
        config.addProperty("NodeID", "");
        config.addProperty("Server", false);
        config.addProperty("Revision", "althing");
        config.addProperty("Version", API_VERSION);
        var self = new JsonObject();
        self.add("Config", config);
        var own = gossip.agents().get(options.node());
        if (own != null) {
            self.add("Member", member(own));
        }
        self.add("Meta", new JsonObject());
        return self;
    }

    private JsonObject member(Agent agent) {
        URI address = URI.create("tcp://" + agent.address());
        var tags = new JsonObject();
        tags.addProperty("role", "node");
        tags.addProperty("dc", options.datacenter());
        var member = new JsonObject();
        member.addProperty("Name", agent.name());
        member.addProperty("Addr", address.getHost());
        member.addProperty("Port", address.getPort());
        member.add("Tags", tags);
        member.addProperty(
                "Status", agent.status().isLive() ? ALIVE : agent.status() == AgentStatus.LEFT ? LEFT : FAILED);
        member.addProperty("State", lowerCase(agent.status()));
        member.addProperty("Incarnation", agent.incarnation());
        return member;
    }
}
