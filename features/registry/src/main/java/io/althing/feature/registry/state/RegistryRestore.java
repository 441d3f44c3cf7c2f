package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.platform.state.Row;
import io.althing.platform.state.Table;
import io.althing.platform.state.TeamRestore;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Restores the nodes of a team and its permanent instances, with the registry's own operations.
/// It also decodes the earlier rows from which one removed instance is restored.
public final class RegistryRestore {

    public static final TeamRestore RULES = TeamRestore.of()
            .derived(RegistryTables.SERVICES, RegistryTables.TAGS)
            .rewritten(RegistryTables.NODES, RegistryRestore::node)
            .rewritten(RegistryTables.INSTANCES, RegistryRestore::instance)
            .live(
                    RegistryTables.CHECKS,
                    (keys, row) ->
                            RegistryTables.findInstance(row.key().instanceId(), keys) instanceof Row<?, ?> instance
                                    && instance.lease() != 0)
            .exportedAs(
                    RegistryTables.CHECKS,
                    (_, row) -> new CheckRecord(
                            row.value().asReported(), row.value().reported(), 0))
            .rewritten(RegistryTables.CHECKS, RegistryRestore::check)
            .live(RegistryTables.OVERRIDES, (keys, row) -> !isPermanent(keys, row.key()))
            .rewritten(RegistryTables.OVERRIDES, ofInstance(RegistryTables.OVERRIDES))
            .live(RegistryTables.ADJUSTMENTS, (keys, row) -> !isPermanent(keys, row.key()))
            .rewritten(RegistryTables.ADJUSTMENTS, ofInstance(RegistryTables.ADJUSTMENTS));

    private RegistryRestore() {}

    private static boolean isPermanent(KeyspaceView keys, RegistryTables.InstanceKey key) {
        return RegistryTables.INSTANCES.row(keys, key) instanceof Row<?, ?> row && row.lease() == 0;
    }

    /// The instance follows the change when the restore writes it again.
    private static <V> TeamRestore.Rewriter<RegistryTables.InstanceKey, V> ofInstance(
            Table<RegistryTables.InstanceKey, V> table) {
        return (keys, key, wanted) -> {
            TeamRestore.require(isPermanent(keys, key), "the instance is missing, or has a lease now");
            TeamRestore.copy(table, keys, key, wanted);
        };
    }

    private static void execute(Workspace keys, RegistryOperation... operations) {
        var writer = new RegistryWriter(keys, true);
        Stream.of(operations).forEach(writer::execute);
        writer.finish();
    }

    private static void node(Workspace keys, String name, @Nullable Node wanted) {
        if (wanted != null) {
            execute(keys, new RegistryOperation.PutNode(wanted, RegistryOperation.ANY));
            return;
        }
        TeamRestore.require(
                RegistryTables.INSTANCE_NAMES.where(name).isEmpty(keys)
                        && RegistryTables.LINKS.where(name).isEmpty(keys),
                "the node has live instances or sessions");
        execute(keys, new RegistryOperation.DeleteNode(name, RegistryOperation.ANY));
    }

    private static void instance(Workspace keys, RegistryTables.InstanceKey key, @Nullable ServiceInstance wanted) {
        if (wanted == null) {
            execute(keys, new RegistryOperation.DeleteInstance(key.id(), RegistryOperation.ANY));
            return;
        }
        var current = RegistryTables.findInstance(key.id(), keys);
        TeamRestore.require(
                RegistryTables.InstanceKey.of(wanted.definition()).equals(key)
                        && (current == null || current.key().equals(key)),
                "another service has an instance with this id");
        var put = new RegistryOperation.PutInstance(wanted.definition(), wanted.state(), 0, RegistryOperation.ANY);
        if (RegistryTables.NODES.contains(keys, key.id().node())) {
            execute(keys, put);
        } else {
            TeamRestore.require(!wanted.definition().address().isEmpty(), "the node of the instance no longer exists");
            execute(keys, new RegistryOperation.PutNode(Node.shared(key.id().node()), RegistryOperation.ANY), put);
        }
    }

    private static void check(Workspace keys, RegistryTables.CheckKey key, @Nullable CheckRecord wanted) {
        if (wanted == null) {
            execute(keys, new RegistryOperation.DeleteCheck(key.id(), RegistryOperation.ANY));
            return;
        }
        var current = RegistryTables.findCheck(key.id(), keys);
        TeamRestore.require(
                RegistryTables.CheckKey.of(wanted.check()).equals(key)
                        && (current == null || current.key().equals(key)),
                "another instance has a check with this id");
        Check check = wanted.check();
        if (current != null && check.definition().kind() != CheckKind.REPORTED) {
            // The health of now is more useful than that of an earlier moment.
            check = CheckRecord.withResult(
                    check, current.value().reported(), current.value().check().output());
        }
        if (current == null || !check.equals(current.value().asReported())) {
            execute(keys, new RegistryOperation.PutCheck(check, RegistryOperation.ANY));
        }
    }

    /// Returns the stored keys of the checks of an instance. An empty name stands for its node.
    public static KeyRange keysOfChecks(InstanceId id) {
        return RegistryTables.CHECKS.where(id.node(), id.name()).range();
    }

    /// Decodes a stored version of a check.
    public static Check checkOf(KeyValue version) {
        return RegistryTables.CHECKS.rowOf(version).value().asReported();
    }

    public static Bytes keyOfNode(String node) {
        return RegistryTables.NODES.bytesOf(node);
    }

    /// Decodes a stored version of a node.
    public static Node nodeOf(KeyValue version) {
        return RegistryTables.NODES.rowOf(version).value();
    }
}
