package io.althing.feature.zookeeper.service;

import com.google.protobuf.ByteString;
import io.althing.api.mapping.Mapping;
import io.althing.api.v1.CreateZnode;
import io.althing.api.v1.Znode;
import io.althing.api.v1.ZnodeAcl;
import io.althing.api.v1.ZnodeKind;
import io.althing.api.v1.ZnodeOperation;
import io.althing.api.v1.ZnodeStat;
import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.NodeKind;
import io.althing.feature.zookeeper.state.NodeStat;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.ZooKeeperRequest.ImportedNode;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.data.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts between the gRPC messages for znodes and the types of the state machine.
final class ZnodeMessages {
    private static final Mapping<NodeStat, ZnodeStat> STAT =
            Mapping.of(NodeStat.class, ZnodeStat.class).copy("numChildren", "childCount");
    private static final Mapping<AclEntry, ZnodeAcl> ACL = Mapping.of(AclEntry.class, ZnodeAcl.class);
    private static final Mapping<NodeKind, ZnodeKind> KIND_MESSAGE = Mapping.of(NodeKind.class, ZnodeKind.class);

    private ZnodeMessages() {}

    static Znode node(
            String path, io.althing.feature.zookeeper.state.Znode node, List<AclEntry> acl, boolean isStatOnly) {
        var message = Znode.newBuilder()
                .setPath(path)
                .setKind(KIND_MESSAGE.apply(node.kind()))
                .setTtlMillis(node.ttlMillis())
                .setStat(stat(node.stat()));
        if (isStatOnly) {
            return message.build();
        }
        Bytes data = node.data();
        if (data != null) {
            message.setData(ByteStrings.toByteString(data));
        }
        return message.addAllAcl(ACL.applyAll(acl)).build();
    }

    static ZnodeStat stat(NodeStat stat) {
        return STAT.apply(stat);
    }

    static TreeOperation operation(ZnodeOperation message) {
        return switch (message.getOperationCase()) {
            case CREATE -> create(message.getCreate());
            case SET -> {
                var set = message.getSet();
                yield new TreeOperation.SetData(set.getPath(), data(set.hasData(), set.getData()), set.getVersion());
            }
            case DELETE ->
                new TreeOperation.Delete(
                        message.getDelete().getPath(), message.getDelete().getVersion());
            case OPERATION_NOT_SET -> throw invalid("an operation is missing or unknown: upgrade the server");
        };
    }

    private static TreeOperation create(CreateZnode message) {
        NodeKind kind = kind(message.getKind());
        if (kind == NodeKind.EPHEMERAL) {
            throw invalid("ephemeral nodes need a session: create them with a ZooKeeper client");
        }
        return new TreeOperation.Create(
                message.getPath(),
                data(message.hasData(), message.getData()),
                message.getAclCount() == 0 ? List.of(AclEntry.ANYONE) : acl(message.getAclList()),
                kind,
                message.getSequential(),
                message.getTtlMillis());
    }

    static ImportedNode imported(Znode node) {
        ZnodeStat stat = node.getStat();
        NodeKind kind = kind(node.getKind());
        if (kind == NodeKind.EPHEMERAL) {
            throw invalid("ephemeral nodes cannot be imported: leave out " + node.getPath());
        }
        return new ImportedNode(
                node.getPath(),
                data(node.hasData(), node.getData()),
                acl(node.getAclList()),
                kind,
                node.getTtlMillis(),
                stat.getCzxid(),
                stat.getMzxid(),
                stat.getCtime(),
                stat.getMtime(),
                stat.getVersion(),
                stat.getAversion(),
                createdChildren(stat),
                stat.getPzxid());
    }

    /// Returns how many children the node has ever had. ZooKeeper's `cversion` counts creations and
    /// deletions, so it is twice this number minus the current number of children.
    private static int createdChildren(ZnodeStat stat) {
        return (stat.getCversion() + stat.getNumChildren()) >>> 1;
    }

    private static @Nullable Bytes data(boolean isPresent, ByteString data) {
        return isPresent ? ByteStrings.toBytes(data) : null;
    }

    private static List<AclEntry> acl(List<ZnodeAcl> entries) {
        return entries.stream()
                .map(each -> new AclEntry(each.getPermissions(), each.getScheme(), each.getId()))
                .toList();
    }

    private static NodeKind kind(ZnodeKind kind) {
        return switch (kind) {
            case PERSISTENT -> NodeKind.PERSISTENT;
            case EPHEMERAL -> NodeKind.EPHEMERAL;
            case CONTAINER -> NodeKind.CONTAINER;
            case TTL -> NodeKind.TTL;
            case UNRECOGNIZED -> throw invalid("unknown kind of node: upgrade the server");
        };
    }

    static RequestException invalid(String text) {
        return ErrorKind.INVALID_ARGUMENT.because(text);
    }
}
