package io.althing.feature.registry.service;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.history.ChangeSource;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.search.NameSource;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Explains the changes of service instances, and restores their descriptions or whole instances.
public record InstanceChanges(StateAccess<RegistryRequest> state) implements ChangeSource.Versioned {
    @Override
    public String kind() {
        return "service";
    }

    @Override
    public int keyspace() {
        return RegistryModule.NUMBER;
    }

    @Override
    public @Nullable Subject describe(Scope scope, Bytes key, long revision) {
        if (!(scope.keys(keyspace()).version(key, revision) instanceof KeyValue version)) {
            return null;
        }
        ServiceInstance instance = RegistryView.instanceOf(version);
        Instance own = instance.definition();
        Bytes name = Bytes.utf8(own.service());
        String id = own.id().node() + "/" + own.id().name();
        String detail = instance.host() + ":" + own.port() + " " + instance.state() + " " + instance.health();
        return scope.may(toRead(name)) ? new Subject(name, id, detail, RegistryView.serviceName(own.service())) : null;
    }

    @Override
    public KeyRange keysOf(Bytes name) {
        return RegistryView.keysOfInstances(NameSource.text(name));
    }

    @Override
    public ReadPermission toRead(Bytes name) {
        return ReadPermission.of(RegistryView.serviceName(NameSource.text(name)));
    }

    @Override
    public ReadPermission toWrite(Bytes name) {
        return ReadPermission.toWrite(RegistryView.serviceName(NameSource.text(name)));
    }

    /// Returns one line for each attribute, so that a difference shows which attribute has changed.
    @Override
    public Bytes valueOf(Scope scope, KeyValue version) {
        ServiceInstance instance = RegistryView.instanceOf(version);
        Instance own = instance.definition();
        var lines = new ArrayList<>(List.of(
                "host: " + instance.host(),
                "port: " + own.port(),
                "state: " + instance.state(),
                "health: " + instance.health() + (instance.isOverdue() ? ", overdue" : ""),
                "weight: " + own.passingWeight(),
                "warning weight: " + own.warningWeight()));
        own.tags().forEach(tag -> lines.add("tag: " + tag));
        own.labels().forEach((name, value) -> lines.add("label " + name + ": " + value));
        own.taggedAddresses()
                .forEach((name, each) -> lines.add("address " + name + ": " + each.address() + ":" + each.port()));
        return Bytes.utf8(String.join("\n", lines));
    }

    @Override
    public CompletableFuture<?> restore(Scope scope, KeyValue version, @Nullable KeyValue current) {
        if (current == null) {
            return RemovedInstance.register(state, scope, version).thenAccept(InstanceChanges::requireDone);
        }
        if (RegistryView.instanceOf(current).isOverdue()) {
            throw ErrorKind.FAILED_PRECONDITION.because("the instance has expired: let its owner register it again");
        }
        if (new RegistryView(scope.keys(keyspace())).hasAdjustment(current.key())) {
            throw ErrorKind.FAILED_PRECONDITION.because(
                    "an operator has set the weight or the labels of the instance: reset them first");
        }
        var put = new RegistryOperation.PutInstance(
                RegistryView.instanceOf(version).definition(),
                RegistryView.instanceOf(current).state(),
                current.lease(),
                current.modRevision());
        return state.write(scope.caller(), RegistryRequest.of(put), RegistryResponse.class)
                .thenAccept(InstanceChanges::requireDone);
    }

    private static void requireDone(RegistryResponse response) {
        if (response instanceof RegistryResponse.Refused refused) {
            throw RequestErrors.of(refused.exception());
        }
    }
}
