package io.althing.feature.registry.state.datacenter;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.nio.charset.StandardCharsets;

/// The keys of the module's keyspace. The first byte is the kind; a zero byte ends the name.
final class DatacenterKeys {
    /// `NAME`: a [Datacenter].
    static final KeyRange DATACENTERS = KeyRange.prefix(Bytes.utf8("d"));

    private DatacenterKeys() {}

    static Bytes datacenter(String name) {
        return key('d', name);
    }

    /// `NAME`, then a key of the registry.
    static KeyPrefix copy(String name) {
        return new KeyPrefix(key('c', name));
    }

    /// The name in the key of a [Datacenter].
    static String name(Bytes key) {
        return new String(key.array(), 1, key.length() - 2, StandardCharsets.UTF_8);
    }

    private static Bytes key(char kind, String name) {
        return Bytes.wrap(new ByteWriter(32)
                .writeByte(kind)
                .writeRaw(name.getBytes(StandardCharsets.UTF_8))
                .writeByte(0)
                .toByteArray());
    }

    /// Without the name.
    static void write(ByteWriter out, Datacenter datacenter) {
        out.writeLong(datacenter.cluster())
                .writeVarint(datacenter.revision())
                .writeVarint(datacenter.currentMillis())
                .writeVarint(datacenter.roundTripMicros())
                .writeText(datacenter.problem());
    }

    static Datacenter read(String name, ByteReader in) {
        return new Datacenter(name, in.readLong(), in.readVarint(), in.readVarint(), in.readVarint(), in.readText());
    }
}
