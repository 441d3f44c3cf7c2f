package io.althing.feature.registry.state;

import io.althing.feature.registry.state.RegistryKeys.SpellingIndex;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads the registry in one state of the store: `store().keys(RegistryModule.NUMBER)`. Lists are
/// sorted by name.
///
/// To wait for a change, read `revision of ...` and the data from one view, and watch the range
/// `changes of ...` from the next revision on.
public final class RegistryView {
    private static final int ALL = Integer.MAX_VALUE;

    private final KeyspaceView keys;

    public RegistryView(KeyspaceView keys) {
        this.keys = keys;
    }

    /// The key that a caller must be allowed to read or write for a service and its instances.
    public static Bytes serviceName(String service) {
        return Bytes.utf8("service/" + service);
    }

    /// The key that a caller must be allowed to read or write for a node.
    public static Bytes nodeName(String node) {
        return Bytes.utf8("node/" + node);
    }

    public List<Registered<Node>> nodes() {
        return keys.range(RegistryKeys.range(RegistryKeys.NODE), ALL).stream()
                .map(NodeRecord::registered)
                .toList();
    }

    public @Nullable Registered<Node> node(String name) {
        var pair = NodeRecord.find(name, keys);
        return pair == null ? null : NodeRecord.registered(pair);
    }

    /// All services with the tags of their instances.
    public SortedMap<String, SortedSet<String>> services() {
        var services = new TreeMap<String, SortedSet<String>>();
        for (KeyValue pair : keys.range(RegistryKeys.range(RegistryKeys.SERVICE), ALL)) {
            services.put(RegistryKeys.names(pair.key()).getFirst(), new TreeSet<>());
        }
        for (KeyValue pair : keys.range(RegistryKeys.range(RegistryKeys.TAG), ALL)) {
            var names = RegistryKeys.names(pair.key());
            var tags = services.get(names.get(0));
            if (tags != null) {
                tags.add(names.get(1));
            }
        }
        return services;
    }

    /// The instances of a service, whatever their state and health.
    public List<Registered<ServiceInstance>> instances(String service) {
        return keys.range(InstanceChange.range(service), ALL).stream()
                .map(InstanceRecord::registered)
                .toList();
    }

    /// The names of the services that equal a name if the case of ASCII letters is ignored, as Consul
    /// and DNS ignore it. The latest [#revisionOfService] of these grows when one comes or goes.
    public List<String> spellingsOfService(String name) {
        return SpellingIndex.find(keys, RegistryKeys.SERVICE, name);
    }

    /// The name itself if there is such a node or none in any case; else that of a node in another case.
    public String spellingOfNode(String name) {
        return spelling(RegistryKeys.NODE, name);
    }

    /// As [#spellingOfNode], for the node and the name of an instance.
    public InstanceId spelling(InstanceId id) {
        String node = spellingOfNode(id.node());
        return new InstanceId(node, spelling(RegistryKeys.SERVICE_OF_INSTANCE, node, id.name()));
    }

    /// As [#spellingOfNode], for the node and the name of a check.
    public CheckId spelling(CheckId id) {
        String node = spellingOfNode(id.node());
        return new CheckId(node, spelling(RegistryKeys.INSTANCE_OF_CHECK, node, id.name()));
    }

    private String spelling(char kind, String... names) {
        List<String> others =
                keys.get(RegistryKeys.key(kind, names)) == null ? SpellingIndex.find(keys, kind, names) : List.of();
        return others.isEmpty() ? names[names.length - 1] : others.getFirst();
    }

    public List<Registered<ServiceInstance>> instancesOn(String node) {
        return keys.range(RegistryKeys.range(RegistryKeys.SERVICE_OF_INSTANCE, node), ALL).stream()
                .map(index -> InstanceRecord.registered(InstanceRecord.find(index, keys)))
                .toList();
    }

    /// The number of [#instancesOn], without reading them.
    public int instanceCountOn(String node) {
        return keys.count(RegistryKeys.range(RegistryKeys.SERVICE_OF_INSTANCE, node));
    }

    public @Nullable Registered<ServiceInstance> instance(InstanceId id) {
        var pair = InstanceRecord.find(id, keys);
        return pair == null ? null : InstanceRecord.registered(pair);
    }

    /// All checks on a node: its own and those of its instances.
    public List<Registered<Check>> checks(String node) {
        return checks(RegistryKeys.range(RegistryKeys.CHECK, node));
    }

    public List<Registered<Check>> checks() {
        return checks(RegistryKeys.range(RegistryKeys.CHECK));
    }

    /// The checks of a node itself, without those of its instances.
    public List<Registered<Check>> checksOfNode(String node) {
        return checks(RegistryKeys.range(RegistryKeys.CHECK, node, ""));
    }

    /// The checks of one instance, without those of its node.
    public List<Registered<Check>> checks(InstanceId id) {
        return checks(RegistryKeys.range(RegistryKeys.CHECK, id.node(), id.name()));
    }

    private List<Registered<Check>> checks(KeyRange range) {
        return keys.range(range, ALL).stream()
                .map(CheckRecord::registered)
                .sorted(Comparator.comparing(
                                (Registered<Check> each) -> each.value().id().node())
                        .thenComparing(each -> each.value().id().name()))
                .toList();
    }

    public @Nullable Registered<Check> check(CheckId id) {
        var pair = CheckRecord.find(id, keys);
        return pair == null ? null : CheckRecord.registered(pair);
    }

    /// The checks that members run, rather than agents or the owner of the instance.
    public List<Check> checksToRun() {
        return keys.range(RegistryKeys.range(RegistryKeys.ACTIVE_CHECK), ALL).stream()
                .map(index -> check(RegistryKeys.checkId(index.key())))
                .filter(Objects::nonNull)
                .map(Registered::value)
                .toList();
    }

    /// The members that run checks, by id.
    public List<Long> checkRunners() {
        return keys.range(changesOfCheckRunners(), ALL).stream()
                .map(pair -> RegistryKeys.number(pair.key()))
                .toList();
    }

    public static KeyRange changesOfCheckRunners() {
        return RegistryKeys.range(RegistryKeys.RUNNER);
    }

    /// The lease whose renewal keeps a check of the kind [CheckKind#TTL] from becoming critical; 0 if
    /// there is none, as for one that was reported critical or is overdue: then report the health.
    public long ttlLease(CheckId id) {
        var pair = CheckRecord.find(id, keys);
        if (pair == null) {
            return 0;
        }
        var record = CheckRecord.decode(pair);
        boolean isTtl = record.check().definition().kind() == CheckKind.TTL;
        return isTtl && record.reported() != Health.CRITICAL ? pair.lease() : 0;
    }

    /// Whether a check stays critical, whatever is reported, as it became critical 5 times in a minute.
    /// This ends a minute after the last failure.
    public boolean isFlapping(CheckId id) {
        return FlapDamping.isFlapping(id, keys);
    }

    /// The state that an instance has if its owner registers it as UP: another one if an operator has
    /// taken it out of use.
    public InstanceState stateWhenUp(Instance instance) {
        return InstanceWriter.effectiveState(instance.service(), instance.id(), InstanceState.UP, keys);
    }

    /// The members whose subscribers all know that the instance is draining.
    public List<Long> drainConfirmations(InstanceId id) {
        return keys.range(changesOfDrain(id), ALL).stream()
                .map(pair -> RegistryKeys.number(pair.key()))
                .toList();
    }

    /// Changes with [#drainConfirmations].
    public static KeyRange changesOfDrain(InstanceId id) {
        return RegistryKeys.range(RegistryKeys.DRAIN, id.node(), id.name());
    }

    /// The last change of an instance of the service, of its nodes or of their checks. It keeps
    /// growing when the last instance is removed.
    public long revisionOfService(String service) {
        // A service without instances has no key, and its last change was one of the set of services.
        long revision = revision(RegistryKeys.key(RegistryKeys.SERVICE, service));
        return revision == 0 ? revisionOfServices() : revision;
    }

    public static KeyRange changesOfService(String service) {
        return RegistryKeys.range(RegistryKeys.SERVICE, service);
    }

    /// The last change of a node, its instances or their checks.
    public long revisionOfNode(String node) {
        long revision = revision(RegistryKeys.key(RegistryKeys.NODE_CHANGE, node));
        return revision == 0 ? revisionOfNodes() : revision;
    }

    public static KeyRange changesOfNode(String node) {
        return RegistryKeys.range(RegistryKeys.NODE_CHANGE, node);
    }

    /// The last change of the set of services or their tags.
    public long revisionOfServices() {
        return revision(RegistryKeys.SERVICES_CHANGE);
    }

    public static KeyRange changesOfServices() {
        return KeyRange.single(RegistryKeys.SERVICES_CHANGE);
    }

    /// The last change of the description of any node.
    public long revisionOfNodes() {
        return revision(RegistryKeys.NODES_CHANGE);
    }

    public static KeyRange changesOfNodes() {
        return KeyRange.single(RegistryKeys.NODES_CHANGE);
    }

    /// The last change of any check.
    public long revisionOfChecks() {
        return revision(RegistryKeys.CHECKS_CHANGE);
    }

    public static KeyRange changesOfChecks() {
        return KeyRange.single(RegistryKeys.CHECKS_CHANGE);
    }

    /// The last change of the definitions of [#checksToRun]. Health and output do not count.
    public long revisionOfChecksToRun() {
        return revision(RegistryKeys.ACTIVE_CHECKS_CHANGE);
    }

    public static KeyRange changesOfChecksToRun() {
        return KeyRange.single(RegistryKeys.ACTIVE_CHECKS_CHANGE);
    }

    /// What a change of a key concerns.
    ///
    /// @param service of the instance, if the key has it; else empty
    /// @param instance without a name for a node itself
    public record Changed(String service, InstanceId instance) {}

    /// Finds out what a change of the registry concerns: a node or its own checks, or an instance or its
    /// checks. Returns null for keys that only follow from these.
    public static @Nullable Changed changed(Bytes key) {
        return switch (RegistryKeys.kind(key)) {
            case RegistryKeys.NODE ->
                new Changed("", new InstanceId(RegistryKeys.names(key).getFirst(), ""));
            case RegistryKeys.INSTANCE -> new Changed(InstanceRecord.service(key), InstanceRecord.id(key));
            case RegistryKeys.CHECK ->
                new Changed("", new InstanceId(CheckRecord.id(key).node(), CheckRecord.instance(key)));
            default -> null;
        };
    }

    /// Whether a key counts what happened in a period, for the decisions of a registry with timers.
    public static boolean isCounter(Bytes key) {
        char kind = RegistryKeys.kind(key);
        return kind == RegistryKeys.FAILURES || kind == RegistryKeys.LOSSES;
    }

    /// How many entries the registry has.
    public record Totals(int services, int instances, int nodes, int checks) {}

    /// Takes the same time for a registry of any size.
    public Totals totals() {
        return new Totals(
                keys.count(RegistryKeys.range(RegistryKeys.SERVICE)),
                keys.count(RegistryKeys.range(RegistryKeys.INSTANCE)),
                keys.count(RegistryKeys.range(RegistryKeys.NODE)),
                keys.count(RegistryKeys.range(RegistryKeys.CHECK)));
    }

    private long revision(Bytes key) {
        var pair = keys.get(key);
        return pair == null ? 0 : pair.modRevision();
    }
}
