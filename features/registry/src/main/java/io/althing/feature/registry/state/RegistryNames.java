package io.althing.feature.registry.state;

import io.althing.feature.registry.state.RegistryKeys.SpellingIndex;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.store.auth.RangePermission;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Collects the names that a caller must be allowed to write: `service/NAME` for instances and their
/// checks, `node/NAME` for nodes and their own.
///
/// Consul's clients and DNS find `ORDERS` when they ask for `orders`, so a caller that registers a
/// name must also be allowed to write it in lower case. To ask for the spellings that exist instead
/// would let the first caller decide.
final class RegistryNames {
    private static final RangePermission ALL_KEYS =
            new RangePermission(RangePermission.Access.WRITE, new KeyRange(Bytes.EMPTY, null));

    private final KeyspaceView keys;
    private final TreeSet<Bytes> names = new TreeSet<>();

    /// What the request has registered so far: values of the indexes of instances and checks.
    private final TreeMap<Bytes, String> added = new TreeMap<>();

    private boolean isForMembers;

    RegistryNames(KeyspaceView keys) {
        this.keys = keys;
    }

    /// An instance or check counts with the service that it has now and with its new one. For one that does
    /// not exist its node counts.
    void add(RegistryOperation operation) {
        switch (operation) {
            case RegistryOperation.PutNode(var node, var _) -> {
                addNode(node.name());
                addNode(SpellingIndex.folded(RegistryKeys.NODE, node.name()));
            }
            case RegistryOperation.DeleteNode delete -> addNode(delete.node());
            case RegistryOperation.PutInstance put -> {
                var key = RegistryKeys.serviceOf(put.instance().id());
                if (find(key) != null) {
                    addInstance(put.instance().id());
                }
                names.add(RegistryView.serviceName(put.instance().service()));
                names.add(RegistryView.serviceName(SpellingIndex.folded(
                        RegistryKeys.SERVICE, put.instance().service())));
                added.put(key, put.instance().service());
            }
            case RegistryOperation.DeleteInstance delete -> addInstance(delete.instance());
            case RegistryOperation.DeleteOwnInstance delete -> addInstance(delete.instance());
            case RegistryOperation.SetState set -> addInstance(set.instance());
            case RegistryOperation.OverrideState set -> addInstance(set.instance());
            case RegistryOperation.PutCheck(var check, var _) -> {
                var key = RegistryKeys.instanceOf(check.id());
                if (find(key) != null) {
                    addCheck(check.id());
                }
                addOwner(check.id().node(), check.instance());
                added.put(key, check.instance());
            }
            case RegistryOperation.DeleteCheck delete -> addCheck(delete.check());
            case RegistryOperation.ReportHealth report -> addCheck(report.check());
            case RegistryOperation.LinkLease _ -> {
                // Changes no node, instance or check.
            }
            case RegistryOperation.ConfirmDrain _, RegistryOperation.RunChecks _, RegistryOperation.LoseOwner _ ->
                isForMembers = true;
        }
    }

    private @Nullable String find(Bytes index) {
        var pair = keys.get(index);
        return added.containsKey(index)
                ? added.get(index)
                : pair == null ? null : pair.value().toString();
    }

    /// Adds the name of what changes when the lease ends that a key is attached to.
    void addOfKey(Bytes key) {
        switch (RegistryKeys.kind(key)) {
            case RegistryKeys.INSTANCE, RegistryKeys.LOSSES, RegistryKeys.OVERRIDE ->
                names.add(RegistryView.serviceName(InstanceRecord.service(key)));
            case RegistryKeys.CHECK -> addOwner(CheckRecord.id(key).node(), CheckRecord.instance(key));
            case RegistryKeys.FAILURES -> addCheck(RegistryKeys.checkId(key));
            default -> {
                // Nothing that is registered.
            }
        }
    }

    private void addNode(String node) {
        names.add(RegistryView.nodeName(node));
    }

    private void addInstance(InstanceId id) {
        String service = find(RegistryKeys.serviceOf(id));
        names.add(service == null ? RegistryView.nodeName(id.node()) : RegistryView.serviceName(service));
    }

    private void addCheck(CheckId id) {
        String instance = find(RegistryKeys.instanceOf(id));
        addOwner(id.node(), instance == null ? "" : instance);
    }

    /// @param instance that a check belongs to; empty for the node
    private void addOwner(String node, String instance) {
        if (instance.isEmpty()) {
            addNode(node);
        } else {
            addInstance(new InstanceId(node, instance));
        }
    }

    List<Bytes> all() {
        return List.copyOf(names);
    }

    /// Members send their own requests as root.
    List<RangePermission> permissions() {
        var permissions = new ArrayList<>(RangePermission.writing(all()));
        if (isForMembers) {
            permissions.add(ALL_KEYS);
        }
        return permissions;
    }
}
