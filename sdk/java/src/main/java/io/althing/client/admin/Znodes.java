package io.althing.client.admin;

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
import io.althing.api.v1.ZnodeOperation;
import io.althing.api.v1.ZnodesGrpc;
import io.althing.client.kv.Bytes;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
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

    private final Rpc rpc;

    public Znodes(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Reads a node. Fails with [io.althing.client.error.NotFoundException] if the node does not
    /// exist.
    public Answer<Znode> get(String path) {
        return rpc.call(
                ZnodesGrpc.getGetMethod(),
                GetZnodeRequest.newBuilder().setPath(path).build(),
                RetryMode.READ,
                Znode::of);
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
        return CoordinationAdmin.pages(page -> rpc.call(
                ZnodesGrpc.getListMethod(),
                request.clone().setPage(page).build(),
                RetryMode.READ,
                answer -> new CoordinationAdmin.Page<>(
                        answer.getNodesList().stream().map(Znode::of).toList(), answer.getNextPage())));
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
                .setKind(Znode.toWire(kind))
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
                answer -> Znode.Stat.of(answer.getResults(0).getStat()));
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
        return rpc.call(
                ZnodesGrpc.getWriteMethod(),
                WriteZnodesRequest.newBuilder().addAllOperations(operations).build(),
                RetryMode.WRITE,
                decode);
    }

    /// Deletes existing nodes to prepare for importing a tree from a ZooKeeper ensemble. Changes
    /// after the import get greater zxids than the ensemble's, so that its clients can switch to
    /// this cluster.
    ///
    /// @param source a description of the ensemble, for the audit log
    /// @return the number of deleted nodes; call this method again until it returns 0
    public Answer<Integer> beginImport(String source) {
        return rpc.call(
                ZnodesGrpc.getBeginImportMethod(),
                BeginZnodeImportRequest.newBuilder().setSource(source).build(),
                RetryMode.DEDUPLICATED,
                answer -> answer.getDeleted());
    }

    /// Imports nodes from a ZooKeeper ensemble with their metadata, and overwrites existing nodes.
    ///
    /// @param nodes the nodes to write, parents before their children
    /// @param deleted the paths to delete first, children before their parents
    public Answer<Long> importNodes(List<Znode> nodes, List<String> deleted) {
        ImportZnodesRequest request = ImportZnodesRequest.newBuilder()
                .addAllNodes(nodes.stream().map(Znode::toWire).toList())
                .addAllDeleted(deleted)
                .build();
        return rpc.call(ZnodesGrpc.getImportNodesMethod(), request, RetryMode.DEDUPLICATED, answer -> answer.getZxid());
    }

    /// Returns the sessions of ZooKeeper's clients. Pages are read as for [#children].
    public Stream<ZooKeeperSession> sessions() {
        return CoordinationAdmin.pages(page -> rpc.call(
                ZnodesGrpc.getListSessionsMethod(),
                ListZooKeeperSessionsRequest.newBuilder()
                        .setLimit(PAGE)
                        .setPage(page)
                        .build(),
                RetryMode.READ,
                answer -> new CoordinationAdmin.Page<>(
                        answer.getSessionsList().stream()
                                .map(ZooKeeperSession::of)
                                .toList(),
                        answer.getNextPage())));
    }
}
