package io.althing.protocol.zookeeper.wire;

import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.NodeStat;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/// Converts between ZooKeeper's records and the types of the state machine.
public final class Records {
    private Records() {}

    public static Stat stat(NodeStat stat) {
        return new Stat(
                stat.czxid(),
                stat.mzxid(),
                stat.ctimeMillis(),
                stat.mtimeMillis(),
                stat.version(),
                stat.cversion(),
                stat.aversion(),
                stat.ephemeralOwner(),
                stat.dataLength(),
                stat.childCount(),
                stat.pzxid());
    }

    public static List<ACL> acl(List<AclEntry> entries) {
        return entries.stream()
                .map(entry -> new ACL(entry.permissions(), new Id(entry.scheme(), entry.id())))
                .toList();
    }

    /// @param acl as a client sent it: anything may be missing
    public static List<AclEntry> entries(@Nullable List<ACL> acl) {
        if (acl == null) {
            return List.of();
        }
        var entries = new ArrayList<AclEntry>(acl.size());
        for (ACL each : acl) {
            Id id = each.getId();
            entries.add(new AclEntry(each.getPerms(), text(id.getScheme()), text(id.getId())));
        }
        return entries;
    }

    /// A string that a client sent, which may be null.
    public static String text(@Nullable String value) {
        return value == null ? "" : value;
    }

    /// @param data null is not the same as empty
    public static @Nullable Bytes bytes(byte @Nullable [] data) {
        return data == null ? null : Bytes.wrap(data);
    }

    public static byte @Nullable [] array(@Nullable Bytes data) {
        return data == null ? null : data.array();
    }
}
