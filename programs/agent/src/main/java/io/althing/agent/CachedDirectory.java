package io.althing.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import io.althing.protocol.consul.http.JsonFields;
import io.althing.protocol.consul.json.HealthText;
import io.althing.protocol.consul.json.NodeJson;
import io.althing.protocol.consul.json.ServiceJson;
import io.althing.protocol.dns.answer.DnsDirectory;
import io.althing.protocol.dns.answer.DnsResponder;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Provides the services and nodes for DNS answers from the cached responses of Consul's API.
final class CachedDirectory implements DnsDirectory {
    /// How long a lookup waits for a response that is not cached yet. It is shorter than the
    /// timeout of DNS resolvers.
    private static final Duration FIRST_RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    private static final String SERVICES = "/v1/catalog/services";
    private static final String HEALTH = "/v1/health/service/";

    /// The query strings with which HTTP clients commonly read the instances of a service. DNS
    /// needs only the healthy instances, so a cached response to any of them will do.
    private static final List<String> HTTP_PARAMETERS = List.of("", "?passing", "?passing=1", "?passing=true");

    private final QueryCache cache;
    private final String token;
    private final InetAddress server;
    private final String datacenter;

    /// @param server the IP address of this agent
    /// @param datacenter the data centre to query; empty for the members' own data centre
    CachedDirectory(QueryCache cache, String token, InetAddress server, String datacenter) {
        this.cache = cache;
        this.datacenter = datacenter;
        this.token = token;
        this.server = server;
    }

    /// Returns the cached JSON response for a path of the API.
    ///
    /// @throws IllegalStateException if there is no response; DNS then reports a server failure
    private JsonNode get(String path) {
        String uri = datacenter.isEmpty() ? path : path + "?dc=" + ApiQuery.encoded(datacenter);
        try {
            CachedResponse cached = cache.get(uri, token, 0, FIRST_RESPONSE_TIMEOUT);
            if (cached == null || cached.response().status() != 200) {
                throw new IllegalStateException("no response to " + uri);
            }
            return JsonDialect.LENIENT.parse(cached.response().text());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the agent is stopping", e);
        } catch (InvalidJsonException e) {
            throw new IllegalStateException("no JSON from " + uri, e);
        }
    }

    @Override
    public boolean isReadable() {
        return true;
    }

    /// Returns the directory of a data centre, or null if the name is unknown. The name is checked
    /// first, so that invented names cannot fill the cache.
    @Override
    public @Nullable DnsDirectory datacenter(String name) {
        for (JsonNode each : JsonTrees.asArray(get("/v1/catalog/datacenters"))) {
            if (JsonTrees.asText(each).equals(name)) {
                return new CachedDirectory(cache, token, server, name);
            }
        }
        return null;
    }

    @Override
    public List<ServiceInstance> instances(String service) {
        try {
            // Query only services that exist, because each query takes an entry in the cache.
            for (String name : JsonTrees.names(JsonTrees.asObject(get(SERVICES)))) {
                if (name.equalsIgnoreCase(service)) {
                    return instances(get(HEALTH + ApiQuery.encoded(name)));
                }
            }
        } catch (IllegalStateException e) {
            JsonNode known = readOverHttp(service);
            if (known == null) {
                throw e;
            }
            return instances(known);
        }
        JsonNode known = isCurrent(SERVICES) ? null : readOverHttp(service);
        return known == null ? List.of() : instances(known);
    }

    /// Executes a prepared query at a member. The result is never cached, because it can come from
    /// another data centre.
    @Override
    public @Nullable QueryResult query(String name) {
        if (!datacenter.isEmpty()) {
            return null;
        }
        try {
            ServerResponse response = cache.getUncached(
                    "/v1/query/" + ApiQuery.encoded(name) + "/execute", token, FIRST_RESPONSE_TIMEOUT);
            if (response.status() == 404 || response.status() == 403) {
                return null;
            }
            if (response.status() != 200) {
                throw new IllegalStateException("no result of the query " + name);
            }
            JsonFields result = JsonFields.of(JsonDialect.LENIENT.parse(response.text()), "");
            return new QueryResult(
                    result.list("Nodes").stream()
                            .map(entry -> instance(JsonFields.of(entry, "")))
                            .toList(),
                    result.text("Datacenter"),
                    required(result, "DNS").duration("TTL").toSeconds());
        } catch (IOException e) {
            throw new IllegalStateException("no member executes the query " + name, e);
        }
    }

    private static List<ServiceInstance> instances(JsonNode entries) {
        List<ServiceInstance> instances = new ArrayList<>();
        JsonTrees.asArray(entries).forEach(entry -> instances.add(instance(JsonFields.of(entry, ""))));
        return instances;
    }

    private @Nullable CachedResponse known(String uri) {
        try {
            return cache.known(uri, token);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the agent is stopping", e);
        }
    }

    private boolean isCurrent(String uri) {
        CachedResponse cached = known(uri);
        return cached != null && cached.ageMillis(System.currentTimeMillis()) == 0;
    }

    /// Returns the instances of a service from a response that was cached for an HTTP client. This
    /// is the fallback while no member responds. Returns null if there is no such response, or if
    /// this directory is for another data centre.
    private @Nullable JsonNode readOverHttp(String service) {
        if (!datacenter.isEmpty()) {
            return null;
        }
        for (String parameters : HTTP_PARAMETERS) {
            CachedResponse cached = known(HEALTH + ApiQuery.encoded(service) + parameters);
            if (cached != null && cached.response().status() == 200) {
                return JsonDialect.LENIENT.parse(cached.response().text());
            }
        }
        return null;
    }

    private static ServiceInstance instance(JsonFields entry) {
        JsonFields node = required(entry, "Node");
        Instance definition = ServiceJson.parse(required(entry, "Service"), node.text("Node"), "Service");
        Health health = entry.objects("Checks").stream()
                .map(check -> HealthText.parse(check.text("Status")))
                .max(Comparator.naturalOrder())
                .orElse(Health.PASSING);
        String host = definition.address().isEmpty() ? node.text("Address") : definition.address();
        return new ServiceInstance(definition, host, InstanceState.UP, health, 0, false);
    }

    private static JsonFields required(JsonFields fields, String name) {
        JsonFields object = fields.object(name);
        if (object == null) {
            throw new IllegalStateException("the response has no " + name);
        }
        return object;
    }

    private List<Node> nodes() {
        List<Node> nodes = new ArrayList<>();
        for (JsonNode each : JsonTrees.asArray(get("/v1/catalog/nodes"))) {
            nodes.add(NodeJson.parse(JsonFields.of(each, ""), "Meta"));
        }
        return nodes;
    }

    @Override
    public @Nullable Node node(String name) {
        return nodes().stream()
                .filter(node -> node.name().equalsIgnoreCase(name))
                .findFirst()
                .orElse(null);
    }

    @Override
    public List<String> nodesAt(InetAddress address) {
        return nodes().stream()
                .filter(node -> address.equals(DnsResponder.address(node.address())))
                .map(Node::name)
                .toList();
    }

    @Override
    public List<InetAddress> servers() {
        return List.of(server);
    }
}
