package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.ALL;
import static io.althing.feature.registry.state.RegistryTables.CHANGES;
import static io.althing.feature.registry.state.RegistryTables.CHECKS;
import static io.althing.feature.registry.state.RegistryTables.CHECKS_TO_RUN;
import static io.althing.feature.registry.state.RegistryTables.CHECK_NAMES;
import static io.althing.feature.registry.state.RegistryTables.DRAINS;
import static io.althing.feature.registry.state.RegistryTables.INSTANCES;
import static io.althing.feature.registry.state.RegistryTables.INSTANCE_NAMES;
import static io.althing.feature.registry.state.RegistryTables.NODES;
import static io.althing.feature.registry.state.RegistryTables.NODE_CHANGES;
import static io.althing.feature.registry.state.RegistryTables.NODE_SPELLINGS;
import static io.althing.feature.registry.state.RegistryTables.RUNNERS;
import static io.althing.feature.registry.state.RegistryTables.SERVICES;
import static io.althing.feature.registry.state.RegistryTables.SERVICE_SPELLINGS;
import static io.althing.feature.registry.state.RegistryTables.TAGS;

import io.althing.feature.registry.state.RegistryTables.CheckKey;
import io.althing.feature.registry.state.RegistryTables.Drain;
import io.althing.feature.registry.state.RegistryTables.InstanceKey;
import io.althing.feature.registry.state.RegistryTables.NameOnNode;
import io.althing.feature.registry.state.RegistryTables.Spelling;
import io.althing.feature.registry.state.RegistryTables.Subject;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.platform.state.Table;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.AsciiCase;
import io.althing.store.module.KeyspaceView;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the registry from one state of the store, such as `store().keys(RegistryModule.NUMBER)`.
/// Lists are sorted by name.
///
/// To wait for a change, read the data and call the matching `revisionOf...` method on the same
/// view. Then watch the range that the matching `changesOf...` method returns, starting at the next
/// revision.
public record RegistryView(KeyspaceView keys) {

    /// Returns the revision of this state.
    public long revision() {
        return keys.revision();
    }

    /// Returns the key for which a caller needs the read or write permission in order to access a
    /// service and its instances.
    public static Bytes serviceName(String service) {
        return Bytes.utf8("service/" + service);
    }

    /// Returns the key for which a caller needs the read or write permission in order to access a
    /// node.
    public static Bytes nodeName(String node) {
        return Bytes.utf8("node/" + node);
    }

    /// Returns the permission key of a row in the table of checks. That is the key of the check's
    /// service, or of its node if the check belongs to no instance.
    public static @Nullable Bytes permissionKeyOfCheck(KeyspaceView keys, Row<?, ?> row) {
        var check = (RegistryTables.CheckKey) row.key();
        String service = check.instance().isEmpty()
                ? null
                : RegistryTables.ownerOf(RegistryTables.INSTANCE_NAMES, check.node(), check.instance(), keys);
        return service == null ? permissionKeyOfNode(keys, check.node()) : serviceName(service);
    }

    /// Returns the permission key that decides the team of a node. Returns null for the node of a
    /// member, which belongs to no team whatever its name is.
    public static @Nullable Bytes permissionKeyOfNode(KeyspaceView keys, String node) {
        boolean isOfMember = keys.featureLevel() >= FeatureLevel.SECOND && new RegistryView(keys).isOfMember(node);
        return isOfMember ? null : nodeName(node);
    }

    /// Returns whether a node is that of a member of the cluster.
    public boolean isOfMember(String node) {
        var check = check(new CheckId(node, MemberCheck.NAME));
        return check != null && MemberCheck.is(check.value());
    }

    public List<Registered<Node>> nodes() {
        return NODES.all().rows(keys, ALL).stream().map(Registered::of).toList();
    }

    /// Returns the nodes with the wanted names, and loads no others.
    public List<Registered<Node>> nodes(Predicate<String> isWanted) {
        return NODES.all()
                .scan(keys)
                .filter(row -> isWanted.test(row.key()))
                .map(Registered::of)
                .toList();
    }

    /// Returns the first `limit` nodes after a name, or from the start for null.
    public List<Node> nodesAfter(@Nullable String name, int limit) {
        return (name == null ? NODES.all() : NODES.all().after(name)).values(keys, limit);
    }

    public @Nullable Registered<Node> node(String name) {
        var row = NODES.row(keys, name);
        return row == null ? null : Registered.of(row);
    }

    public SortedMap<String, SortedSet<String>> services() {
        return services(_ -> true);
    }

    /// Returns the wanted services with the tags of their instances.
    public SortedMap<String, SortedSet<String>> services(Predicate<String> isWanted) {
        var services = new TreeMap<String, SortedSet<String>>();
        serviceNames("").filter(isWanted).forEach(name -> services.put(name, new TreeSet<>()));
        services.forEach((name, tags) -> TAGS.where(name).keys(keys, ALL).forEach(each -> tags.add(each.tag())));
        return services;
    }

    /// Returns the names of the services that begin with the prefix, as a lazy stream.
    public Stream<String> serviceNames(String prefix) {
        return SERVICES.startingWith(prefix).scan(keys).map(Row::key);
    }

    /// Returns the instances of a service, whatever their state and health.
    public List<Registered<ServiceInstance>> instances(String service) {
        return INSTANCES.where(service).rows(keys, ALL).stream()
                .map(Registered::of)
                .toList();
    }

    /// Returns the names of the services that equal `name` when the case of ASCII letters is
    /// ignored, as Consul and DNS ignore it. Whenever such a service appears or disappears, the
    /// highest [#revisionOfService] among them increases.
    public List<String> spellingsOfService(String name) {
        return SERVICE_SPELLINGS
                .where(RegistryTables.foldService(name))
                .keys(keys, RegistryRequest.SPELLINGS_MAX)
                .stream()
                .map(Spelling::name)
                .toList();
    }

    /// Returns the stored spelling of a node's name, ignoring case. Returns `name` itself if a node
    /// has exactly this name, or if no node matches.
    public String spellingOfNode(String name) {
        var other = NODES.contains(keys, name)
                ? null
                : NODE_SPELLINGS.where(AsciiCase.lower(name)).first(keys);
        return other == null ? name : other.key().name();
    }

    /// Returns the id with the stored spellings of its node and its name, chosen as in
    /// [#spellingOfNode].
    public InstanceId spelling(InstanceId id) {
        String node = spellingOfNode(id.node());
        return new InstanceId(node, spelling(INSTANCE_NAMES, node, id.name()));
    }

    /// Returns the id with the stored spellings of its node and its name, chosen as in
    /// [#spellingOfNode].
    public CheckId spelling(CheckId id) {
        String node = spellingOfNode(id.node());
        return new CheckId(node, spelling(CHECK_NAMES, node, id.name()));
    }

    private String spelling(Table<NameOnNode, Empty> names, String node, String name) {
        var other = RegistryTables.ownerOf(names, node, name, keys) != null
                ? null
                : names.where(node, AsciiCase.lower(name)).first(keys);
        return other == null ? name : other.key().spelling().name();
    }

    public List<Registered<ServiceInstance>> instancesOn(String node) {
        return instancesOn(node, _ -> true);
    }

    /// Returns a node's instances of the wanted services, and loads no others. It searches the
    /// services instead of the node's instances if they are far fewer.
    public List<Registered<ServiceInstance>> instancesOn(String node, Predicate<String> isWanted) {
        Stream<InstanceKey> wanted = instanceCountOn(node) / 2 <= SERVICES.all().count(keys)
                ? RegistryTables.instancesOn(node, keys).stream().filter(key -> isWanted.test(key.service()))
                : serviceNames("")
                        .filter(service -> !INSTANCES.where(service, node).isEmpty(keys) && isWanted.test(service))
                        .flatMap(service -> INSTANCES.where(service, node).keys(keys, ALL).stream());
        return wanted.sorted(Comparator.comparing(key -> key.id().name()))
                .map(key -> Registered.of(Objects.requireNonNull(INSTANCES.row(keys, key))))
                .toList();
    }

    /// Returns the instances in the state `DRAINING`, as a lazy stream.
    public Stream<Registered<ServiceInstance>> drainingInstances() {
        return RegistryTables.DRAINING
                .all()
                .scan(keys)
                .map(row -> Registered.of(Objects.requireNonNull(INSTANCES.row(keys, row.key()))));
    }

    /// Returns the number of instances on a node, without reading them.
    public int instanceCountOn(String node) {
        return INSTANCE_NAMES.where(node).count(keys);
    }

    public @Nullable Registered<ServiceInstance> instance(InstanceId id) {
        var row = RegistryTables.findInstance(id, keys);
        return row == null ? null : Registered.of(row);
    }

    /// Returns all checks on a node: its own and those of its instances.
    public List<Registered<Check>> checks(String node) {
        return checks(Stream.of(CHECKS.where(node)));
    }

    public List<Registered<Check>> checks() {
        return checks(Stream.of(CHECKS.all()));
    }

    /// Returns the checks of a node itself, without those of its instances.
    public List<Registered<Check>> checksOfNode(String node) {
        return checks(Stream.of(CHECKS.where(node, "")));
    }

    /// Returns the checks of one instance, without those of its node.
    public List<Registered<Check>> checks(InstanceId id) {
        return checks(Stream.of(CHECKS.where(id.node(), id.name())));
    }

    /// Returns the checks of some nodes themselves, and those of some instances.
    public List<Registered<Check>> checks(Stream<String> nodes, Stream<InstanceId> instances) {
        return checks(Stream.concat(
                nodes.map(node -> CHECKS.where(node, "")), instances.map(id -> CHECKS.where(id.node(), id.name()))));
    }

    private List<Registered<Check>> checks(Stream<Slice<CheckKey, CheckRecord>> slices) {
        return slices.flatMap(slice -> slice.rows(keys, ALL).stream())
                .map(CheckRecord::registered)
                .sorted(Comparator.comparing(
                                (Registered<Check> each) -> each.value().id().node())
                        .thenComparing(each -> each.value().id().name()))
                .toList();
    }

    public @Nullable Registered<Check> check(CheckId id) {
        var row = RegistryTables.findCheck(id, keys);
        return row == null ? null : CheckRecord.registered(row);
    }

    /// Returns the checks that the members run, as opposed to the checks that agents run or that
    /// owners report.
    public List<Check> checksToRun() {
        return CHECKS_TO_RUN.all().keys(keys, ALL).stream()
                .sorted(Comparator.comparing(CheckKey::node).thenComparing(CheckKey::name))
                .map(key -> Objects.requireNonNull(CHECKS.get(keys, key)).check())
                .toList();
    }

    /// Returns the [#checksToRun] that have one of these ids.
    public List<Check> checksToRun(Collection<CheckId> ids) {
        return ids.stream()
                .flatMap(id -> Stream.ofNullable(RegistryTables.findCheck(id, keys)))
                .filter(row -> row.value().isRunByMembers())
                .map(row -> row.value().check())
                .toList();
    }

    /// Returns the account that a check is charged to; 0 for none.
    public long accountOf(CheckId id) {
        var row = RegistryTables.findCheck(id, keys);
        return row == null ? 0 : keys.accountOf(CHECKS.bytesOf(row.key()));
    }

    public boolean hasChecksToRun() {
        return CHECKS_TO_RUN.all().first(keys) != null;
    }

    /// Returns the ids of the members that run checks, in order.
    public List<Long> checkRunners() {
        return RUNNERS.all().keys(keys, ALL);
    }

    public static KeyRange changesOfCheckRunners() {
        return RUNNERS.all().range();
    }

    /// Returns the lease whose renewal keeps a check of the kind [CheckKind#TTL] from becoming
    /// critical. Returns 0 if there is no such lease, for example because the check is critical or
    /// overdue. The caller must then report the health instead.
    public long ttlLease(CheckId id) {
        var row = RegistryTables.findCheck(id, keys);
        return row != null
                        && row.value().check().definition().kind() == CheckKind.TTL
                        && row.value().reported() != Health.CRITICAL
                ? row.lease()
                : 0;
    }

    /// Returns whether a check is flapping: it became critical 5 times within a minute, and so
    /// stays critical whatever is reported. This ends one minute after its last failure.
    public boolean isFlapping(CheckId id) {
        return FlapDamping.isFlapping(id, keys);
    }

    /// Returns the state that an instance gets if its owner registers it as `UP`. That is `UP`,
    /// unless an operator has overridden the state.
    public InstanceState stateWhenUp(Instance instance) {
        return InstanceWriter.effectiveState(InstanceKey.of(instance), InstanceState.UP, keys);
    }

    /// Returns the ids of the members that have confirmed that all their subscribers know that the
    /// instance is draining.
    public List<Long> drainConfirmations(InstanceId id) {
        return DRAINS.where(id).keys(keys, ALL).stream().map(Drain::member).toList();
    }

    /// Returns the range to watch for changes of [#drainConfirmations].
    public static KeyRange changesOfDrain(InstanceId id) {
        return DRAINS.where(id).range();
    }

    /// Returns the revision of the latest change of the service's instances, their nodes, or the
    /// checks of either. The revision does not decrease when the last instance is removed.
    public long revisionOfService(String service) {
        // A service without instances has no row. Its removal was a change of the set of services.
        long revision = revision(SERVICES, service);
        return revision == 0 ? revisionOfServices() : revision;
    }

    public static KeyRange changesOfService(String service) {
        return SERVICES.where(service).range();
    }

    /// Returns the revision of the latest change of a node, its instances or their checks.
    public long revisionOfNode(String node) {
        long revision = revision(NODE_CHANGES, node);
        return revision == 0 ? revisionOfNodes() : revision;
    }

    public static KeyRange changesOfNode(String node) {
        return NODE_CHANGES.where(node).range();
    }

    /// Returns the revision of the latest change of the set of services or their tags.
    public long revisionOfServices() {
        return revision(CHANGES, Subject.SET_OF_SERVICES);
    }

    public static KeyRange changesOfServices() {
        return CHANGES.where(Subject.SET_OF_SERVICES).range();
    }

    /// Returns the revision at which any node was last registered, changed or removed.
    public long revisionOfNodes() {
        return revision(CHANGES, Subject.ANY_NODE);
    }

    public static KeyRange changesOfNodes() {
        return CHANGES.where(Subject.ANY_NODE).range();
    }

    /// Returns the revision of the latest change of any check.
    public long revisionOfChecks() {
        return revision(CHANGES, Subject.ANY_CHECK);
    }

    public static KeyRange changesOfChecks() {
        return CHANGES.where(Subject.ANY_CHECK).range();
    }

    public static KeyRange keysOfChecks() {
        return CHECKS.all().range();
    }

    /// Decodes one of the [#keysOfChecks].
    public static CheckId idOfCheck(Bytes key) {
        return CHECKS.keyOf(key).id();
    }

    /// Returns the range that changes with the definitions of [#checksToRun], but not their health.
    public static KeyRange changesOfChecksToRun() {
        return CHANGES.where(Subject.DEFINITIONS_TO_RUN).range();
    }

    /// The instance or node that a changed key belongs to.
    ///
    /// @param service the instance's service if the key contains it; otherwise empty
    /// @param instance the id of the instance; its name is empty if the key belongs to the node
    ///     itself
    public record Changed(String service, InstanceId instance) {}

    /// Returns the instance or node that a changed key belongs to. The key of a check belongs to
    /// the check's instance or node. Returns null for all other keys, such as those of indexes.
    public static @Nullable Changed changed(Bytes key) {
        if (INSTANCES.has(key)) {
            InstanceKey instance = INSTANCES.keyOf(key);
            return new Changed(instance.service(), instance.id());
        }
        if (CHECKS.has(key)) {
            return new Changed("", CHECKS.keyOf(key).instanceId());
        }
        return NODES.has(key) ? new Changed("", new InstanceId(NODES.keyOf(key), "")) : null;
    }

    /// The numbers of entries in the registry.
    public record Totals(int services, int instances, int nodes, int checks) {}

    /// Returns the numbers of entries. This is cheap even for a large registry.
    public Totals totals() {
        return new Totals(
                SERVICES.all().count(keys),
                INSTANCES.all().count(keys),
                NODES.all().count(keys),
                CHECKS.all().count(keys));
    }

    private <K> long revision(Table<K, Empty> changes, K key) {
        Row<K, Empty> row = changes.row(keys, key);
        return row == null ? 0 : row.modRevision();
    }

    /// Returns the registered instances of a service whose weight or labels an operator has set.
    public List<InstanceId> adjustedInstances(String service) {
        return RegistryTables.ADJUSTMENTS
                .where(service)
                .scan(keys)
                .filter(row -> row.lease() == 0)
                .map(row -> row.key().id())
                .toList();
    }

    /// Returns the stored keys of the instances of a service.
    public static KeyRange keysOfInstances(String service) {
        return INSTANCES.where(service).range();
    }

    /// Decodes a stored version of an instance.
    public static ServiceInstance instanceOf(KeyValue version) {
        return INSTANCES.rowOf(version).value();
    }

    /// Returns whether an operator has set the weight or labels of the instance with a stored key.
    public boolean hasAdjustment(Bytes key) {
        return RegistryTables.ADJUSTMENTS.contains(keys, INSTANCES.keyOf(key));
    }
}
