package io.althing.feature.zookeeper.state;

import java.util.List;

/// The rules for the paths of nodes.
final class ZnodePaths {
    static final String ROOT = "/";
    static final String CONFIG = "/zookeeper/config";
    static final String QUOTA = "/zookeeper/quota";

    private static final String ZOOKEEPER = "/zookeeper";

    private ZnodePaths() {}

    /// Returns whether the path is that of a reserved node, which always exists and cannot be
    /// deleted.
    static boolean isReserved(String path) {
        return switch (path) {
            case ROOT, ZOOKEEPER, QUOTA, CONFIG -> true;
            default -> false;
        };
    }

    /// Returns the names of the node's children that are reserved nodes.
    static List<String> reservedChildren(String path) {
        return switch (path) {
            case ROOT -> List.of("zookeeper");
            case ZOOKEEPER -> List.of("config", "quota");
            default -> List.of();
        };
    }

    /// Returns whether ZooKeeper accepts the syntax of a path. The path must be absolute, and no
    /// name in it may be empty, `.` or `..`. Control characters and some other Unicode ranges are
    /// not allowed.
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

    /// Formats the suffix of a sequential node as ten digits with leading zeros. After the counter
    /// has overflowed, the suffix begins with a minus sign.
    static String sequenceNumber(int number) {
        String digits = Long.toString(Math.abs((long) number));
        String sign = number < 0 ? "-" : "";
        return sign + "0".repeat(Math.max(0, 10 - sign.length() - digits.length())) + digits;
    }
}
