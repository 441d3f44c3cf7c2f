package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A [ServiceInstance] as it is stored: identity and service are in its key, and the key is attached
/// to its lease.
final class InstanceRecord {
    private static final int IS_OVERDUE = 0;

    private InstanceRecord() {}

    static InstanceId id(Bytes key) {
        var names = RegistryKeys.names(key);
        return new InstanceId(names.get(1), names.get(2));
    }

    static String service(Bytes key) {
        return RegistryKeys.names(key).getFirst();
    }

    static @Nullable KeyValue find(InstanceId id, KeyspaceView keys) {
        var index = keys.get(RegistryKeys.serviceOf(id));
        return index == null ? null : find(index, keys);
    }

    /// @param index with the service of the instance
    static KeyValue find(KeyValue index, KeyspaceView keys) {
        var names = RegistryKeys.names(index.key());
        var key = RegistryKeys.key(RegistryKeys.INSTANCE, index.value().toString(), names.get(0), names.get(1));
        return Objects.requireNonNull(keys.get(key), "an instance has a record and an index");
    }

    /// How much space a description takes.
    static int bytes(Instance instance) {
        var out = new ByteWriter(128);
        FieldCodec.writeInstance(out, instance);
        return out.size();
    }

    static Bytes encode(ServiceInstance instance) {
        var definition = instance.definition();
        boolean hasNodeAddress = definition.address().isEmpty();
        var out = new ByteWriter(128)
                .writeByte(Flags.of(instance.isOverdue()))
                .writeByte(instance.state().ordinal())
                .writeByte(instance.health().ordinal())
                .writeText(hasNodeAddress ? instance.host() : "");
        FieldCodec.writeInstance(out, definition);
        return Bytes.wrap(out.toByteArray());
    }

    static ServiceInstance decode(KeyValue pair) {
        var in = new ByteReader(pair.value().array());
        int flags = in.readByte();
        var state = FieldCodec.readState(in);
        var health = FieldCodec.readHealth(in);
        String nodeAddress = in.readText();
        var definition = FieldCodec.readInstance(id(pair.key()), service(pair.key()), in);
        String host = definition.address().isEmpty() ? nodeAddress : definition.address();
        return new ServiceInstance(definition, host, state, health, pair.lease(), Flags.has(flags, IS_OVERDUE));
    }

    static Registered<ServiceInstance> registered(KeyValue pair) {
        return new Registered<>(decode(pair), pair.createRevision(), pair.modRevision());
    }
}
