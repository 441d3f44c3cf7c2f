package io.althing.client.admin;

import com.google.protobuf.ByteString;
import io.althing.api.mapping.Mapping;
import io.althing.api.v1.BeginZnodeImportRequest;
import io.althing.api.v1.CreateZnode;
import io.althing.api.v1.DeleteZnode;
import io.althing.api.v1.GetZnodeRequest;
import io.althing.api.v1.ImportZnodesRequest;
import io.althing.api.v1.ListZnodesRequest;
import io.althing.api.v1.ListZooKeeperSessionsRequest;
import io.althing.api.v1.SetZnode;
import io.althing.api.v1.WriteZnodesRequest;
import io.althing.api.v1.WriteZnodesResponse;
import io.althing.api.v1.ZnodeKind;
import io.althing.api.v1.ZnodeOperation;
import io.althing.api.v1.ZnodeStat;
import io.althing.api.v1.ZnodesGrpc;
import io.althing.client.kv.Bytes;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Pages;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Lets operators read, change and import the tree that ZooKeeper clients use. Applications use a
/// ZooKeeper client instead. This API ignores the ACLs of nodes. With authentication enabled,
/// access to a node needs the permission for the key with the same name.
public final class Znodes {
    /// Pass this as the expected version to skip the version check.
    public static final int ANY_VERSION = -1;

    private static final int PAGE = 1000;

    private static final Mapping<ZnodeStat, Znode.Stat> STAT = Mapping.of(ZnodeStat.class, Znode.Stat.class)
            .copy("created", "ctime")
            .copy("modified", "mtime")
            .copy("childCount", "numChildren");
    private static final Mapping<io.althing.api.v1.Znode, Znode> NODE = Mapping.of(
                    io.althing.api.v1.Znode.class, Znode.class)
            .using(STAT, Mapping.of(ByteString.class, Bytes.class, Bytes::of))
            .using(Mapping.of(ZnodeKind.class, Znode.Kind.class, Znodes::kind));
    private static final Mapping<Znode, io.althing.api.v1.Znode> NODE_MESSAGE = Mapping.of(
                    Znode.class, io.althing.api.v1.Znode.class)
            .using(Mapping.of(Bytes.class, ByteString.class, Bytes::toByteString))
            .using(Mapping.of(Znode.Stat.class, ZnodeStat.class)
                    .copy("ctime", "created")
                    .copy("mtime", "modified")
                    .copy("numChildren", "childCount"));
    private static final Mapping<io.althing.api.v1.ZooKeeperSession, ZooKeeperSession> SESSION =
            Mapping.of(io.althing.api.v1.ZooKeeperSession.class, ZooKeeperSession.class);

    private final Rpc rpc;

    public Znodes(Rpc rpc) {
        this.rpc = rpc;
    }

    /// A kind that this version does not know is reported as persistent.
    private static Znode.Kind kind(ZnodeKind wire) {
        return wire == ZnodeKind.UNRECOGNIZED ? Znode.Kind.PERSISTENT : Znode.Kind.valueOf(wire.name());
    }

    /// Reads a node. Fails with [io.althing.client.error.NotFoundException] if the node does not
    /// exist.
    public Answer<Znode> get(String path) {
        var request = GetZnodeRequest.newBuilder().setPath(path);
        return rpc.read(ZnodesGrpc.getGetMethod(), request.build(), NODE);
    }

    /// Lists the children of a node, ordered by name. The stream fetches pages lazily, so consuming
    /// it blocks and can throw as [Answer#await()] does.
    ///
    /// @param isStatOnly whether to leave out data and ACLs
    public Stream<Znode> children(String path, boolean isStatOnly) {
        ListZnodesRequest.Builder request = ListZnodesRequest.newBuilder()
                .setPath(path)
                .setStatOnly(isStatOnly)
                .setLimit(PAGE);
        return Pages.read(
                rpc,
                ZnodesGrpc.getListMethod(),
                page -> request.setPage(page).build(),
                page -> NODE.applyAll(page.getNodesList()),
                page -> page.getNextPage());
    }

    /// Creates a node that belongs to no session, and returns its path.
    ///
    /// @param kind any kind except [Znode.Kind#EPHEMERAL]
    /// @param ttl the time to live of a [Znode.Kind#TTL] node; zero for all other kinds
    /// @param isSequential whether a sequence number is appended to the path
    public Answer<String> create(
            String path, Optional<Bytes> data, Znode.Kind kind, Duration ttl, boolean isSequential) {
        CreateZnode.Builder create = CreateZnode.newBuilder()
                .setPath(path)
                .setKind(ZnodeKind.valueOf(kind.name()))
                .setTtlMillis(ttl.toMillis())
                .setSequential(isSequential);
        data.ifPresent(bytes -> create.setData(bytes.toByteString()));
        return write(
                List.of(ZnodeOperation.newBuilder().setCreate(create).build()),
                answer -> answer.getResults(0).getPath());
    }

    /// Replaces the data of a node.
    ///
    /// @param version the expected version, or [#ANY_VERSION]
    public Answer<Znode.Stat> set(String path, Bytes data, int version) {
        SetZnode.Builder set =
                SetZnode.newBuilder().setPath(path).setData(data.toByteString()).setVersion(version);
        return write(
                List.of(ZnodeOperation.newBuilder().setSet(set).build()),
                answer -> STAT.apply(answer.getResults(0).getStat()));
    }

    /// Deletes these nodes atomically, and returns the zxid, which is ZooKeeper's id of the change.
    ///
    /// @param paths the paths of the nodes; children must come before their parents
    /// @param version the version that each node must have, or [#ANY_VERSION]
    public Answer<Long> delete(List<String> paths, int version) {
        return write(
                paths.stream()
                        .map(each -> ZnodeOperation.newBuilder()
                                .setDelete(
                                        DeleteZnode.newBuilder().setPath(each).setVersion(version))
                                .build())
                        .toList(),
                WriteZnodesResponse::getZxid);
    }

    private <T> Answer<T> write(List<ZnodeOperation> operations, Function<WriteZnodesResponse, T> decode) {
        var request = WriteZnodesRequest.newBuilder().addAllOperations(operations);
        return rpc.write(ZnodesGrpc.getWriteMethod(), request.build(), decode);
    }

    /// Deletes existing nodes to prepare for importing a tree from a ZooKeeper ensemble. Changes
    /// after the import get greater zxids than the ensemble's, so that its clients can switch to
    /// this cluster.
    ///
    /// @param source a description of the ensemble, for the audit log
    /// @return the number of deleted nodes; call this method again until it returns 0
    public Answer<Integer> beginImport(String source) {
        var request = BeginZnodeImportRequest.newBuilder().setSource(source);
        return rpc.idempotent(ZnodesGrpc.getBeginImportMethod(), request.build(), answer -> answer.getDeleted());
    }

    /// Imports nodes from a ZooKeeper ensemble with their metadata, and overwrites existing nodes.
    ///
    /// @param nodes the nodes to write, parents before their children
    /// @param deleted the paths to delete first, children before their parents
    public Answer<Long> importNodes(List<Znode> nodes, List<String> deleted) {
        ImportZnodesRequest request = ImportZnodesRequest.newBuilder()
                .addAllNodes(nodes.stream().map(NODE_MESSAGE).toList())
                .addAllDeleted(deleted)
                .build();
        return rpc.idempotent(ZnodesGrpc.getImportNodesMethod(), request, answer -> answer.getZxid());
    }

    /// Returns the sessions of ZooKeeper's clients. Pages are read as for [#children].
    public Stream<ZooKeeperSession> sessions() {
        var request = ListZooKeeperSessionsRequest.newBuilder().setLimit(PAGE);
        return Pages.read(
                rpc,
                ZnodesGrpc.getListSessionsMethod(),
                page -> request.setPage(page).build(),
                page -> SESSION.applyAll(page.getSessionsList()),
                page -> page.getNextPage());
    }
}
