package io.althing.feature.registry.service;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryRestore;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.StateAccess;
import io.althing.platform.scope.WorkScope;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.query.ChangeScan;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Registers a removed instance again from the registry's history. The instance gets the health
/// checks that were removed with it, because without them it would count as healthy for ever. If its
/// node is gone too, the node returns with its own checks.
final class RemovedInstance {
    private final ChangeScan history;

    /// The position before the newest change.
    private final Bytes start;

    private RemovedInstance(ChangeScan history) {
        this.history = history;
        this.start = history.position();
    }

    /// Registers a version of an instance for the caller, unless the instance exists again. The
    /// caller needs the same permissions as for any other registration.
    static CompletableFuture<RegistryResponse> register(
            StateAccess<RegistryRequest> state, Scope scope, KeyValue version) {
        ServiceInstance instance = RegistryView.instanceOf(version);
        InstanceId id = instance.definition().id();
        var known = new RegistryView(scope.keys(RegistryModule.NUMBER)).node(id.node());
        List<RegistryOperation> operations = new ArrayList<>();
        boolean isShared;
        try (ChangeScan scan = scope.store().scanChanges(RegistryModule.NUMBER)) {
            var removed = new RemovedInstance(scan);
            if (known == null) {
                ChangeScan.Change ofNode = removed.lastDeletion(RegistryRestore.keyOfNode(id.node()));
                Node node = RegistryRestore.nodeOf(removed.before(ofNode));
                isShared = node.equals(Node.shared(id.node()));
                if (!isShared) {
                    operations.add(new RegistryOperation.PutNode(node, 0));
                    operations.addAll(removed.checks(new InstanceId(id.node(), ""), ofNode.revision()));
                }
            } else {
                isShared = known.value().equals(Node.shared(id.node()));
            }
            operations.add(new RegistryOperation.PutInstance(instance.definition(), instance.state(), 0, 0));
            operations.addAll(
                    removed.checks(id, removed.lastDeletion(version.key()).revision()));
        }
        var request = new RegistryRequest(operations);
        return isShared
                ? SharedNodes.write(state, scope.caller(), id.node(), request)
                : RegistrationRules.check(state, scope.caller(), "", request)
                        .thenCompose(_ -> state.write(scope.caller(), request, RegistryResponse.class));
    }

    private ChangeScan.Change lastDeletion(Bytes key) {
        history.seek(start);
        while (history.next() instanceof ChangeScan.Change change) {
            WorkScope.step();
            if (change.isDelete() && change.key().equals(key)) {
                return change;
            }
        }
        throw compacted();
    }

    /// Returns the operations that register the checks which a revision has removed.
    private List<RegistryOperation> checks(InstanceId id, long revision) {
        KeyRange keys = RegistryRestore.keysOfChecks(id);
        List<RegistryOperation> operations = new ArrayList<>();
        history.seek(Objects.requireNonNull(keys.to()), revision);
        while (history.next() instanceof ChangeScan.Change change
                && change.revision() == revision
                && change.key().compareTo(keys.from()) >= 0) {
            if (change.isDelete() && keys.contains(change.key())) {
                operations.add(new RegistryOperation.PutCheck(RegistryRestore.checkOf(before(change)), 0));
            }
        }
        return operations.reversed();
    }

    private KeyValue before(ChangeScan.Change deletion) {
        if (history.version(deletion.key(), deletion.previousRevision()) instanceof KeyValue version) {
            return version;
        }
        throw compacted();
    }

    private static RequestException compacted() {
        return ErrorKind.FAILED_PRECONDITION.because(
                "the history no longer has the node or the health checks of this instance: register it again");
    }
}
