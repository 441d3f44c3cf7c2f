package io.althing.feature.registry.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModules;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A store in memory with the module, and short methods for tests.
final class RegistryFixture {
    static final KeyRange ALL_KEYS = new KeyRange(Bytes.EMPTY, null);

    final RegistryModule module = RegistryModule.MACHINE;
    final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(module));
    private long index;

    CommandResult apply(Command command) {
        var result = store.apply(1, ++index, List.of(command)).getFirst();
        store.publish();
        return result;
    }

    RegistryResponse send(RegistryOperation... operations) {
        var result = apply(RegistryRequest.of(operations).command());
        return (RegistryResponse) ((CommandResult.ModuleResult) result).response();
    }

    /// Executes operations that succeed.
    ///
    /// @return the revision
    long done(RegistryOperation... operations) {
        var response = send(operations);
        assertThat(response).isInstanceOf(RegistryResponse.Done.class);
        return ((RegistryResponse.Done) response).revision();
    }

    RegistryResponse.Reason refusal(RegistryOperation... operations) {
        var response = send(operations);
        assertThat(response).isInstanceOf(RegistryResponse.Refused.class);
        return ((RegistryResponse.Refused) response).reason();
    }

    long grantLease(long id) {
        apply(Command.GrantLease.ofSeconds(id, 10));
        return id;
    }

    void expire(long lease) {
        assertThat(hasLease(lease)).isTrue();
        apply(new Command.ExpireLeases(1, List.of(lease)));
    }

    boolean hasLease(long lease) {
        return store.keys(RegistryModule.NUMBER).hasLease(lease);
    }

    RegistryView view() {
        return new RegistryView(store.keys(RegistryModule.NUMBER));
    }

    @Nullable
    ServiceInstance find(InstanceId id) {
        var registered = view().instance(id);
        return registered == null ? null : registered.value();
    }

    ServiceInstance instance(InstanceId id) {
        return Objects.requireNonNull(find(id), id.name());
    }

    Check check(CheckId id) {
        return Objects.requireNonNull(view().check(id), id.name()).value();
    }

    void checkInvariants() {
        module.checkInvariants(store.keys(RegistryModule.NUMBER));
    }

    static Node node(String name, String address) {
        return new Node(name, "", address, Collections.emptySortedMap(), Collections.emptySortedMap());
    }

    static RegistryOperation.PutNode putNode(String name) {
        return new RegistryOperation.PutNode(node(name, "10.0.0.1"), RegistryOperation.ANY);
    }

    /// An instance at the address of its node.
    static Instance instance(String service, InstanceId id, String... tags) {
        return new Instance(id, service, "", 8080, List.of(tags), new TreeMap<>(), new TreeMap<>(), 1, 1, false);
    }

    static RegistryOperation.PutInstance put(String service, InstanceId id, long lease, String... tags) {
        return new RegistryOperation.PutInstance(
                instance(service, id, tags), InstanceState.UP, lease, RegistryOperation.ANY);
    }

    static CheckDefinition definition(CheckKind kind, Duration deregisterAfter) {
        return new CheckDefinition(
                kind, "", new TreeMap<>(), Duration.ofSeconds(10), Duration.ZERO, 1, 1, 1, deregisterAfter, "");
    }

    static RegistryOperation.PutCheck put(CheckId id, String instance, Health health, CheckDefinition definition) {
        return new RegistryOperation.PutCheck(
                new Check(id, "", instance, health, "", "", definition), RegistryOperation.ANY);
    }

    static RegistryOperation.PutCheck put(CheckId id, String instance, Health health) {
        return put(id, instance, health, CheckDefinition.REPORTED);
    }

    static RegistryOperation.ReportHealth report(CheckId id, Health health) {
        return new RegistryOperation.ReportHealth(id, health, health.name());
    }
}
