package io.althing.cli.zookeeper;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.client.admin.Znode;
import java.util.List;
import java.util.Locale;

/// Formats nodes of ZooKeeper's tree.
final class ZnodeFormat {
    private ZnodeFormat() {}

    /// Returns the table cells of one node for `zk ls`.
    static String[] cells(Znode node) {
        Znode.Stat stat = node.stat();
        String mark = node.kind() == Znode.Kind.PERSISTENT ? "" : " (" + word(node.kind()) + ")";
        return new String[] {
            EscapedText.cell(node.path().substring(node.path().lastIndexOf('/') + 1)) + mark,
            String.valueOf(stat.childCount()),
            String.valueOf(stat.dataLength()),
            String.valueOf(stat.version()),
            InstantFormat.of(stat.modified())
        };
    }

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

    static JsonObject stat(Znode node) {
        Znode.Stat stat = node.stat();
        return Json.object(
                "path",
                node.path(),
                "kind",
                word(node.kind()),
                "ttlMillis",
                node.ttl().toMillis(),
                "czxid",
                hexadecimal(stat.czxid()),
                "ctime",
                stat.created().toString(),
                "mzxid",
                hexadecimal(stat.mzxid()),
                "mtime",
                stat.modified().toString(),
                "pzxid",
                hexadecimal(stat.pzxid()),
                "cversion",
                stat.cversion(),
                "version",
                stat.version(),
                "aversion",
                stat.aversion(),
                "ephemeralOwner",
                hexadecimal(stat.ephemeralOwner()),
                "dataLength",
                stat.dataLength(),
                "numChildren",
                stat.childCount());
    }

    static JsonArray acl(Znode node) {
        JsonArray all = new JsonArray();
        node.acl()
                .forEach(each -> all.add(Json.object(
                        "permissions", permissions(each.permissions()), "scheme", each.scheme(), "id", each.id())));
        return all;
    }

    /// Formats permission bits as in ZooKeeper's command-line client: `cdrwa` stands for create,
    /// delete, read, write and admin.
    private static String permissions(int sum) {
        return ((sum & 4) == 0 ? "" : "c")
                + ((sum & 8) == 0 ? "" : "d")
                + ((sum & 1) == 0 ? "" : "r")
                + ((sum & 2) == 0 ? "" : "w")
                + ((sum & 16) == 0 ? "" : "a");
    }

    static String hexadecimal(long number) {
        return "0x" + Long.toHexString(number);
    }

    private static String word(Znode.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }
}
