package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.Adjustment;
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
import io.althing.platform.state.Retention;
import io.althing.platform.state.Row;
import io.althing.platform.state.Table;
import io.althing.store.module.AsciiCase;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tables of the registry, and the types of their keys.
final class RegistryTables {
    /// The value of a `limit` parameter that reads all rows.
    static final int ALL = Integer.MAX_VALUE;

    static final Table<Spelling, Empty> NODE_SPELLINGS = Table.ofKeys(1, "node spellings", Spelling.class);

    static final Table<String, Node> NODES = Table.of(2, "nodes", String.class, Node.class)
            .indexedBy(NODE_SPELLINGS, (name, _) -> List.of(new Spelling(AsciiCase.lower(name), name)))
            .retention(Retention.ownedByUsers(
                    "A user or its agent deregisters the node. The shared node of a service is removed with"
                            + " its last instance, the node of a member when it leaves the cluster, and the node"
                            + " of an agent 72 hours after its failure."));

    /// Has a row for each node. The row's revision is that of the latest change of the node, its
    /// instances or their checks.
    static final Table<String, Empty> NODE_CHANGES = Table.ofKeys(3, "node changes", String.class)
            .retention(Retention.ownedByUsers(
                    "A user or its agent deregisters the node. The shared node of a service is removed with"
                            + " its last instance, the node of a member when it leaves the cluster, and the node"
                            + " of an agent 72 hours after its failure."));

    /// An index that finds an instance by its node and name. [NameOnNode#owner] is the instance's
    /// service.
    static final Table<NameOnNode, Empty> INSTANCE_NAMES = Table.ofKeys(4, "instance names", NameOnNode.class);

    static final Table<InstanceKey, Empty> DRAINING = Table.ofKeys(21, "draining instances", InstanceKey.class);

    /// The instances, ordered by service. Each row is attached to the lease of the instance's
    /// owner, if it has one.
    static final Table<InstanceKey, ServiceInstance> INSTANCES = Table.of(
                    5, "instances", InstanceKey.class, ServiceInstance.class)
            .indexedBy(INSTANCE_NAMES, (key, _) -> List.of(NameOnNode.of(key.id.node(), key.id.name(), key.service)))
            .indexedBy(DRAINING, (key, each) -> each.state() == InstanceState.DRAINING ? List.of(key) : List.of())
            .retention(Retention.ownedByUsers(
                    "A user deregisters the instance, its owner's lease ends, or a check stays critical for"
                            + " too long."));

    static final Table<Spelling, Empty> SERVICE_SPELLINGS = Table.ofKeys(6, "service spellings", Spelling.class);

    /// Has a row for each service that has instances. The row's revision is that of the latest
    /// change of the service.
    static final Table<String, Empty> SERVICES = Table.ofKeys(7, "services", String.class)
            .indexedBy(SERVICE_SPELLINGS, (name, _) -> List.of(new Spelling(foldService(name), name)))
            .retention(Retention.automatic("The last instance with this service or tag is removed."));

    /// For each tag of a service, the number of instances that have it.
    static final Table<Tag, Integer> TAGS = Table.of(8, "tags", Tag.class, Integer.class)
            .retention(Retention.automatic("The last instance with this service or tag is removed."));

    /// An index that finds a check by its node and name. [NameOnNode#owner] is the check's
    /// instance, or empty for a check of the node.
    static final Table<NameOnNode, Empty> CHECK_NAMES = Table.ofKeys(9, "check names", NameOnNode.class);

    /// An index of the checks that are not passing. A [MemberCheck] is not included, because it
    /// does not apply to all instances on its node.
    static final Table<FailingCheck, Empty> FAILING_CHECKS = Table.ofKeys(10, "failing checks", FailingCheck.class);

    /// An index of the checks that the members run.
    static final Table<CheckKey, Empty> CHECKS_TO_RUN = Table.ofKeys(11, "checks to run", CheckKey.class);

    /// The checks. A row is attached to the lease that serves as the check's timer, if it has one.
    static final Table<CheckKey, CheckRecord> CHECKS = Table.of(12, "checks", CheckKey.class, CheckRecord.class)
            .indexedBy(CHECK_NAMES, (key, _) -> List.of(NameOnNode.of(key.node, key.name, key.instance)))
            .indexedBy(FAILING_CHECKS, (key, stored) -> FailingCheck.of(key, stored.check()))
            .indexedBy(CHECKS_TO_RUN, (key, stored) -> stored.isRunByMembers() ? List.of(key) : List.of())
            .retention(Retention.ownedByUsers("A user deregisters the check, its instance or its node."));

    /// The links between leases and the checks or nodes with which they end: see [LinkedLeases].
    /// Each row is attached to its lease.
    static final Table<Link, Empty> LINKS =
            Table.ofKeys(13, "links", Link.class).retention(Retention.automatic("The lease ends."));

    static final Table<Drain, Empty> DRAINS = Table.ofKeys(14, "confirmed drains", Drain.class)
            .retention(Retention.automatic("The instance recovers or is removed."));

    /// The states with which operators have overridden instances. While the instance is lost, its
    /// row is attached to a lease that deletes it after an hour.
    static final Table<InstanceKey, InstanceState> OVERRIDES = Table.of(
                    15, "overrides", InstanceKey.class, InstanceState.class)
            .retention(Retention.automatic(
                    "An operator resets the state, the instance is deregistered, or it has been lost for an"
                            + " hour."));

    /// The weights and labels that operators have set. While the instance is gone, its row is
    /// attached to a lease that deletes it.
    static final Table<InstanceKey, Adjusted> ADJUSTMENTS = Table.of(
                    22, "adjustments", InstanceKey.class, Adjusted.class)
            .retention(Retention.automatic(
                    "An operator resets the instance, it was deregistered a minute ago, or it has been lost for an"
                            + " hour."));

    /// The ids of the members that run checks. Each row is attached to a lease that its member
    /// renews.
    static final Table<Long, Empty> RUNNERS =
            Table.ofKeys(16, "check runners", Long.class).retention(Retention.automatic("The lease ends."));

    /// How often each check has recently become critical: see [FlapDamping].
    static final Table<CheckId, Integer> FAILURES = Table.of(17, "failures", CheckId.class, Integer.class)
            .retention(Retention.automatic("A minute passes without further failures."));

    /// How many instances each service has recently lost: see [ExpiryBrake].
    static final Table<String, ExpiryBrake.Window> LOSSES = Table.of(
                    18, "losses", String.class, ExpiryBrake.Window.class)
            .retention(Retention.automatic("A minute passes without further failures."));

    static final Table<Overdue, Empty> OVERDUE = Table.ofKeys(19, "overdue", Overdue.class)
            .retention(Retention.automatic("The instance recovers or is removed."));

    /// Has a row for each [Subject]. The row's revision is that of the subject's latest change.
    static final Table<Subject, Empty> CHANGES =
            Table.ofKeys(20, "changes", Subject.class).retention(Retention.fixedRows(Subject.values().length));

    static final int EPOCHS_MAX = 256;

    /// The epochs of [HistoryMark], the newest first. A row's revision is that of the epoch's last
    /// change.
    static final Table<Long, Epoch> EPOCHS = Table.of(23, "epochs", Long.class, Epoch.class)
            .since(2)
            .retention(Retention.limitedTo(EPOCHS_MAX, "The first change under a new leader displaces the oldest row.")
                    .harmlessBecause("A data centre whose copy is older keeps that copy, and raises an alert."));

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
            ADJUSTMENTS,
            RUNNERS,
            FAILURES,
            LOSSES,
            OVERDUE,
            CHANGES,
            EPOCHS);

    private RegistryTables() {}

    record InstanceKey(String service, InstanceId id) {
        static InstanceKey of(Instance instance) {
            return new InstanceKey(instance.service(), instance.id());
        }
    }

    /// An operator's adjustment, with the instance as its owner has last registered it.
    record Adjusted(Adjustment adjustment, Instance own) {}

    /// The key of a check's row.
    ///
    /// @param instance the name of the check's instance; empty for a check of the node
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

    /// The key of an index that finds a name regardless of its case, with a single read.
    ///
    /// @param folded the form that all spellings of the name have in common, usually lower case
    record Spelling(String folded, String name) {}

    /// The key of an index that finds an instance or a check by its node and its name, optionally
    /// ignoring the case of the name.
    record NameOnNode(String node, Spelling spelling, String owner) {
        static NameOnNode of(String node, String name, String owner) {
            return new NameOnNode(node, new Spelling(AsciiCase.lower(name), name), owner);
        }
    }

    /// @param lostRevision marks the last promotion that may have lost writes. A promoted standby
    ///     can have the same term as its former primary
    record Epoch(long term, long lostRevision, long beginMillis) {}

    record Tag(String service, String tag) {}

    record FailingCheck(InstanceId instance, Health health, String name) {
        static List<FailingCheck> of(CheckKey key, Check check) {
            return check.health() == Health.PASSING || MemberCheck.is(check)
                    ? List.of()
                    : List.of(new FailingCheck(key.instanceId(), check.health(), key.name));
        }
    }

    /// Links a lease to a check or to a node.
    ///
    /// @param check the name of the check; empty if the lease ends with the node
    record Link(String node, String check, long lease) {}

    /// Records that all subscribers at the member know that the instance is draining.
    record Drain(InstanceId instance, long member) {}

    /// Marks an instance that [ExpiryBrake] keeps although it has expired.
    ///
    /// @param check the name of the check that was not reported in time, or [ExpiryBrake#OWNER] if
    ///     the owner's lease has expired
    record Overdue(InstanceKey instance, String check) {}

    enum Subject {
        /// Changes when any node is registered, changed or removed.
        ANY_NODE,
        ANY_CHECK,
        /// Changes with the definitions of the checks that members run.
        DEFINITIONS_TO_RUN,
        /// Changes with the set of services or their tags.
        SET_OF_SERVICES
    }

    /// Returns the form in which the names of services are compared without regard to case. A name
    /// with `@@` belongs to a Nacos group and keeps its case, because Nacos distinguishes case and
    /// DNS cannot ask for such names.
    static String foldService(String name) {
        return name.contains("@@") ? name : AsciiCase.lower(name);
    }

    /// Looks up a name in [#INSTANCE_NAMES] or [#CHECK_NAMES]. Returns the service of the instance
    /// or the instance of the check, or null if the name does not exist.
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
