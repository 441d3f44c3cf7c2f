package io.althing.protocol.consul.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.format.json.JsonTrees;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.BlockingQuery;
import io.althing.protocol.consul.http.ReadPermissions;
import io.althing.protocol.consul.json.CheckJson;
import io.althing.protocol.consul.json.HealthText;
import io.althing.protocol.consul.json.NodeJson;
import io.althing.protocol.consul.json.ServiceJson;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the registry for one request, and leaves out what its caller may not see. Not thread-safe.
public final class RegistryReader {
    private final ApiCall call;
    private final RegistryView view;
    private final String datacenter;
    private final ReadPermissions permissions;

    /// Caches the JSON of each node, which all instances on that node share.
    private final Map<String, ObjectNode> nodes = new TreeMap<>();

    private final Map<String, List<Registered<Check>>> nodeChecks = new TreeMap<>();

    public RegistryReader(ApiCall call, RegistryView view) {
        this(call, view, call.datacenter());
    }

    /// @param datacenter the name of the data centre to which the registry belongs
    public RegistryReader(ApiCall call, RegistryView view, String datacenter) {
        this.call = call;
        this.datacenter = datacenter;
        this.view = view;
        this.permissions = call.permissions();
    }

    /// Responds with a result that is computed from one part of the registry. If the client asked
    /// for a blocking query, this first waits until that part changes.
    public static void answer(ApiCall call, Scope scope, Function<RegistryReader, JsonNode> read) {
        var registry = call.registry();
        call.answer(new BlockingQuery(
                registry.stateMachine(),
                keys -> registry.range(scope.range().apply(registry.view(keys))),
                keys -> scope.revision().applyAsLong(registry.view(keys)),
                keys -> {
                    var reader = new RegistryReader(call, registry.view(keys));
                    return reader.permissions.mark(call.json(read.apply(reader)));
                },
                scope.showsRevision()));
    }

    public RegistryView view() {
        return view;
    }

    public boolean maySeeNode(String node) {
        return permissions.allows(RegistryView.nodeName(node));
    }

    public boolean maySeeService(String service) {
        return permissions.allows(RegistryView.serviceName(service));
    }

    /// Returns the nodes that the caller may see and that have the labels of the parameter
    /// `node-meta`.
    public List<ObjectNode> nodes() {
        var found = new ArrayList<ObjectNode>();
        for (var node : view.nodes(this::maySeeNode)) {
            if (hasLabels(node.value().labels())) {
                found.add(new NodeJson(datacenter).of(node));
            }
        }
        return found;
    }

    /// Returns the JSON of a node, or null if the node does not exist. It does not check
    /// permissions.
    public @Nullable ObjectNode node(String name) {
        ObjectNode known = nodes.get(name);
        if (known == null) {
            var node = view.node(name);
            if (node == null) {
                return null;
            }
            known = new NodeJson(datacenter).of(node);
            nodes.put(name, known);
        }
        return known;
    }

    /// Returns the instances of a service that match the parameters `tag` and `node-meta`. The list
    /// is empty if the caller may not see the service.
    public List<Registered<ServiceInstance>> instances(String service) {
        ClientRoute route = call.routeToOwnService().orElse(null);
        return maySeeService(service)
                ? view.instances(service).stream()
                        .filter(this::isWanted)
                        .map(each -> route == null ? each : forClient(each, route))
                        .toList()
                : List.of();
    }

    /// Returns an instance that a member has registered for itself with the address for this client.
    private Registered<ServiceInstance> forClient(Registered<ServiceInstance> registered, ClientRoute route) {
        ServiceInstance stored = registered.value();
        return call.environment()
                .ownServices()
                .forClient(stored.definition(), route)
                .map(address -> new ServiceInstance(
                        stored.definition().at(address.host(), address.port()),
                        address.host(),
                        stored.state(),
                        stored.health(),
                        stored.lease(),
                        stored.isOverdue()))
                .map(moved -> new Registered<>(moved, registered.createRevision(), registered.changeRevision()))
                .orElse(registered);
    }

    /// Returns instances like [#instances], but ignores the case of the service name.
    public List<Registered<ServiceInstance>> instancesInAnyCase(String service) {
        List<String> spellings = view.spellingsOfService(service);
        // Check the permission even for an unknown service, so that the "filtered" header does not reveal whether
        // it exists.
        return (spellings.isEmpty() ? List.of(service) : spellings)
                .stream().flatMap(spelling -> instances(spelling).stream()).toList();
    }

    /// Returns whether an instance has all tags of the parameter `tag`, and its node has all labels
    /// of `node-meta`.
    public boolean isWanted(Registered<ServiceInstance> registered) {
        Instance instance = registered.value().definition();
        for (String tag : call.parameters("tag")) {
            if (!tag.isEmpty() && instance.tags().stream().noneMatch(tag::equalsIgnoreCase)) {
                return false;
            }
        }
        if (!call.has("node-meta")) {
            return true;
        }
        var node = view.node(instance.id().node());
        return node != null && hasLabels(node.value().labels());
    }

    /// Returns whether the labels include every value of the parameter `node-meta`, which has the
    /// form `name:value`.
    public boolean hasLabels(Map<String, String> labels) {
        for (String label : call.parameters("node-meta")) {
            String[] parts = label.split(":", 2);
            if (!(parts.length == 2 ? parts[1] : "").equals(labels.get(parts[0]))) {
                return false;
            }
        }
        return true;
    }

    /// Returns an instance in the form of `/v1/health/service`, with the fields `Node`, `Service`
    /// and `Checks`.
    public ObjectNode entry(Registered<ServiceInstance> registered) {
        var entry = JsonTrees.object();
        entry.set("Node", node(registered.value().definition().id().node()));
        entry.set("Service", ServiceJson.of(registered));
        entry.set("Checks", checks(registered));
        return entry;
    }

    /// Returns the checks of an instance and of its node.
    public ArrayNode checks(Registered<ServiceInstance> registered) {
        var checks = JsonTrees.array();
        Instance instance = registered.value().definition();
        for (var check : nodeChecks.computeIfAbsent(instance.id().node(), this::checksOfNode)) {
            var node = MemberCheck.is(check.value()) ? view.node(instance.id().node()) : null;
            if (node == null || !MemberCheck.isIgnoredBy(instance, node.value(), check.value())) {
                // Show the check `serfHealth` without a permission check. Every node has it, so otherwise every
                // response would get the header that says that results were filtered.
                boolean isShown = check.value().id().name().equals(MemberCheck.NAME)
                        || maySeeNode(instance.id().node());
                checks.add(CheckJson.of(isShown ? check : withoutDetails(check), null));
            }
        }
        ownChecks(registered).forEach(checks::add);
        return checks;
    }

    private static Registered<Check> withoutDetails(Registered<Check> registered) {
        return new Registered<>(
                registered.value().withoutDetails(), registered.createRevision(), registered.changeRevision());
    }

    private List<Registered<Check>> checksOfNode(String node) {
        return view.checks(new InstanceId(node, ""));
    }

    /// Returns the checks of an instance, without those of its node. An instance that is not
    /// [InstanceState#UP] gets an extra maintenance check, because Consul has no instance states.
    public List<ObjectNode> ownChecks(Registered<ServiceInstance> registered) {
        Instance instance = registered.value().definition();
        var checks = new ArrayList<ObjectNode>();
        for (var check : view.checks(instance.id())) {
            checks.add(CheckJson.of(check, instance));
        }
        stateCheck(registered).forEach(check -> checks.add(CheckJson.of(check, instance)));
        return checks;
    }

    /// Returns the candidates for [#visibleChecks]. For a team, it loads only the visible checks.
    /// Other callers are told whether a check was left out.
    ///
    /// @param node the node of the checks; null for all nodes
    /// @param hasStates whether to add the checks of [#withStates]
    public List<Registered<Check>> checksOn(@Nullable String node, boolean hasStates) {
        boolean isInTeam = permissions.isInTeam();
        Predicate<String> isWanted = service -> isInTeam ? maySeeService(service) : hasStates;
        List<Registered<ServiceInstance>> instances = node != null
                ? view.instancesOn(node, isWanted)
                : view.serviceNames("")
                        .filter(isWanted)
                        .flatMap(each -> view.instances(each).stream())
                        .toList();
        List<Registered<Check>> checks;
        if (isInTeam) {
            Stream<String> nodes = node != null
                    ? Stream.of(node)
                    : view.nodes(this::maySeeNode).stream()
                            .map(each -> each.value().name());
            checks = view.checks(
                    nodes,
                    instances.stream().map(each -> each.value().definition().id()));
        } else {
            checks = node != null ? view.checks(node) : view.checks();
        }
        return hasStates ? withStates(checks, instances.stream()) : checks;
    }

    /// Returns the given checks, plus a maintenance check for each instance that is not
    /// [InstanceState#UP].
    public static List<Registered<Check>> withStates(
            List<Registered<Check>> checks, Stream<Registered<ServiceInstance>> instances) {
        return Stream.concat(checks.stream(), instances.flatMap(RegistryReader::stateCheck))
                .toList();
    }

    private static Stream<Registered<Check>> stateCheck(Registered<ServiceInstance> registered) {
        InstanceState state = registered.value().state();
        if (state == InstanceState.UP) {
            return Stream.empty();
        }
        InstanceId id = registered.value().definition().id();
        var check = new Check(
                new CheckId(id.node(), CheckJson.SERVICE_MAINTENANCE + id.name()),
                "Service Maintenance Mode",
                id.name(),
                Health.CRITICAL,
                "",
                "the instance is " + state,
                CheckDefinition.REPORTED);
        return Stream.of(new Registered<>(check, registered.createRevision(), registered.changeRevision()));
    }

    /// Returns the checks that the caller may see and whose nodes have the labels of `node-meta`.
    ///
    /// @param health the health that the checks must have, or null for any health
    public ArrayNode visibleChecks(List<Registered<Check>> all, @Nullable Health health) {
        var checks = JsonTrees.array();
        for (var check : all) {
            CheckId id = check.value().id();
            var instance = check.value().instance().isEmpty()
                    ? null
                    : view.instance(new InstanceId(id.node(), check.value().instance()));
            boolean isVisible = instance == null
                    ? maySeeNode(id.node())
                    : maySeeService(instance.value().definition().service());
            if (isVisible && (health == null || check.value().health() == health) && isOnWantedNode(id.node())) {
                checks.add(CheckJson.of(
                        check,
                        instance == null ? null : instance.value().definition(),
                        showsSecrets(call, check.value())));
            }
        }
        return checks;
    }

    /// Returns whether the caller may see the credentials in the definition of a check. They are
    /// only shown for checks that an agent runs, because members do not need this API. The caller
    /// must be allowed to report the check's health, as its agent is, or to delete the check.
    public static boolean showsSecrets(ApiCall call, Check check) {
        var report = new RegistryOperation.ReportHealth(check.id(), check.health(), "");
        var delete = new RegistryOperation.DeleteCheck(check.id(), RegistryOperation.ANY);
        return !check.definition().agent().isEmpty()
                && !call.registry().isCopy()
                && (RegistryProposer.isPermitted(call, RegistryRequest.of(report))
                        || RegistryProposer.isPermitted(call, RegistryRequest.of(delete)));
    }

    private boolean isOnWantedNode(String name) {
        if (!call.has("node-meta")) {
            return true;
        }
        var node = view.node(name);
        return node != null && hasLabels(node.value().labels());
    }

    /// Moves the objects on the node of the parameter `near` to the front. The others keep their
    /// order, because distances between nodes are not known.
    ///
    /// @param path the path of the field that names an object's node
    public List<ObjectNode> nearestFirst(List<ObjectNode> objects, String... path) {
        String near = call.parameter("near").equals("_agent") ? call.agentNode() : call.parameter("near");
        return near.isEmpty()
                ? objects
                : objects.stream()
                        .sorted(Comparator.comparing(object -> !near.equalsIgnoreCase(text(object, path))))
                        .toList();
    }

    private static String text(ObjectNode object, String... path) {
        JsonNode value = object;
        for (String name : path) {
            value = value.path(name);
        }
        return value.asText("");
    }

    /// Returns the worst status of the checks. `maintenance` counts as worse than `critical`.
    public static String worstStatus(Iterable<? extends JsonNode> checks) {
        Health worst = Health.PASSING;
        for (JsonNode check : checks) {
            String id = check.get("CheckID").asText();
            if (id.equals(CheckJson.NODE_MAINTENANCE) || id.startsWith(CheckJson.SERVICE_MAINTENANCE)) {
                return "maintenance";
            }
            Health health = HealthText.parse(check.get("Status").asText());
            worst = health.compareTo(worst) > 0 ? health : worst;
        }
        return HealthText.of(worst);
    }
}
