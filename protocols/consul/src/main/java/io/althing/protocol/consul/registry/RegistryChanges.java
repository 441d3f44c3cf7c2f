package io.althing.protocol.consul.registry;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.UseType;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Collects the changes of one registration. Anything that is already registered in the same form
/// is skipped, so that clients which register repeatedly write nothing to the log.
public final class RegistryChanges {
    private final ApiCall call;
    private final RegistryView view;
    private final List<RegistryOperation> operations = new ArrayList<>();

    /// The operations that were skipped. The caller still needs the permission for them.
    private final List<RegistryOperation> unchanged = new ArrayList<>();

    /// The leases of unchanged TTL checks, which the registration renews.
    private final List<Long> renewed = new ArrayList<>();

    private RegistryChanges(ApiCall call, RegistryView view) {
        this.call = call;
        this.view = view;
    }

    /// Reads the registry linearizably, and passes a new set of changes to `change`.
    ///
    /// @param change adds the changes, and then calls [#write]
    public static void read(ApiCall call, Consumer<RegistryChanges> change) {
        call.read(
                store -> change.accept(new RegistryChanges(call, new RegistryView(store.keys(RegistryModule.NUMBER)))));
    }

    /// Returns the state of the registry before the changes.
    public RegistryView view() {
        return view;
    }

    public void put(Node node) {
        var known = view.node(node.name());
        if (known == null || !known.value().equals(node)) {
            operations.add(new RegistryOperation.PutNode(node, RegistryOperation.ANY));
        }
    }

    public void put(Instance instance) {
        call.activity().uses(UseType.HOLD, NameKind.SERVICE, Bytes.utf8(instance.service()), false);
        var known = view.instance(instance.id());
        if (known == null
                || !known.value().definition().equals(instance)
                || known.value().state() != view.stateWhenUp(instance)
                || known.value().lease() != 0) {
            operations.add(new RegistryOperation.PutInstance(instance, InstanceState.UP, 0, RegistryOperation.ANY));
        } else {
            unchanged.add(new RegistryOperation.PutInstance(instance, InstanceState.UP, 0, RegistryOperation.ANY));
        }
    }

    public void put(Check given) {
        Check check = given.registeredBy(call.caller().user());
        var known = view.check(check.id());
        var operation = new RegistryOperation.PutCheck(check, RegistryOperation.ANY);
        if (known == null || !known.value().equals(check)) {
            operations.add(operation);
            return;
        }
        unchanged.add(operation);
        if (view.ttlLease(check.id()) != 0) {
            renewed.add(view.ttlLease(check.id()));
        }
    }

    /// Registers a check, and keeps its current health and output if it already exists. Otherwise
    /// an instance that registers again would be critical until its next check.
    public void putKeepingHealth(Check check) {
        var known = view.check(check.id());
        put(
                known == null
                        ? check
                        : check.withResult(known.value().health(), known.value().output()));
    }

    public void delete(CheckId check) {
        operations.add(new RegistryOperation.DeleteCheck(check, RegistryOperation.ANY));
    }

    /// Writes all changes atomically, in one revision.
    ///
    /// @param done sends the response after a success
    /// @throws ApiException if the caller lacks the permission for a skipped operation
    public void write(Runnable done) {
        if (!unchanged.isEmpty()) {
            RegistryProposer.checkPermission(call, new RegistryRequest(unchanged));
        }
        RegistryProposer.write(call, operations, () -> {
            if (!renewed.isEmpty()) {
                call.member().keepAlive(renewed, _ -> {});
            }
            done.run();
        });
    }
}
