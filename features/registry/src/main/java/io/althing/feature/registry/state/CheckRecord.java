package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import org.jspecify.annotations.Nullable;

/// A [Check] as it is stored. The key is attached to the lease that is its timer.
///
/// @param reported health, while the check stays critical as it is flapping
/// @param changeRevision kept apart from that of the key, which also changes with the timer
record CheckRecord(Check check, Health reported, long changeRevision) {
    static CheckId id(Bytes key) {
        var names = RegistryKeys.names(key);
        return new CheckId(names.get(0), names.get(2));
    }

    /// The name of its instance; empty for a check of the node.
    static String instance(Bytes key) {
        return RegistryKeys.names(key).get(1);
    }

    static Check withResult(Check check, Health health, String output) {
        return new Check(
                check.id(), check.title(), check.instance(), health, output, check.notes(), check.definition());
    }

    /// The check with the health that was reported.
    Check asReported() {
        return withResult(check, reported, check.output());
    }

    static @Nullable KeyValue find(CheckId id, KeyspaceView keys) {
        var index = keys.get(RegistryKeys.instanceOf(id));
        return index == null
                ? null
                : keys.get(RegistryKeys.check(id, index.value().toString()));
    }

    Bytes encode() {
        var out = new ByteWriter(64)
                .writeByte(check.health().ordinal())
                .writeByte(reported.ordinal())
                .writeVarint(changeRevision)
                .writeText(check.title())
                .writeText(check.output())
                .writeText(check.notes());
        FieldCodec.writeDefinition(out, check.definition());
        return Bytes.wrap(out.toByteArray());
    }

    static CheckRecord decode(KeyValue pair) {
        var in = new ByteReader(pair.value().array());
        var health = FieldCodec.readHealth(in);
        var reported = FieldCodec.readHealth(in);
        long changeRevision = in.readVarint();
        var check = new Check(
                id(pair.key()),
                in.readText(),
                instance(pair.key()),
                health,
                in.readText(),
                in.readText(),
                FieldCodec.readDefinition(in));
        return new CheckRecord(check, reported, changeRevision);
    }

    /// Reads only the health.
    static Health health(KeyValue pair) {
        return FieldCodec.readHealth(new ByteReader(pair.value().array()));
    }

    static Registered<Check> registered(KeyValue pair) {
        var record = decode(pair);
        return new Registered<>(record.check, pair.createRevision(), record.changeRevision);
    }
}
