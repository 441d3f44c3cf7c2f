package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Row;
import io.althing.platform.state.Table;
import io.althing.store.module.AsciiCase;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tables of the registry, and the types of their keys.
final class RegistryTables {
    /// The limit of a read that needs all rows.
    static final int ALL = Integer.MAX_VALUE;

    static final Table<Spelling, Empty> NODE_SPELLINGS = Table.ofKeys(1, "node spellings", Spelling.class);

    static final Table<String, Node> NODES = Table.of(2, "nodes", String.class, Node.class)
            .indexedBy(NODE_SPELLINGS, (name, _) -> List.of(new Spelling(AsciiCase.lower(name), name)));

    /// The revision of a row is the last change of its node, or of the node's instances and checks.
    static final Table<String, Empty> NODE_CHANGES = Table.ofKeys(3, "node changes", String.class);

    /// The owner of a name is the service.
    static final Table<NameOnNode, Empty> INSTANCE_NAMES = Table.ofKeys(4, "instance names", NameOnNode.class);

    /// A row is attached to the lease of the instance's owner.
    static final Table<InstanceKey, ServiceInstance> INSTANCES = Table.of(
                    5, "instances", InstanceKey.class, ServiceInstance.class)
            .indexedBy(INSTANCE_NAMES, (key, _) -> List.of(NameOnNode.of(key.id.node(), key.id.name(), key.service)));

    static final Table<Spelling, Empty> SERVICE_SPELLINGS = Table.ofKeys(6, "service spellings", Spelling.class);

    /// The services that have instances. The revision of a row is the last change of its service.
    static final Table<String, Empty> SERVICES = Table.ofKeys(7, "services", String.class)
            .indexedBy(SERVICE_SPELLINGS, (name, _) -> List.of(new Spelling(foldService(name), name)));

    /// The number of instances that have a tag.
    static final Table<Tag, Integer> TAGS = Table.of(8, "tags", Tag.class, Integer.class);

    /// The owner of a name is the instance; it is empty for a check of the node.
    static final Table<NameOnNode, Empty> CHECK_NAMES = Table.ofKeys(9, "check names", NameOnNode.class);

    /// A [MemberCheck] is left out, because it does not count for all instances of its node.
    static final Table<FailingCheck, Empty> FAILING_CHECKS = Table.ofKeys(10, "failing checks", FailingCheck.class);

    /// The checks that members run.
    static final Table<CheckKey, Empty> CHECKS_TO_RUN = Table.ofKeys(11, "checks to run", CheckKey.class);

    /// A row is attached to the lease that is its timer.
    static final Table<CheckKey, CheckRecord> CHECKS = Table.of(12, "checks", CheckKey.class, CheckRecord.class)
            .indexedBy(CHECK_NAMES, (key, _) -> List.of(NameOnNode.of(key.node, key.name, key.instance)))
            .indexedBy(FAILING_CHECKS, (key, stored) -> FailingCheck.of(key, stored.check()))
            .indexedBy(CHECKS_TO_RUN, (key, stored) -> stored.isRunByMembers() ? List.of(key) : List.of());

    /// A row is attached to its lease: see [LinkedLeases].
    static final Table<Link, Empty> LINKS = Table.ofKeys(13, "links", Link.class);

    static final Table<Drain, Empty> DRAINS = Table.ofKeys(14, "confirmed drains", Drain.class);

    /// The states that operators have set. A row is attached to a timer while its instance is lost.
    static final Table<InstanceKey, InstanceState> OVERRIDES =
            Table.of(15, "overrides", InstanceKey.class, InstanceState.class);

    /// The ids of the members that run checks. A row is attached to the lease of its member.
    static final Table<Long, Empty> RUNNERS = Table.ofKeys(16, "check runners", Long.class);

    /// How often a check has failed lately: see [FlapDamping].
    static final Table<CheckId, Integer> FAILURES = Table.of(17, "failures", CheckId.class, Integer.class);

    /// How many instances a service has lost lately: see [ExpiryBrake].
    static final Table<String, ExpiryBrake.Window> LOSSES =
            Table.of(18, "losses", String.class, ExpiryBrake.Window.class);

    static final Table<Overdue, Empty> OVERDUE = Table.ofKeys(19, "overdue", Overdue.class);

    /// The revision of a row is the last change of its subject.
    static final Table<Subject, Empty> CHANGES = Table.ofKeys(20, "changes", Subject.class);

    static final List<Table<?, ?>> TABLES = List.of(
            NODES,
            NODE_CHANGES,
            INSTANCES,
            SERVICES,
            TAGS,
            CHECKS,
            LINKS,
            DRAINS,
            OVERRIDES,
            RUNNERS,
            FAILURES,
            LOSSES,
            OVERDUE,
            CHANGES);

    private RegistryTables() {}

    record InstanceKey(String service, InstanceId id) {
        static InstanceKey of(Instance instance) {
            return new InstanceKey(instance.service(), instance.id());
        }
    }

    /// @param instance empty for a check of the node
    record CheckKey(String node, String instance, String name) {
        static CheckKey of(Check check) {
            return new CheckKey(check.id().node(), check.instance(), check.id().name());
        }

        CheckId id() {
            return new CheckId(node, name);
        }

        InstanceId instanceId() {
            return new InstanceId(node, instance);
        }
    }

    /// Finds a name in any case with one read, whatever is stored.
    ///
    /// @param folded the form in which all spellings of the name are equal
    record Spelling(String folded, String name) {}

    /// Finds an instance or a check by its name on a node, which may be in any case.
    record NameOnNode(String node, Spelling spelling, String owner) {
        static NameOnNode of(String node, String name, String owner) {
            return new NameOnNode(node, new Spelling(AsciiCase.lower(name), name), owner);
        }
    }

    record Tag(String service, String tag) {}

    record FailingCheck(InstanceId instance, Health health, String name) {
        static List<FailingCheck> of(CheckKey key, Check check) {
            return check.health() == Health.PASSING || MemberCheck.is(check)
                    ? List.of()
                    : List.of(new FailingCheck(key.instanceId(), check.health(), key.name));
        }
    }

    /// @param check empty for a lease that ends with the node
    record Link(String node, String check, long lease) {}

    /// All subscribers of the member know that the instance is draining.
    record Drain(InstanceId instance, long member) {}

    /// @param check that is overdue; [ExpiryBrake#OWNER] if the lease of the instance's owner is
    record Overdue(InstanceKey instance, String check) {}

    enum Subject {
        /// The description of any node.
        ANY_NODE,
        ANY_CHECK,
        /// The definitions of the checks that members run.
        DEFINITIONS_TO_RUN,
        /// The set of services and their tags.
        SET_OF_SERVICES
    }

    /// Services in Nacos's groups, which have `@@` in their names, keep their case: it counts in
    /// Nacos, and DNS cannot ask for them.
    static String foldService(String name) {
        return name.contains("@@") ? name : AsciiCase.lower(name);
    }

    /// Returns the service of an instance, or the instance of a check; null if there is no such name.
    static @Nullable String ownerOf(Table<NameOnNode, Empty> names, String node, String name, KeyspaceView keys) {
        List<NameOnNode> found = names.where(node, AsciiCase.lower(name), name).keys(keys, 1);
        return found.isEmpty() ? null : found.getFirst().owner;
    }

    static @Nullable Row<InstanceKey, ServiceInstance> findInstance(InstanceId id, KeyspaceView keys) {
        String service = ownerOf(INSTANCE_NAMES, id.node(), id.name(), keys);
        return service == null ? null : INSTANCES.row(keys, new InstanceKey(service, id));
    }

    static @Nullable Row<CheckKey, CheckRecord> findCheck(CheckId id, KeyspaceView keys) {
        String instance = ownerOf(CHECK_NAMES, id.node(), id.name(), keys);
        return instance == null ? null : CHECKS.row(keys, new CheckKey(id.node(), instance, id.name()));
    }

    static List<InstanceKey> instancesOn(String node, KeyspaceView keys) {
        return INSTANCE_NAMES.where(node).keys(keys, ALL).stream()
                .map(each -> new InstanceKey(each.owner, new InstanceId(node, each.spelling.name)))
                .toList();
    }
}
