package io.althing.cli.migrate.services;

import static io.althing.cli.migrate.JsonServer.elements;
import static io.althing.cli.migrate.JsonServer.encoded;
import static io.althing.cli.migrate.JsonServer.field;
import static io.althing.cli.migrate.JsonServer.list;
import static io.althing.cli.migrate.JsonServer.number;
import static io.althing.cli.migrate.JsonServer.text;
import static io.althing.cli.migrate.JsonServer.texts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.api.v1.InstanceHealth;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.JsonServer.Reply;
import io.althing.cli.migrate.consul.ConsulSystem;
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.migrate.services.Registration.Description;
import io.althing.cli.migrate.services.Registration.Endpoint;
import io.althing.cli.migrate.services.Registration.Role;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The catalog of a running Consul.
///
/// Consul's servers let nothing in the catalog expire; only agents run timers. So the copies of the
/// cluster's instances are registered as services of one agent. Each copy has two TTL checks. The
/// first fails if the migration stops renewing it, and Consul later removes the copy. The second
/// shows the health of the original.
///
/// A blocking query for each service would need a connection for each service. Instead, each read
/// requests Consul's two indexes for all services and for all checks. By comparing them with the
/// last read, it decides which services it must read again.
final class ConsulRegistry implements BridgedRegistry {
    /// A changed address of a node changes neither index.
    private static final Duration REFRESH = Duration.ofSeconds(30);

    private static final String ALIVE = ":follower";
    private static final String HEALTH = ":health";
    private static final URI UNREACHABLE = URI.create("");

    private final JsonServer http;
    private final BridgeScope scope;

    /// The addresses of the agents, by the names of their nodes.
    private final Map<String, URI> agents = new ConcurrentHashMap<>();

    private List<Registration> known = List.of();
    private String node = "";
    private String servicesIndex = "";
    private String checksIndex = "";
    private long refreshedNanos;

    ConsulRegistry(JsonServer http, BridgeScope scope) {
        this.http = http;
        this.scope = scope;
    }

    private Reply get(String path) throws IOException {
        Reply reply = http.send(http.current(), "GET", "/v1/" + path, "").accepted();
        if (reply.headers().allValues("X-Consul-Results-Filtered-By-ACLs").contains("true")) {
            throw new JsonServer.Refused(
                    403, reply.request() + " hides results: give a management token in $ALTHING_FROM_PASSWORD");
        }
        return reply;
    }

    private Reply send(URI agent, String path, Map<String, ?> body) throws IOException {
        return http.send(agent, "PUT", "/v1/" + path, body.isEmpty() ? "" : JsonTrees.write(body));
    }

    private static String index(Reply reply) throws IOException {
        return reply.headers()
                .firstValue("X-Consul-Index")
                .orElseThrow(() -> new IOException(reply.request() + " does not respond as Consul does: check --from"));
    }

    private String nodeOf(URI agent) throws IOException {
        JsonNode config = field(http.send(agent, "GET", "/v1/agent/self", "").json(), "Config");
        if (text(config, "Revision").equals("althing")) {
            throw new IOException(agent + " belongs to Althing: give --from with agents of the old Consul");
        }
        agents.put(text(config, "NodeName"), agent);
        return text(config, "NodeName");
    }

    @Override
    public List<Registration> read(BiConsumer<String, String> omissions) throws IOException {
        try {
            known = http.withFailover(() -> readChanges(omissions));
            return known;
        } catch (IOException e) {
            node = "";
            throw e;
        }
    }

    private List<Registration> readChanges(BiConsumer<String, String> omissions) throws IOException {
        boolean isComplete = node.isEmpty() || Waits.hasPassed(REFRESH, refreshedNanos);
        if (isComplete) {
            agents.clear();
            node = nodeOf(http.current());
        }
        Reply services = get("catalog/services");
        Reply warnings = get("health/state/warning");
        Set<String> changed = new TreeSet<>();
        List<Registration> all = new ArrayList<>();
        if (isComplete || !index(services).equals(servicesIndex)) {
            refreshedNanos = isComplete ? System.nanoTime() : refreshedNanos;
            if (!(services.json() instanceof ObjectNode names)) {
                throw new IOException(services.request() + " does not list services: check --from");
            }
            JsonTrees.names(names).stream().filter(scope::includes).forEach(changed::add);
        } else {
            if (!index(warnings).equals(checksIndex)) {
                changed.addAll(servicesNearFailures(warnings));
            }
            known.stream()
                    .filter(each -> !changed.contains(each.endpoint().service()))
                    .forEach(all::add);
        }
        all.addAll(BridgeScope.readAll(changed, service -> instances(service, omissions)));
        BridgeScope.requireFew(all.size());
        servicesIndex = index(services);
        checksIndex = index(warnings);
        return all;
    }

    /// Returns the services whose health may have changed: those with an instance that was not
    /// passing, or whose node has a check that is not passing now.
    private List<String> servicesNearFailures(Reply warnings) throws IOException {
        Set<String> nodes = new HashSet<>();
        for (Reply checks : List.of(warnings, get("health/state/critical"))) {
            list(checks.json(), "checks").forEach(check -> nodes.add(text(check, "Node")));
        }
        return known.stream()
                .filter(each ->
                        each.description().health() != InstanceHealth.PASSING || nodes.contains(each.location()))
                .map(each -> each.endpoint().service())
                .toList();
    }

    private List<Registration> instances(String service, BiConsumer<String, String> omissions) throws IOException {
        // Consul registers such a service, but cannot list it. That must not stop all other services.
        if (!ConsulSystem.hasUrl(service)) {
            omissions.accept(ConsulServices.NO_URL, service);
            return List.of();
        }
        List<Registration> found = new ArrayList<>();
        for (JsonNode entry : list(get("health/service/" + encoded(service)).json(), "instances")) {
            // Consul also returns the instances of services whose names differ only in case.
            if (text(field(entry, "Service"), "Service").equals(service)) {
                instance(service, entry, omissions).ifPresent(found::add);
            }
        }
        return found;
    }

    private Optional<Registration> instance(String name, JsonNode entry, BiConsumer<String, String> omissions) {
        JsonNode service = field(entry, "Service");
        String on = text(field(entry, "Node"), "Node");
        String host = text(text(service, "Address").isEmpty() ? field(entry, "Node") : service, "Address");
        var endpoint = new Endpoint(name, host, number(service, "Port", 0), "");
        Map<String, String> metadata = texts(field(service, "Meta"));
        String mark = metadata.get(BridgeScope.MARK);
        if (!text(service, "Kind").isEmpty()) {
            omissions.accept(ConsulServices.MESH, endpoint.toString());
            return Optional.empty();
        }
        if (mark != null && !mark.equals(scope.mark())) {
            omissions.accept(BridgeScope.OTHER_COPIES, endpoint.toString());
            return Optional.empty();
        }
        List<JsonNode> checks = elements(field(entry, "Checks"));
        var description = new Description(
                elements(field(service, "Tags")).stream().map(JsonTrees::asText).toList(),
                ConsulServices.metadata(metadata, endpoint, omissions),
                Math.max(1, number(field(service, "Weights"), "Passing", 1)),
                number(field(service, "Weights"), "Warning", 1),
                health(checks),
                true);
        String id = text(service, "ID");
        if (mark != null) {
            boolean isKept = on.equals(node)
                    && checks.stream().anyMatch(check -> text(check, "Notes").equals(expiryNote()));
            return Optional.of(new Registration(endpoint, description, isKept ? Role.COPY : Role.STALE_COPY, id, on));
        }
        boolean isInMaintenance =
                checks.stream().anyMatch(check -> text(check, "CheckID").matches("(?s)_(node|service)_maintenance.*"));
        return Optional.of(new Registration(
                endpoint,
                description,
                ConsulServices.role(description.health(), isInMaintenance),
                scope.copyId(id, on + "\n" + name),
                on));
    }

    private static InstanceHealth health(List<JsonNode> checks) {
        InstanceHealth worst = InstanceHealth.PASSING;
        for (JsonNode check : checks) {
            if (text(check, "Status").equals("warning")) {
                worst = InstanceHealth.WARNING;
            } else if (!text(check, "Status").equals("passing")) {
                return InstanceHealth.CRITICAL;
            }
        }
        return worst;
    }

    /// Consul does not return the TTL of a check, so the notes of the check show it.
    private String expiryNote() {
        return "Fails " + scope.keep().toSeconds()
                + " s after `althing ctl migrate follow` has last seen the original.";
    }

    @Override
    public void put(Registration original, @Nullable Registration copy) throws IOException {
        Description description = original.description();
        String id = original.copyId();
        String status = description.health().name().toLowerCase(Locale.ROOT);
        Map<String, String> metadata = new TreeMap<>(description.metadata());
        metadata.put(BridgeScope.MARK, scope.mark());
        var alive = Map.ofEntries(
                Map.entry("CheckID", id + ALIVE),
                Map.entry("Name", "The follower of the migration runs"),
                Map.entry("Notes", expiryNote()),
                Map.entry("Status", "passing"),
                Map.entry("TTL", scope.keep().toSeconds() + "s"),
                Map.entry("DeregisterCriticalServiceAfter", "1m"));
        var health = Map.of("CheckID", id + HEALTH, "Name", "Health in Althing", "Status", status, "TTL", "87600h");
        Map<String, Object> service = Map.of(
                "ID", id,
                "Name", original.endpoint().service(),
                "Address", original.endpoint().host(),
                "Port", original.endpoint().port(),
                "Tags", description.tags(),
                "Meta", metadata,
                "Weights", Map.of("Passing", (int) description.weight(), "Warning", description.warningWeight()),
                "Checks", List.of(alive, health));
        URI agent = http.current();
        send(agent, "agent/service/register", service).accepted();
        // The checks of a service that the agent already has keep their status.
        send(agent, "agent/check/update/" + encoded(id + HEALTH), Map.of("Status", status))
                .accepted();
        send(agent, "agent/check/pass/" + encoded(id + ALIVE), Map.of()).accepted();
    }

    @Override
    public boolean renew(Registration copy) throws IOException {
        String path = "agent/check/pass/" + encoded(copy.copyId() + ALIVE);
        return send(http.current(), path, Map.of()).status() == 200;
    }

    @Override
    public void remove(Registration copy) throws IOException {
        // An agent that runs would register the copy again if it were removed only from the catalog.
        if (!agents.containsKey(copy.location())) {
            findAgent(copy.location());
        }
        URI agent = agents.get(copy.location());
        if (agent != null && !agent.equals(UNREACHABLE)) {
            try {
                send(agent, "agent/service/deregister/" + encoded(copy.copyId()), Map.of());
            } catch (IOException _) {
                agents.put(copy.location(), UNREACHABLE);
            }
        }
        send(http.current(), "catalog/deregister", Map.of("Node", copy.location(), "ServiceID", copy.copyId()))
                .accepted();
    }

    /// Looks for the agent of another node that has copies, such as the agent before a failover.
    private synchronized void findAgent(String wanted) {
        for (URI address : http.addresses()) {
            try {
                if (!agents.containsKey(wanted)) {
                    nodeOf(address);
                }
            } catch (IOException _) {
                // If the agent returns with its copies, they expire there.
            }
        }
        agents.putIfAbsent(wanted, UNREACHABLE);
    }

    @Override
    public void close() {
        http.close();
    }
}
