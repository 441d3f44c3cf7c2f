package io.althing.feature.keys.service;

import static io.althing.feature.keys.service.KeysMessages.id;
import static io.althing.feature.keys.service.KeysMessages.move;
import static io.althing.feature.keys.service.KeysMessages.wire;

import io.althing.api.v1.CommitKeysResponse;
import io.althing.api.v1.FinishShardRequest;
import io.althing.api.v1.PrewriteRequest;
import io.althing.api.v1.ShardCluster;
import io.althing.api.v1.ShardDecisions;
import io.althing.api.v1.ShardMap;
import io.althing.api.v1.ShardMove;
import io.althing.api.v1.ShardRange;
import io.althing.api.v1.ShardSlice;
import io.althing.api.v1.ShardSliceKey;
import io.althing.api.v1.ShardTimestamp;
import io.althing.api.v1.ShardsGrpc;
import io.althing.api.v1.ShardsResponse;
import io.althing.api.v1.ValidateReadsRequest;
import io.althing.feature.keys.state.KeyOutcomes;
import io.althing.feature.keys.state.KeysLimits;
import io.althing.feature.keys.state.KeysOperation;
import io.althing.feature.keys.state.KeysPermissions;
import io.althing.feature.keys.state.KeysResponse;
import io.althing.feature.keys.state.KeysTables;
import io.althing.feature.keys.state.MapChange;
import io.althing.feature.keys.state.RangeMove;
import io.althing.feature.keys.state.RangeMoves;
import io.althing.feature.keys.state.ShardVersions;
import io.althing.feature.keys.state.ShardWrite;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.store.auth.Caller;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Implements the methods of the gRPC service `althing.v1.Shards`.

record ShardMethods(KeysReplica replica, KeysRequests requests) {
    private static final int DECISIONS_MAX = 1_000;
    private static final ReadPermission PARTICIPANT = ReadPermission.toWrite(KeysPermissions.PROTOCOL);

    void addTo(UnaryMethods methods) {
        methods.add(
                ShardsGrpc.getTimestampMethod(),
                (caller, _) -> requests.send(caller, new KeysOperation.NextTimestamp())
                        .thenApply(response -> ShardTimestamp.newBuilder()
                                .setTimestamp(((KeysResponse.Timestamp) response).value())
                                .setTimeMillis(replica.timeMillis())
                                .build()));
        methods.add(
                ShardsGrpc.getGetMapMethod(),
                (caller, _) -> replica.read(caller, PARTICIPANT, Consistency.LINEARIZABLE, this::map));
        methods.add(ShardsGrpc.getPrewriteMethod(), this::prewrite);
        methods.add(ShardsGrpc.getValidateMethod(), this::validate);
        methods.add(
                ShardsGrpc.getCommitPrimaryMethod(),
                (caller, request) -> requests.decide(
                        caller, new KeysOperation.CommitPrimary(id(request.getTransaction()), request.getTimestamp())));
        methods.add(
                ShardsGrpc.getGetOutcomeMethod(),
                (caller, request) -> replica.read(
                        caller,
                        PARTICIPANT,
                        Consistency.LINEARIZABLE,
                        keys -> KeysMessages.outcome(KeyOutcomes.find(keys, id(request), KeyOutcomes.ANYONE))));
        methods.add(
                ShardsGrpc.getFinishMethod(),
                (caller, request) -> send(
                        caller,
                        new KeysOperation.FinishSecondaries(id(request.getTransaction()), request.getTimestamp())));
        methods.add(
                ShardsGrpc.getForgetMethod(),
                (caller, request) -> send(caller, new KeysOperation.ForgetDecision(id(request))));
        methods.add(
                ShardsGrpc.getListDecisionsMethod(),
                (caller, _) ->
                        replica.read(caller, ReadPermission.ROOT, Consistency.LINEARIZABLE, ShardMethods::decisions));
        addMapChanges(methods);
    }

    private void addMapChanges(UnaryMethods methods) {
        methods.add(
                ShardsGrpc.getJoinMethod(),
                (caller, request) -> change(caller, new MapChange.JoinMap(request.getMapId(), request.getName())));
        methods.add(
                ShardsGrpc.getAddClusterMethod(),
                (caller, request) -> change(
                        caller,
                        new MapChange.AddCluster(replica.clusterId(), request.getName(), request.getEndpointsList())));
        methods.add(
                ShardsGrpc.getBeginMoveMethod(),
                (caller, request) -> requests.send(
                                caller, new KeysOperation.Administer(new MapChange.BeginMove(move(request))))
                        .thenApply(response -> response instanceof KeysResponse.Moving(RangeMove move) && move != null
                                ? wire(move)
                                : ShardMove.getDefaultInstance()));
        methods.add(ShardsGrpc.getReleaseMethod(), this::release);
        methods.add(ShardsGrpc.getAcceptMethod(), this::accept);
        methods.add(
                ShardsGrpc.getDropMethod(),
                (caller, request) -> change(caller, new MapChange.DropSlice(move(request))));
        methods.add(
                ShardsGrpc.getEndMoveMethod(),
                (caller, request) -> change(caller, new MapChange.EndMove(move(request))));
    }

    private CompletableFuture<ShardsResponse> send(Caller caller, KeysOperation operation) {
        return requests.send(caller, operation).thenApply(_ -> ShardsResponse.getDefaultInstance());
    }

    private CompletableFuture<ShardsResponse> change(Caller caller, MapChange change) {
        return send(caller, new KeysOperation.Administer(change));
    }

    private ShardMap map(KeyspaceView keys) {
        var map = ShardMap.newBuilder()
                .setId(replica.clusterId())
                .setKeyCount(KeysTables.LATEST.all().count(keys))
                .setSafePoint(ShardVersions.clock(keys).safePoint());
        if (KeysTables.PART.get(keys, KeysTables.ONLY) instanceof KeysTables.Part part) {
            map.setId(part.mapId()).setName(part.name());
        }
        if (KeysTables.HOME.get(keys, KeysTables.ONLY) instanceof KeysTables.Home home) {
            map.setId(home.id());
            home.clusters()
                    .forEach((name, endpoints) -> map.addClusters(
                            ShardCluster.newBuilder().setName(name).addAllEndpoints(endpoints.urls())));
            home.ranges()
                    .pieces()
                    .forEach(piece -> map.addRanges(
                            ShardRange.newBuilder().setFrom(wire(piece.from())).setCluster(piece.cluster())));
            if (home.move() instanceof RangeMove move) {
                map.setMove(wire(move));
            }
        }
        return map.build();
    }

    private static ShardDecisions decisions(KeyspaceView keys) {
        var decisions = ShardDecisions.newBuilder();
        KeysTables.DECISIONS
                .all()
                .rows(keys, DECISIONS_MAX)
                .forEach(row -> decisions.addCommits(FinishShardRequest.newBuilder()
                        .setTransaction(wire(row.key()))
                        .setTimestamp(row.value().revision())));
        return decisions.build();
    }

    private CompletableFuture<CommitKeysResponse> prewrite(Caller caller, PrewriteRequest request) {
        KeysMessages.check(List.of(), List.of(), request.getWritesList());
        MapChange.checkName(request.getPrimaryCluster());
        replica.requireQuota(KeysLimits.PREWRITE_QUOTA_PERCENT_MAX);
        return requests.commit(
                caller,
                new KeysOperation.Prewrite(
                        id(request.getTransaction()),
                        request.getSnapshot(),
                        request.getPrimaryCluster(),
                        KeysMessages.shardWrites(request.getWritesList())));
    }

    private CompletableFuture<CommitKeysResponse> validate(Caller caller, ValidateReadsRequest request) {
        KeysMessages.check(request.getReadsList(), request.getRangesList(), List.of());
        return requests.commit(
                caller,
                new KeysOperation.ValidateReads(
                        id(request.getTransaction()),
                        request.getSnapshot(),
                        request.getTimestamp(),
                        KeysMessages.reads(request.getReadsList(), request.getRangesList())));
    }

    private CompletableFuture<ShardSlice> release(Caller caller, ShardMove request) {
        return requests.send(caller, new KeysOperation.Administer(new MapChange.ReleaseSlice(move(request))))
                .thenCompose(response -> response instanceof KeysResponse.Blocked blocked
                        ? CompletableFuture.completedFuture(ShardSlice.newBuilder()
                                .setLock(KeysMessages.lock(blocked, replica.steadyMillis()))
                                .build())
                        : replica.read(
                                caller,
                                ReadPermission.ROOT,
                                Consistency.SERIALIZABLE,
                                keys -> slice(keys, Objects.requireNonNull(((KeysResponse.Moving) response).move()))));
    }

    private static ShardSlice slice(KeyspaceView keys, RangeMove move) {
        var clock = ShardVersions.clock(keys);
        var slice = ShardSlice.newBuilder()
                .setMove(wire(move))
                .setTimestamp(clock.timestamp())
                .setSafePoint(clock.safePoint());
        RangeMoves.keysOf(keys, move)
                .forEach(key -> slice.addKeys(ShardSliceKey.newBuilder()
                        .setKey(wire(key.write().key()))
                        .setValue(wire(key.write().value()))
                        .setDeleted(key.write().value() == null)
                        .setTimestamp(key.timestamp())
                        .setFirstTimestamp(key.firstTimestamp())));
        return slice.build();
    }

    private CompletableFuture<ShardsResponse> accept(Caller caller, ShardSlice slice) {
        var keys = slice.getKeysList().stream()
                .map(key -> new MapChange.MovedKey(
                        new ShardWrite(
                                ByteStrings.toBytes(key.getKey()),
                                key.getDeleted() ? null : ByteStrings.toBytes(key.getValue())),
                        key.getTimestamp(),
                        key.getFirstTimestamp()))
                .toList();
        return change(
                caller,
                new MapChange.AcceptSlice(
                        move(slice.getMove()), keys, new KeysTables.Clock(slice.getTimestamp(), slice.getSafePoint())));
    }
}
