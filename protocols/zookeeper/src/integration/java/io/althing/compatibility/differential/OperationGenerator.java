package io.althing.compatibility.differential;

import io.althing.platform.differential.Boundaries;
import io.althing.platform.differential.Grammar;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;

/// Random operations on a small tree, so that many of them meet. Some have arguments that
/// ZooKeeper's client refuses to send.
final class OperationGenerator {
    private static final String[] NAMES = {"a", "a", "b", "c", "s0000000000", "s0000000001"};
    private static final String[] MALFORMED = {
        "", "/", "x", "/a/", "/a//b", "/a/./b", "/b/..", "/a\u0001", "/\uf8ff", "/a\0b"
    };

    /// Not below the node of the run. The operations on them change nothing.
    private static final String[] OUTSIDE = {"/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config", "x"};

    private static final String[] USERS = {"ann:one", "bob:two"};
    private static final long HOUR_MILLIS = 3_600_000;

    private static final Grammar GRAMMAR = Grammar.read(OperationGenerator.class, "grammar.txt");

    /// The characters on both sides of each border between those that a path may and may not have.
    private static final String[] BORDER_CHARACTERS = {
        "\u001f", " ", "~", "\u007f", "\u009f", "\u00a0", "\ud7ff", "😀", "\ue000", "\uf900", "\uffef", "\ufff0"
    };

    private final Random random;
    private final Boundaries boundaries;
    private final int clients;

    OperationGenerator(Random random, int clients) {
        this.random = random;
        this.boundaries = new Boundaries(random);
        this.clients = clients;
    }

    Operation next() {
        int kind = random.nextInt(100);
        if (kind < 27) {
            return create();
        } else if (kind < 60) {
            return change(kind);
        } else if (kind < 85) {
            return read(kind);
        }
        return watchOrSession(kind);
    }

    private Operation operation(int type, String text, Function<String, Record> request) {
        return new Operation(random.nextInt(clients), type, text, request);
    }

    private Operation create() {
        String path = path();
        byte[] data = data();
        List<ACL> acl = acl();
        int flags = random.nextInt(20) == 0 ? boundaries.integer(4, 6) : random.nextInt(4);
        int kind = random.nextInt(10);
        if (kind == 0) {
            int mode = pick(5, 6, 6, 0);
            // ZooKeeper's server cannot apply another mode with a negative time to live.
            long ttl = mode == 0 ? HOUR_MILLIS : pick(HOUR_MILLIS, boundaries.number((1L << 40) - 1));
            return operation(
                    OpCode.createTTL,
                    "createTTL " + path + " flags " + mode + " ttl " + ttl + text(acl),
                    root -> new CreateTTLRequest(root + path, data, acl, mode, ttl));
        }
        int type = kind == 1 ? OpCode.createContainer : kind < 6 ? OpCode.create : OpCode.create2;
        int mode = type == OpCode.createContainer ? 4 : flags;
        String name =
                type == OpCode.createContainer ? "createContainer " : type == OpCode.create ? "create " : "create2 ";
        return operation(
                type,
                name + path + " flags " + mode + text(acl),
                root -> new CreateRequest(root + path, data, acl, mode));
    }

    private Operation change(int kind) {
        String path = path();
        int version = version();
        if (kind < 40) {
            if (random.nextInt(15) == 0) {
                String outside = pick(OUTSIDE);
                return operation(
                        OpCode.delete, "delete '" + outside + "' outside", _ -> new DeleteRequest(outside, -1));
            }
            return operation(
                    OpCode.delete,
                    "delete " + path + " version " + version,
                    root -> new DeleteRequest(root + path, version));
        } else if (kind < 48) {
            byte[] data = data();
            return operation(
                    OpCode.setData,
                    "setData " + path + " version " + version,
                    root -> new SetDataRequest(root + path, data, version));
        } else if (kind < 51) {
            List<ACL> acl = acl();
            return operation(
                    OpCode.setACL,
                    "setACL " + path + " version " + version + text(acl),
                    root -> new SetACLRequest(root + path, acl, version));
        }
        return multi();
    }

    private Operation multi() {
        List<Function<String, Op>> parts = new ArrayList<>();
        StringBuilder text = new StringBuilder("multi");
        int count = random.nextInt(5);
        for (int i = 0; i < count; i++) {
            String path = path();
            int version = version();
            byte[] data = data();
            switch (random.nextInt(7)) {
                case 6 -> {
                    var mode = pick(CreateMode.PERSISTENT_WITH_TTL, CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL);
                    long ttl = pick(HOUR_MILLIS, boundaries.number((1L << 40) - 1));
                    text.append(" | create %s %s ttl %d".formatted(path, mode, ttl));
                    parts.add(root -> Op.create(root + path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode, ttl));
                }
                case 0, 1, 2 -> {
                    int flags = random.nextInt(5);
                    List<ACL> acl = acl();
                    text.append(" | create ")
                            .append(path)
                            .append(" flags ")
                            .append(flags)
                            .append(text(acl));
                    parts.add(root -> Op.create(root + path, data, acl, flags));
                }
                case 3 -> {
                    text.append(" | delete ").append(path).append(" version ").append(version);
                    parts.add(root -> Op.delete(root + path, version));
                }
                case 4 -> {
                    text.append(" | setData ").append(path).append(" version ").append(version);
                    parts.add(root -> Op.setData(root + path, data, version));
                }
                default -> {
                    text.append(" | check ").append(path).append(" version ").append(version);
                    parts.add(root -> Op.check(root + path, version));
                }
            }
        }
        return operation(OpCode.multi, text.toString(), root -> multi(root, parts));
    }

    private static Record multi(String root, List<Function<String, Op>> parts) {
        return new MultiOperationRecord(
                parts.stream().map(part -> part.apply(root)).toList());
    }

    private Operation read(int kind) {
        boolean isOutside = random.nextInt(15) == 0;
        String path = isOutside ? pick(OUTSIDE) : path();
        Function<String, String> at = root -> isOutside ? path : root + path;
        String shown = "'" + path + "'" + (isOutside ? " outside" : "");
        boolean watch = random.nextInt(2) == 0;
        String watched = shown + (watch ? " watch" : "");
        if (kind < 66) {
            return operation(OpCode.getData, "getData " + watched, root -> new GetDataRequest(at.apply(root), watch));
        } else if (kind < 72) {
            return operation(OpCode.exists, "exists " + watched, root -> new ExistsRequest(at.apply(root), watch));
        } else if (kind < 75) {
            return operation(
                    OpCode.getChildren,
                    "getChildren " + watched,
                    root -> new GetChildrenRequest(at.apply(root), watch));
        } else if (kind < 78) {
            return operation(
                    OpCode.getChildren2,
                    "getChildren2 " + watched,
                    root -> new GetChildren2Request(at.apply(root), watch));
        } else if (kind < 80) {
            return operation(OpCode.getACL, "getACL " + shown, root -> new GetACLRequest(at.apply(root)));
        }
        return rareRead(path);
    }

    private Operation rareRead(String path) {
        return switch (random.nextInt(7)) {
            case 6 -> {
                int type = pick(Integer.MIN_VALUE, -12, 10, 23, 99, 108, Integer.MAX_VALUE);
                yield operation(type, "unknown " + type, _ -> new EmptyRecord());
            }
            case 4 -> operation(OpCode.check, "check " + path, root -> new CheckVersionRequest(root + path, 0));
            case 0 -> operation(OpCode.sync, "sync " + path, root -> new SyncRequest(root + path));
            case 1 ->
                operation(OpCode.getEphemerals, "getEphemerals " + path, root -> new GetEphemeralsRequest(root + path));
            case 2 ->
                operation(
                        OpCode.getAllChildrenNumber,
                        "getAllChildrenNumber " + path,
                        root -> new GetAllChildrenNumberRequest(root + path));
            case 3 -> operation(OpCode.whoAmI, "whoAmI", _ -> new EmptyRecord());
            default -> {
                String other = path();
                yield operation(
                        OpCode.multiRead,
                        "multiRead | getData " + path + " | getChildren " + other,
                        root -> multi(root, List.of(r -> Op.getData(r + path), r -> Op.getChildren(r + other))));
            }
        };
    }

    private Operation watchOrSession(int kind) {
        String path = path();
        if (kind < 90) {
            int mode = random.nextInt(8) == 0 ? boundaries.integer(1) : random.nextInt(2);
            return operation(
                    OpCode.addWatch,
                    "addWatch " + path + " mode " + mode,
                    root -> new AddWatchRequest(root + path, mode));
        } else if (kind < 93) {
            int type = random.nextInt(8) == 0 ? boundaries.integer(5) : 1 + random.nextInt(5);
            return random.nextBoolean()
                    ? operation(
                            OpCode.removeWatches,
                            "removeWatches " + path + " type " + type,
                            root -> new RemoveWatchesRequest(root + path, type))
                    : operation(
                            OpCode.checkWatches,
                            "checkWatches " + path + " type " + type,
                            root -> new CheckWatchesRequest(root + path, type));
        } else if (kind < 96) {
            String user = boundaries.sometimes(pick(USERS), () -> GRAMMAR.sentence("login", random));
            String scheme = random.nextInt(10) == 0 ? pick("ip", "unknown") : "digest";
            return operation(
                    OpCode.auth, "addAuth " + scheme + " " + user, _ -> new AuthPacket(0, scheme, bytes(user)));
        } else if (kind < 97) {
            return operation(OpCode.closeSession, "close session", _ -> new EmptyRecord());
        }
        List<List<String>> watches = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            watches.add(random.nextBoolean() ? List.of(path(), path()) : List.of());
        }
        return operation(
                Operation.RECONNECT,
                "reconnect, data, exist, child, persistent and recursive watches " + watches,
                root -> new SetWatches2(
                        0,
                        below(root, watches.get(0)),
                        below(root, watches.get(1)),
                        below(root, watches.get(2)),
                        below(root, watches.get(3)),
                        below(root, watches.get(4))));
    }

    private static List<String> below(String root, List<String> paths) {
        return paths.stream().map(path -> root + path).toList();
    }

    private String path() {
        if (random.nextInt(40) == 0) {
            return pick(MALFORMED);
        }
        if (random.nextInt(20) == 0) {
            return pick("", "/a") + "/" + pick(boundaries.text(255), pick(BORDER_CHARACTERS), pick("...", ".a", "a."));
        }
        StringBuilder path = new StringBuilder();
        int depth = 1 + random.nextInt(3);
        for (int i = 0; i < depth; i++) {
            path.append('/').append(random.nextInt(12) == 0 ? "s" : pick(NAMES));
        }
        return path.toString();
    }

    private int version() {
        return random.nextInt(3) > 0 ? -1 : boundaries.sometimes(random.nextInt(3), () -> boundaries.integer(-1));
    }

    private byte[] data() {
        return switch (random.nextInt(4)) {
            case 0 -> null;
            case 1 -> new byte[0];
            default -> bytes(boundaries.sometimes("data " + random.nextInt(100), () -> boundaries.text(4_096)));
        };
    }

    private List<ACL> acl() {
        if (random.nextInt(6) > 0) {
            return ZooDefs.Ids.OPEN_ACL_UNSAFE;
        }
        int permissions =
                random.nextInt(3) > 0 ? Perms.ALL : pick(random.nextInt(Perms.ALL + 1), boundaries.integer(Perms.ALL));
        ACL user = new ACL(permissions, new Id("digest", digest(pick(USERS))));
        ACL everyone = new ACL(permissions, ZooDefs.Ids.ANYONE_ID_UNSAFE);
        return switch (random.nextInt(14)) {
            case 10, 11, 12, 13 -> {
                String[] id = GRAMMAR.sentence("identity", random).split(":", 2);
                yield List.of(new ACL(permissions, new Id(id[0], id[1])));
            }
            case 0 -> List.of();
            case 1 -> List.of(user, everyone, user);
            case 2 -> List.of(new ACL(permissions, new Id("ip", pick("127.0.0.1", "10.0.0.0/8", "127.0.0.0/8", "x"))));
            case 3 -> List.of(new ACL(permissions, new Id(pick("unknown", "world", ""), "x")));
            case 4, 5 -> List.of(new ACL(permissions, ZooDefs.Ids.AUTH_IDS));
            case 6, 7 -> List.of(everyone);
            default -> List.of(user);
        };
    }

    private static String text(List<ACL> acl) {
        return acl == ZooDefs.Ids.OPEN_ACL_UNSAFE
                ? ""
                : " acl " + acl.toString().replace("\n", "");
    }

    private static String digest(String user) {
        try {
            return DigestAuthenticationProvider.generateDigest(user);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @SafeVarargs
    private <T> T pick(T... values) {
        return values[random.nextInt(values.length)];
    }
}
