package io.althing.cli.zookeeper;

import io.althing.cli.terminal.Json;
import io.althing.client.admin.Znode;
import java.util.List;

/// Formats nodes of ZooKeeper's tree.
final class ZnodeFormat {
    private ZnodeFormat() {}

    /// Returns the attributes of a node as lines of text, with the same names as in ZooKeeper's
    /// command-line client.
    static List<String> lines(Znode node) {
        Znode.Stat stat = node.stat();
        return List.of(
                "cZxid = " + hexadecimal(stat.czxid()),
                "ctime = " + stat.created(),
                "mZxid = " + hexadecimal(stat.mzxid()),
                "mtime = " + stat.modified(),
                "pZxid = " + hexadecimal(stat.pzxid()),
                "cversion = " + stat.cversion(),
                "dataVersion = " + stat.version(),
                "aclVersion = " + stat.aversion(),
                "ephemeralOwner = " + hexadecimal(stat.ephemeralOwner()),
                "dataLength = " + stat.dataLength(),
                "numChildren = " + stat.childCount());
    }

    static String hexadecimal(long number) {
        return "0x" + Long.toHexString(number);
    }

    /// Returns the last part of a node's path, with the node's kind unless it is persistent.
    static String name(Znode node) {
        String mark = node.kind() == Znode.Kind.PERSISTENT ? "" : " (" + Json.word(node.kind()) + ")";
        return node.path().substring(node.path().lastIndexOf('/') + 1) + mark;
    }
}
