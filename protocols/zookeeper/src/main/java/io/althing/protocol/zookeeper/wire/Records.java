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

    /// Converts an ACL that a client sent. A missing list becomes an empty list, and missing
    /// strings become empty strings.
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

    /// Returns the string that a client sent, or an empty string if it sent null.
    public static String text(@Nullable String value) {
        return value == null ? "" : value;
    }

    /// Wraps the data of a node. Null stays null, because ZooKeeper distinguishes null data from
    /// empty data.
    public static @Nullable Bytes bytes(byte @Nullable [] data) {
        return data == null ? null : Bytes.wrap(data);
    }

    public static byte @Nullable [] array(@Nullable Bytes data) {
        return data == null ? null : data.array();
    }
}
