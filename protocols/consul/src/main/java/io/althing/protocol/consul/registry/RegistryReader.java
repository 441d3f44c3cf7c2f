package io.althing.protocol.consul.registry;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads what the caller of one request may see of the registry. Used by one thread.
public final class RegistryReader {
    private final ApiCall call;
    private final RegistryView view;
    private final String datacenter;
    private final ReadPermissions permissions;

    /// Instances on one node share its JSON.
    private final Map<String, JsonObject> nodes = new TreeMap<>();

    private final Map<String, List<Registered<Check>>> nodeChecks = new TreeMap<>();

    public RegistryReader(ApiCall call, RegistryView view) {
        this(call, view, call.datacenter());
    }

    /// @param datacenter the name of the data centre that the registry is of
    public RegistryReader(ApiCall call, RegistryView view, String datacenter) {
        this.call = call;
        this.datacenter = datacenter;
        this.view = view;
        this.permissions = call.permissions();
    }

    /// Responds with a result that depends on a part of the registry, and waits for its change if the
    /// client asks for it.
    public static void answer(ApiCall call, Scope scope, Function<RegistryReader, JsonElement> read) {
        var registry = call.registry();
        call.answer(new BlockingQuery(
                registry.stateMachine(),
                keys -> registry.range(scope.range().apply(registry.view(keys))),
                keys -> scope.revision().applyAsLong(registry.view(keys)),
                keys -> {
                    var reader = new RegistryReader(call, registry.view(keys));
                    return reader.permissions.mark(call.json(read.apply(reader)));
                }));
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

    /// The nodes that the caller may see and that have the labels of the parameter `node-meta`.
    public List<JsonObject> nodes() {
        var found = new ArrayList<JsonObject>();
        for (var node : view.nodes()) {
            if (maySeeNode(node.value().name()) && hasLabels(node.value().labels())) {
                found.add(new NodeJson(datacenter).of(node));
            }
        }
        return found;
    }

    /// The JSON of a node; null if there is none.
    public @Nullable JsonObject node(String name) {
        JsonObject known = nodes.get(name);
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

    /// The instances that the caller may see, that have all tags of the parameter `tag`, and whose
    /// nodes have the labels of `node-meta`.
    public List<Registered<ServiceInstance>> instances(String service) {
        return maySeeService(service)
                ? view.instances(service).stream().filter(this::isWanted).toList()
                : List.of();
    }

    /// As [#instances], of the services with this name in any case.
    public List<Registered<ServiceInstance>> instancesInAnyCase(String service) {
        List<String> spellings = view.spellingsOfService(service);
        // The header for what is left out must not tell whether the service exists.
        return (spellings.isEmpty() ? List.of(service) : spellings)
                .stream().flatMap(spelling -> instances(spelling).stream()).toList();
    }

    /// Whether an instance has the tags and its node the labels that the request names.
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

    /// Whether a node has the labels of the parameter `node-meta`, each as `name:value`.
    public boolean hasLabels(Map<String, String> labels) {
        for (String label : call.parameters("node-meta")) {
            String[] parts = label.split(":", 2);
            if (!(parts.length == 2 ? parts[1] : "").equals(labels.get(parts[0]))) {
                return false;
            }
        }
        return true;
    }

    /// An instance as `/v1/health/service` returns it: `Node`, `Service` and `Checks`.
    public JsonObject entry(Registered<ServiceInstance> registered) {
        var entry = new JsonObject();
        entry.add("Node", orNull(node(registered.value().definition().id().node())));
        entry.add("Service", ServiceJson.of(registered));
        entry.add("Checks", checks(registered));
        return entry;
    }

    /// The checks of an instance and of its node.
    public JsonArray checks(Registered<ServiceInstance> registered) {
        var checks = new JsonArray();
        Instance instance = registered.value().definition();
        for (var check : nodeChecks.computeIfAbsent(instance.id().node(), this::checksOfNode)) {
            var node = MemberCheck.is(check.value()) ? view.node(instance.id().node()) : null;
            if (node == null || !MemberCheck.isIgnoredBy(instance, node.value(), check.value())) {
                // Each node has the check serfHealth, which must not make every response count as filtered.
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

    /// The checks of an instance without those of its node. An instance that is not
    /// [InstanceState#UP] has one more, as Consul's clients know no states.
    public List<JsonObject> ownChecks(Registered<ServiceInstance> registered) {
        Instance instance = registered.value().definition();
        var checks = new ArrayList<JsonObject>();
        for (var check : view.checks(instance.id())) {
            checks.add(CheckJson.of(check, instance));
        }
        stateCheck(registered).forEach(check -> checks.add(CheckJson.of(check, instance)));
        return checks;
    }

    /// Returns these checks, and one more for each of the instances that is not [InstanceState#UP].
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

    /// The checks that the caller may see, of nodes with the labels of `node-meta`.
    ///
    /// @param health null for any
    public JsonArray visibleChecks(List<Registered<Check>> all, @Nullable Health health) {
        var checks = new JsonArray();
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

    /// Whether the caller gets the credentials in the definition of a check. The agent that runs a check
    /// needs them, and it may report the health. Those who may change the check get them too. Members have
    /// them without this API.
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

    /// Puts what is on the node of the parameter `near` first. Distances between others are not known.
    ///
    /// @param path of the field that names the node
    public List<JsonObject> nearestFirst(List<JsonObject> objects, String... path) {
        String near = call.parameter("near").equals("_agent") ? call.agentNode() : call.parameter("near");
        return near.isEmpty()
                ? objects
                : objects.stream()
                        .sorted(Comparator.comparing(object -> !near.equalsIgnoreCase(text(object, path))))
                        .toList();
    }

    private static String text(JsonObject object, String... path) {
        JsonElement value = object;
        for (String name : path) {
            value = value instanceof JsonObject fields ? fields.get(name) : null;
        }
        return value instanceof JsonPrimitive ? value.getAsString() : "";
    }

    /// The worst status of checks, `maintenance` being worse than `critical`.
    public static String worstStatus(Iterable<? extends JsonElement> checks) {
        Health worst = Health.PASSING;
        for (JsonElement check : checks) {
            String id = check.getAsJsonObject().get("CheckID").getAsString();
            if (id.equals(CheckJson.NODE_MAINTENANCE) || id.startsWith(CheckJson.SERVICE_MAINTENANCE)) {
                return "maintenance";
            }
            Health health =
                    HealthText.parse(check.getAsJsonObject().get("Status").getAsString());
            worst = health.compareTo(worst) > 0 ? health : worst;
        }
        return HealthText.of(worst);
    }

    /// For calls that return `null` for what does not exist or what the caller may not see.
    public static JsonElement orNull(@Nullable JsonElement json) {
        return json == null ? JsonNull.INSTANCE : json;
    }
}
