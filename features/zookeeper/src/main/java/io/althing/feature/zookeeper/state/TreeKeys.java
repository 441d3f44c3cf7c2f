package io.althing.feature.zookeeper.state;

import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The keys of the module's keyspace, and the paths of nodes in them.
///
/// The key of a node has a zero byte in place of its last slash. So the children of a node are one
/// range, without the nodes below them.
final class TreeKeys {
    static final String ROOT = "/";
    static final String CONFIG = "/zookeeper/config";
    static final String QUOTA = "/zookeeper/quota";
    static final Bytes SESSIONS = Bytes.utf8("s");
    static final Bytes DUE = Bytes.utf8("d");
    static final Bytes CHILD_COUNTS = Bytes.utf8("c");

    private static final String ZOOKEEPER = "/zookeeper";
    private static final byte NODE = 'n';
    private static final byte RESERVED = 'r';

    private TreeKeys() {}

    /// Whether a node exists from the start and cannot be deleted. Such a node has a record only
    /// once it was changed, so its key is outside the range of its siblings.
    static boolean isReserved(String path) {
        return switch (path) {
            case ROOT, ZOOKEEPER, QUOTA, CONFIG -> true;
            default -> false;
        };
    }

    /// Names of the reserved nodes below a node.
    static List<String> reservedChildren(String path) {
        return switch (path) {
            case ROOT -> List.of("zookeeper");
            case ZOOKEEPER -> List.of("config", "quota");
            default -> List.of();
        };
    }

    /// Whether a path has a valid syntax: absolute, without empty and relative names, and without
    /// control characters and others that ZooKeeper refuses.
    static boolean isValidPath(String path) {
        if (!path.startsWith(ROOT)) {
            return false;
        }
        int nameFrom = 1;
        for (int i = 1; i <= path.length(); i++) {
            char next = i == path.length() ? '/' : path.charAt(i);
            if (next != '/') {
                if (isRefused(next)) {
                    return false;
                }
                continue;
            }
            int length = i - nameFrom;
            boolean isRelative =
                    length == 1 && path.charAt(nameFrom) == '.' || length == 2 && path.startsWith("..", nameFrom);
            if (isRelative || length == 0 && path.length() > 1) {
                return false;
            }
            nameFrom = i + 1;
        }
        return true;
    }

    private static boolean isRefused(char next) {
        return next < 0x20 || next >= 0x7F && next < 0xA0 || next >= 0xD800 && next <= 0xF8FF || next >= 0xFFF0;
    }

    static Bytes node(String path) {
        byte[] text = path.getBytes(StandardCharsets.UTF_8);
        byte[] key = new byte[text.length + 1];
        System.arraycopy(text, 0, key, 1, text.length);
        if (isReserved(path)) {
            key[0] = RESERVED;
            return Bytes.wrap(key);
        }
        key[0] = NODE;
        int slash = text.length;
        while (slash > 0 && key[slash] != '/') {
            slash--;
        }
        // A relative path gets a key that no node has.
        key[slash] = 0;
        return Bytes.wrap(key);
    }

    static boolean isNode(Bytes key) {
        return key.array()[0] == NODE;
    }

    /// The path of a node, from its key.
    static String path(Bytes key) {
        byte[] text = key.array().clone();
        int slash = text.length - 1;
        while (text[slash] != 0) {
            slash--;
        }
        text[slash] = '/';
        return new String(text, 1, text.length - 1, StandardCharsets.UTF_8);
    }

    /// The keys of all nodes that are not reserved.
    static KeyRange nodes() {
        return KeyRange.prefix(Bytes.wrap(new byte[] {NODE}));
    }

    /// The keys of all children that are not reserved.
    static KeyRange children(String path) {
        return KeyRange.prefix(nodesFrom(path, 0));
    }

    /// The keys of all nodes below the children.
    static KeyRange grandchildren(String path) {
        return KeyRange.prefix(nodesFrom(path, '/'));
    }

    private static Bytes nodesFrom(String path, int separator) {
        String parent = path.equals(ROOT) ? "" : path;
        return Bytes.wrap(new ByteWriter(path.length() + 2)
                .writeByte(NODE)
                .writeRaw(parent.getBytes(StandardCharsets.UTF_8))
                .writeByte(separator)
                .toByteArray());
    }

    static Bytes childCounts(String path) {
        return join(CHILD_COUNTS, path);
    }

    static Bytes session(long id) {
        return Bytes.wrap(new ByteWriter(1 + Long.BYTES)
                .writeRaw(SESSIONS.array())
                .writeLong(id)
                .toByteArray());
    }

    static Bytes due(long atMillis, String path) {
        return Bytes.wrap(new ByteWriter(1 + Long.BYTES + path.length())
                .writeRaw(DUE.array())
                .writeLong(atMillis)
                .writeRaw(path.getBytes(StandardCharsets.UTF_8))
                .toByteArray());
    }

    static String duePath(Bytes key) {
        return text(key, DUE.length() + Long.BYTES);
    }

    /// The rest of a key as text.
    static String text(Bytes key, int from) {
        return new String(key.array(), from, key.length() - from, StandardCharsets.UTF_8);
    }

    private static Bytes join(Bytes prefix, String path) {
        byte[] text = path.getBytes(StandardCharsets.UTF_8);
        byte[] key = new byte[prefix.length() + text.length];
        System.arraycopy(prefix.array(), 0, key, 0, prefix.length());
        System.arraycopy(text, 0, key, prefix.length(), text.length);
        return Bytes.wrap(key);
    }
}
