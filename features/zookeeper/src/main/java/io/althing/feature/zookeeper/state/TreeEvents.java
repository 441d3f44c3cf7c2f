package io.althing.feature.zookeeper.state;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import java.util.ArrayList;
import java.util.List;

/// The changes of one revision, in the order in which they were made. The state machine writes them
/// to [#KEY] with each change of the tree, so a watch of this key receives all of them.
///
/// @param zxid of these changes
/// @param events empty if only an ACL changed
public record TreeEvents(long zxid, List<TreeEvent> events) {
    /// In the keyspace of the module.
    public static final Bytes KEY = Bytes.utf8("e");

    public static final TreeEvents NONE = new TreeEvents(0, List.of());

    private static final TreeEvent.Type[] TYPES = TreeEvent.Type.values();

    public TreeEvents {
        events = List.copyOf(events);
    }

    Bytes encode() {
        var out = new ByteWriter(64).writeVarint(zxid).writeVarint(events.size());
        for (TreeEvent event : events) {
            out.writeByte(event.type().ordinal()).writeText(event.path());
        }
        return Bytes.wrap(out.toByteArray());
    }

    /// Reads the value of [#KEY].
    public static TreeEvents decode(Bytes value) {
        var in = new ByteReader(value.array());
        long zxid = in.readVarint();
        int count = in.readCount();
        var events = new ArrayList<TreeEvent>(count);
        for (int i = 0; i < count; i++) {
            events.add(new TreeEvent(Flags.readEnum(TYPES, in), in.readText()));
        }
        return new TreeEvents(zxid, events);
    }

    /// Reads only the zxid.
    static long zxid(Bytes value) {
        return new ByteReader(value.array()).readVarint();
    }
}
