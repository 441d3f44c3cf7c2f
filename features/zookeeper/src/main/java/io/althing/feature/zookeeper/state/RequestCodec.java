package io.althing.feature.zookeeper.state;

import io.althing.store.command.Command;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Requests as bytes in the log. The format is on disk: numbers are never reused, a changed set of
/// fields gets a new number, and an unknown one is an error.
///
/// The paths of operations are the names of the command.
final class RequestCodec {
    private static final int CREATE_SESSION = 1;
    private static final int ATTACH_SESSION = 2;
    private static final int CLOSE_SESSION = 3;
    private static final int WRITE = 4;
    private static final int DELETE_DUE = 5;
    private static final int BEGIN_IMPORT = 6;
    private static final int IMPORT_NODES = 7;
    private static final int DELETE_IMPORTED = 8;

    private static final int CREATE = 1;
    private static final int DELETE = 2;
    private static final int SET_DATA = 3;
    private static final int SET_ACL = 4;
    private static final int CHECK_VERSION = 5;

    private static final NodeKind[] KINDS = NodeKind.values();

    private RequestCodec() {}

    /// @throws IllegalArgumentException if a number is out of range, so that it would be refused by
    ///     [#decode]
    static Command.ModuleRequest command(ZooKeeperRequest request) {
        List<Bytes> names = switch (request) {
            case ZooKeeperRequest.Write(var _, var _, var _, var _, var operations)
            when operations.size() == 1 ->
                List.of(Bytes.utf8(operations.getFirst().path()));
            case ZooKeeperRequest.Write write ->
                write.operations().stream().map(each -> Bytes.utf8(each.path())).toList();
            case ZooKeeperRequest.DeleteDue delete ->
                delete.paths().stream().map(Bytes::utf8).toList();
            case ZooKeeperRequest.DeleteImported delete ->
                delete.paths().stream().map(Bytes::utf8).toList();
            default -> List.of();
        };
        var out = new ByteWriter(expectedBytes(request));
        write(out, request);
        return new Command.ModuleRequest(
                ZooKeeperModule.NUMBER, names, takesSpace(request), Bytes.wrap(out.toByteArray()));
    }

    /// A client can connect and delete while there is no space.
    private static boolean takesSpace(ZooKeeperRequest request) {
        return switch (request) {
            case ZooKeeperRequest.Write write -> takesSpace(write.operations());
            case ZooKeeperRequest.ImportNodes _ -> true;
            case ZooKeeperRequest.CreateSession _,
                    ZooKeeperRequest.AttachSession _,
                    ZooKeeperRequest.CloseSession _,
                    ZooKeeperRequest.DeleteDue _,
                    ZooKeeperRequest.BeginImport _,
                    ZooKeeperRequest.DeleteImported _ -> false;
        };
    }

    private static boolean takesSpace(List<TreeOperation> operations) {
        for (TreeOperation each : operations) {
            if (!(each instanceof TreeOperation.Delete || each instanceof TreeOperation.CheckVersion)) {
                return true;
            }
        }
        return false;
    }

    private static int expectedBytes(ZooKeeperRequest request) {
        int bytes = 128;
        if (request instanceof ZooKeeperRequest.Write write) {
            for (TreeOperation operation : write.operations()) {
                var data = operation instanceof TreeOperation.Create create
                        ? create.data()
                        : operation instanceof TreeOperation.SetData setData ? setData.data() : null;
                bytes += 16 + (data == null ? 0 : data.length());
            }
        }
        return bytes;
    }

    private static void write(ByteWriter out, ZooKeeperRequest request) {
        switch (request) {
            case ZooKeeperRequest.CreateSession(var timeout, var password, var client) ->
                out.writeByte(CREATE_SESSION)
                        .writeVarint(inRange(timeout.toMillis(), 1))
                        .writeBytes(password)
                        .writeText(client);
            case ZooKeeperRequest.AttachSession(var session, var password, var client) ->
                out.writeByte(ATTACH_SESSION)
                        .writeLong(session)
                        .writeBytes(password)
                        .writeText(client);
            case ZooKeeperRequest.CloseSession(var session) -> write(out.writeByte(CLOSE_SESSION), session);
            case ZooKeeperRequest.Write write -> {
                write(out.writeByte(WRITE), write.session());
                out.writeVarint(inRange(write.timeMillis(), 0)).writeByte(Flags.of(write.isTransaction()));
                out.writeVarint(write.identities().size());
                write.identities().forEach(each -> out.writeText(each.scheme()).writeText(each.id()));
                write.operations().forEach(each -> write(out, each));
            }
            case ZooKeeperRequest.DeleteDue(var timeMillis, var _) ->
                out.writeByte(DELETE_DUE).writeVarint(inRange(timeMillis, 0));
            case ZooKeeperRequest.BeginImport(var lastZxid) ->
                out.writeByte(BEGIN_IMPORT).writeVarint(inRange(lastZxid, 0));
            case ZooKeeperRequest.ImportNodes(var nodes) -> {
                out.writeByte(IMPORT_NODES).writeVarint(nodes.size());
                nodes.forEach(each -> write(out, each));
            }
            case ZooKeeperRequest.DeleteImported _ -> out.writeByte(DELETE_IMPORTED);
        }
    }

    private static long inRange(long value, long min) {
        if (value < min) {
            throw new IllegalArgumentException("a number of " + value + " where " + min + " is the least");
        }
        return value;
    }

    private static void write(ByteWriter out, SessionAttachment session) {
        out.writeLong(session.session()).writeVarint(session.attachment());
    }

    private static void write(ByteWriter out, TreeOperation operation) {
        switch (operation) {
            case TreeOperation.Create create -> {
                out.writeByte(CREATE).writeByte(create.kind().ordinal()).writeByte(Flags.of(create.isSequential()));
                if (create.kind() == NodeKind.TTL) {
                    out.writeVarint(create.ttlMillis());
                }
                NodeRecord.writeAcl(out, create.acl());
                writeData(out, create.data());
            }
            case TreeOperation.Delete(var _, var version) -> writeInt(out.writeByte(DELETE), version);
            case TreeOperation.SetData(var _, var data, var version) -> {
                writeInt(out.writeByte(SET_DATA), version);
                writeData(out, data);
            }
            case TreeOperation.SetAcl(var _, var acl, var version) -> {
                writeInt(out.writeByte(SET_ACL), version);
                NodeRecord.writeAcl(out, acl);
            }
            case TreeOperation.CheckVersion(var _, var version) -> writeInt(out.writeByte(CHECK_VERSION), version);
        }
    }

    private static void write(ByteWriter out, ZooKeeperRequest.ImportedNode node) {
        out.writeText(node.path()).writeByte(node.kind().ordinal()).writeVarint(node.ttlMillis());
        NodeRecord.writeAcl(out, node.acl());
        out.writeVarint(node.czxid()).writeVarint(node.mzxid());
        out.writeVarint(node.ctimeMillis()).writeVarint(node.mtimeMillis());
        writeInt(out, node.version());
        writeInt(out, node.aversion());
        writeInt(out, node.createdChildren());
        out.writeVarint(node.pzxid());
        writeData(out, node.data());
    }

    /// Takes one byte for -1.
    private static void writeInt(ByteWriter out, int value) {
        out.writeVarint(Integer.toUnsignedLong(value + 1));
    }

    private static void writeData(ByteWriter out, @Nullable Bytes data) {
        out.writeByte(Flags.of(data != null));
        if (data != null) {
            out.writeBytes(data);
        }
    }

    /// @throws IllegalArgumentException if this version does not know the request
    static ZooKeeperRequest decode(Command.ModuleRequest moduleRequest) {
        var in = new ByteReader(moduleRequest.request().array());
        int kind = in.readByte();
        ZooKeeperRequest request = switch (kind) {
            case CREATE_SESSION ->
                new ZooKeeperRequest.CreateSession(
                        Duration.ofMillis(inRange(in.readVarint(), 1)), in.readBytes(), in.readText());
            case ATTACH_SESSION -> new ZooKeeperRequest.AttachSession(in.readLong(), in.readBytes(), in.readText());
            case CLOSE_SESSION -> new ZooKeeperRequest.CloseSession(readSession(in));
            case WRITE -> readWrite(in, moduleRequest.names());
            case DELETE_DUE ->
                new ZooKeeperRequest.DeleteDue(
                        inRange(in.readVarint(), 0),
                        moduleRequest.names().stream().map(Bytes::toString).toList());
            case BEGIN_IMPORT -> new ZooKeeperRequest.BeginImport(inRange(in.readVarint(), 0));
            case IMPORT_NODES -> readImport(in);
            case DELETE_IMPORTED ->
                new ZooKeeperRequest.DeleteImported(
                        moduleRequest.names().stream().map(Bytes::toString).toList());
            default -> throw new IllegalArgumentException("unknown kind of request: " + kind);
        };
        in.requireEnd();
        return request;
    }

    private static SessionAttachment readSession(ByteReader in) {
        return new SessionAttachment(in.readLong(), in.readVarint());
    }

    private static ZooKeeperRequest.Write readWrite(ByteReader in, List<Bytes> paths) {
        var session = readSession(in);
        long timeMillis = inRange(in.readVarint(), 0);
        boolean isTransaction = Flags.has(Flags.read(in, 1), 0);
        int identityCount = in.readCount();
        var identities = new ArrayList<Identity>(identityCount);
        for (int i = 0; i < identityCount; i++) {
            identities.add(new Identity(in.readText(), in.readText()));
        }
        var operations = new ArrayList<TreeOperation>(paths.size());
        for (Bytes path : paths) {
            operations.add(readOperation(in, path.toString()));
        }
        return new ZooKeeperRequest.Write(session, identities, timeMillis, isTransaction, operations);
    }

    private static TreeOperation readOperation(ByteReader in, String path) {
        int type = in.readByte();
        return switch (type) {
            case CREATE -> {
                var kind = Flags.readEnum(KINDS, in);
                boolean isSequential = Flags.has(Flags.read(in, 1), 0);
                long ttlMillis = kind == NodeKind.TTL ? in.readVarint() : 0;
                var acl = NodeRecord.readAcl(in);
                yield new TreeOperation.Create(path, readData(in), acl, kind, isSequential, ttlMillis);
            }
            case DELETE -> new TreeOperation.Delete(path, readInt(in));
            case SET_DATA -> {
                int version = readInt(in);
                yield new TreeOperation.SetData(path, readData(in), version);
            }
            case SET_ACL -> {
                int version = readInt(in);
                yield new TreeOperation.SetAcl(path, NodeRecord.readAcl(in), version);
            }
            case CHECK_VERSION -> new TreeOperation.CheckVersion(path, readInt(in));
            default -> throw new IllegalArgumentException("unknown type of operation: " + type);
        };
    }

    private static ZooKeeperRequest.ImportNodes readImport(ByteReader in) {
        int count = in.readCount();
        var nodes = new ArrayList<ZooKeeperRequest.ImportedNode>(count);
        for (int i = 0; i < count; i++) {
            String path = in.readText();
            var kind = Flags.readEnum(KINDS, in);
            long ttlMillis = in.readVarint();
            var acl = NodeRecord.readAcl(in);
            long czxid = in.readVarint();
            long mzxid = in.readVarint();
            long ctimeMillis = in.readVarint();
            long mtimeMillis = in.readVarint();
            int version = readInt(in);
            int aversion = readInt(in);
            int createdChildren = readInt(in);
            long pzxid = in.readVarint();
            nodes.add(new ZooKeeperRequest.ImportedNode(
                    path,
                    readData(in),
                    acl,
                    kind,
                    ttlMillis,
                    czxid,
                    mzxid,
                    ctimeMillis,
                    mtimeMillis,
                    version,
                    aversion,
                    createdChildren,
                    pzxid));
        }
        return new ZooKeeperRequest.ImportNodes(nodes);
    }

    private static int readInt(ByteReader in) {
        return (int) in.readVarint() - 1;
    }

    private static @Nullable Bytes readData(ByteReader in) {
        return Flags.has(Flags.read(in, 1), 0) ? in.readBytes() : null;
    }
}
