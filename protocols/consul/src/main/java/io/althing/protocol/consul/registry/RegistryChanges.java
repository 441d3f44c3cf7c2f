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
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The changes of one registration. What is registered already in the same way is left out, so that
/// clients that register again and again write nothing to the log.
public final class RegistryChanges {
    private final ApiCall call;
    private final RegistryView view;
    private final List<RegistryOperation> operations = new ArrayList<>();

    /// What is left out. The caller needs the permission for it all the same.
    private final List<RegistryOperation> unchanged = new ArrayList<>();

    /// Leases of checks whose time begins anew, although nothing else changes.
    private final List<Long> renewed = new ArrayList<>();

    private RegistryChanges(ApiCall call, RegistryView view) {
        this.call = call;
        this.view = view;
    }

    /// @param change compares with what is registered, and calls [#write]
    public static void read(ApiCall call, Consumer<RegistryChanges> change) {
        call.read(
                store -> change.accept(new RegistryChanges(call, new RegistryView(store.keys(RegistryModule.NUMBER)))));
    }

    /// What is registered before the changes.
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

    /// Registers a check that keeps its health, if it is known: an instance that registers again does
    /// not become critical until its next check.
    public void putKeepingHealth(Check check) {
        var known = view.check(check.id());
        put(
                known == null
                        ? check
                        : new Check(
                                check.id(),
                                check.title(),
                                check.instance(),
                                known.value().health(),
                                known.value().output(),
                                check.notes(),
                                check.definition()));
    }

    public void delete(CheckId check) {
        operations.add(new RegistryOperation.DeleteCheck(check, RegistryOperation.ANY));
    }

    /// Makes all changes in one revision, or none.
    ///
    /// @param done responds
    /// @throws ApiException if the caller may not register what is registered already
    public void write(Runnable done) {
        if (!unchanged.isEmpty()) {
            RegistryProposer.checkPermission(call, new RegistryRequest(unchanged));
        }
        RegistryProposer.write(call, operations, () -> {
            if (!renewed.isEmpty()) {
                call.environment().member().keepAlive(renewed, _ -> {});
            }
            done.run();
        });
    }
}
