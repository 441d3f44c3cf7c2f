package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.Node;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import org.jspecify.annotations.Nullable;

/// A [Node] as it is stored: its name is in the key.
final class NodeRecord {
    private NodeRecord() {}

    static @Nullable KeyValue find(String name, KeyspaceView keys) {
        return keys.get(RegistryKeys.key(RegistryKeys.NODE, name));
    }

    static Bytes encode(Node node) {
        var out = new ByteWriter(64);
        FieldCodec.writeNode(out, node);
        return Bytes.wrap(out.toByteArray());
    }

    static Registered<Node> registered(KeyValue pair) {
        String name = RegistryKeys.names(pair.key()).getFirst();
        var node = FieldCodec.readNode(name, new ByteReader(pair.value().array()));
        return new Registered<>(node, pair.createRevision(), pair.modRevision());
    }
}
