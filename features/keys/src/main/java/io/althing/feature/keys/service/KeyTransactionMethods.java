package io.althing.feature.keys.service;

import static io.althing.feature.keys.service.KeysMessages.id;
import static io.althing.feature.keys.service.KeysMessages.wire;

import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.CommitKeysResponse;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.KeyTransactionId;
import io.althing.api.v1.KeyTransactionOutcome;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.KeyWrite;
import io.althing.api.v1.LockKeyRequest;
import io.althing.api.v1.LockKeyResponse;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.ReadKeysResponse;
import io.althing.api.v1.VersionedKey;
import io.althing.feature.keys.state.KeyName;
import io.althing.feature.keys.state.KeyOutcomes;
import io.althing.feature.keys.state.KeysLimits;
import io.althing.feature.keys.state.KeysModule;
import io.althing.feature.keys.state.KeysOperation;
import io.althing.feature.keys.state.KeysPermissions;
import io.althing.feature.keys.state.KeysResponse;
import io.althing.feature.keys.state.KeysTables;
import io.althing.feature.keys.state.PrivateIds;
import io.althing.feature.keys.state.ReadSet;
import io.althing.feature.keys.state.ShardVersions;
import io.althing.feature.keys.state.TxId;
import io.althing.platform.encoding.Fingerprints;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.RangePageQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Implements the methods of the gRPC service `althing.v1.KeyTransactions`.

record KeyTransactionMethods(KeysReplica replica, KeysRequests requests) {
    private static final int PAGE_KEYS_MAX = 1_000;

    void addTo(UnaryMethods methods) {
        methods.add(KeyTransactionsGrpc.getReadMethod(), this::read);
        methods.add(KeyTransactionsGrpc.getLockMethod(), this::lock);
        methods.add(KeyTransactionsGrpc.getCommitMethod(), this::commitWithinShare);
        methods.add(KeyTransactionsGrpc.getRollbackMethod(), this::rollBack);
        methods.add(
                KeyTransactionsGrpc.getListMethod(),
                (caller, _) -> replica.read(
                        caller,
                        ReadPermission.ROOT,
                        Consistency.LINEARIZABLE,
                        keys -> KeyTransactionList.of(keys, replica.timeMillis())));
    }

    private static String userOf(Caller caller) {
        return Objects.requireNonNullElse(caller.user(), KeyOutcomes.ANYONE);
    }

    private CompletableFuture<ReadKeysResponse> read(Caller caller, ReadKeysRequest request) {
        if (request.getLimit() < 0 || request.getLimit() > PAGE_KEYS_MAX || request.getSnapshot() < 0) {
            throw new IllegalArgumentException(
                    "the limit must be from 0 to " + PAGE_KEYS_MAX + ", and the snapshot must not be negative");
        }
        int limit = request.getLimit() == 0 ? PAGE_KEYS_MAX : request.getLimit();
        if (request.getKey().isEmpty() && request.getRangeEnd().isEmpty() && !request.getSharded()) {
            return replica.read(
                    caller,
                    ReadPermission.ANY_USER,
                    Consistency.LINEARIZABLE,
                    keys -> page(keys.revision()).build());
        }
        KeyRange range = KeysMessages.range(request.getKey(), request.getRangeEnd());
        return request.getSharded()
                ? readSharded(caller, range, request.getSnapshot(), limit)
                : readOrdinary(caller, range, request.getSnapshot(), limit);
    }

    private ReadKeysResponse.Builder page(long snapshot) {
        return ReadKeysResponse.newBuilder()
                .setSnapshot(snapshot)
                .setTimeMillis(replica.timeMillis())
                .setFeatureLevel(replica.featureLevel());
    }

    private CompletableFuture<ReadKeysResponse> readOrdinary(Caller caller, KeyRange range, long snapshot, int limit) {
        return replica.readOrdinary(caller, new RangePageQuery(range, snapshot, false, limit, KeysLimits.BYTES_MAX))
                .thenApply(found -> {
                    var page = page(snapshot == 0 ? found.revision() : snapshot);
                    found.pairs()
                            .forEach(pair -> page.addKeys(VersionedKey.newBuilder()
                                    .setKey(wire(pair.key()))
                                    .setValue(wire(pair.value()))
                                    .setRevision(pair.modRevision())
                                    .setCreateRevision(pair.createRevision())
                                    .setVersion(pair.version())
                                    .setLease(pair.lease())));
                    if (found.hasMore()) {
                        page.setNextKey(wire(
                                KeyRange.single(found.pairs().getLast().key()).to()));
                    }
                    return page.build();
                });
    }

    private CompletableFuture<ReadKeysResponse> readSharded(Caller caller, KeyRange range, long snapshot, int limit) {
        var permission = ReadPermission.toWrite(KeysPermissions.PROTOCOL)
                .and(ReadPermission.of(KeysPermissions.rangeOf(true, range)));
        Function<KeyspaceView, ReadKeysResponse> read = keys -> {
            var found = ShardVersions.read(keys, range, snapshot, limit);
            var page = page(snapshot).setNextKey(wire(found.next()));
            found.versions()
                    .forEach(version -> page.addKeys(VersionedKey.newBuilder()
                            .setKey(wire(version.key()))
                            .setValue(wire(version.value()))
                            .setRevision(version.timestamp())));
            if (found.blocked() instanceof KeysResponse.Blocked blocked) {
                page.setLock(KeysMessages.lock(blocked, replica.steadyMillis()));
            }
            return page.build();
        };
        // A local read is enough once this member's clock has reached the snapshot's timestamp. That timestamp, or
        // a greater one, was issued after all locks and versions that the snapshot needs were written, so this
        // member has them.
        return replica.read(
                        caller,
                        permission,
                        Consistency.SERIALIZABLE,
                        keys -> snapshot > 0
                                && snapshot <= ShardVersions.clock(keys).timestamp())
                .thenCompose(isObserved -> isObserved
                        ? CompletableFuture.completedFuture(new KeysResponse.Done())
                        : requests.send(caller, new KeysOperation.Observe(snapshot)))
                .thenCompose(_ -> replica.read(caller, permission, Consistency.SERIALIZABLE, read));
    }

    private CompletableFuture<LockKeyResponse> lock(Caller caller, LockKeyRequest request) {
        TxId transaction = id(request.getTransaction());
        var name = new KeyName(request.getSharded(), ByteStrings.toBytes(request.getKey()));
        return requests.send(caller, new KeysOperation.TakeLock(transaction, name, userOf(caller), request.getLabel()))
                .thenCompose(response -> response instanceof KeysResponse.LockState(boolean isGranted) && isGranted
                        ? CompletableFuture.completedFuture(null)
                        : replica.awaitTurn(caller, transaction))
                .thenCompose(_ -> replica.read(
                        caller,
                        ReadPermission.ANY_USER,
                        Consistency.SERIALIZABLE,
                        keys -> LockKeyResponse.newBuilder()
                                .setGranted(PrivateIds.ofLocks(keys, transaction, userOf(caller))
                                        .equals(KeysTables.HOLDERS.get(keys, name)))
                                .setSnapshot(name.isSharded() ? 0 : keys.revision())
                                .build()));
    }

    private CompletableFuture<KeyTransactionOutcome> rollBack(Caller caller, KeyTransactionId request) {
        var rollBack = new KeysOperation.RollBack(id(request), userOf(caller));
        return replica.requireShare(caller, rollBack.transaction(), KeysLimits.EMPTY_QUOTA_PERCENT_MAX)
                .thenCompose(_ -> requests.decide(caller, rollBack));
    }

    private CompletableFuture<CommitKeysResponse> commitWithinShare(Caller caller, CommitKeysRequest request) {
        boolean isEmpty =
                request.getWritesCount() == 0 && otherParts(request).equals(CommitRequest.getDefaultInstance());
        return replica.requireShare(
                        caller, id(request.getTransaction()), isEmpty ? KeysLimits.EMPTY_QUOTA_PERCENT_MAX : 100)
                .thenCompose(_ -> commit(caller, request));
    }

    private CompletableFuture<CommitKeysResponse> commit(Caller caller, CommitKeysRequest request) {
        KeysMessages.check(request.getReadsList(), request.getRangesList(), request.getWritesList());
        replica.requireQuota(KeysLimits.OUTCOME_QUOTA_PERCENT_MAX);
        TxId transaction = id(request.getTransaction());
        ReadSet reads = KeysMessages.reads(request.getReadsList(), request.getRangesList());
        CommitRequest others = otherParts(request);
        boolean hasOthers = !others.equals(CommitRequest.getDefaultInstance());
        if (request.getSharded()) {
            if (hasOthers) {
                throw new IllegalArgumentException(
                        "only a transaction over ordinary keys can have messages, locks or sagas");
            }
            return requests.commit(
                    caller,
                    new KeysOperation.CommitInOneStep(
                            transaction,
                            userOf(caller),
                            request.getSnapshot(),
                            reads,
                            KeysMessages.shardWrites(request.getWritesList())));
        }
        var puts = new ArrayList<Bytes>();
        var deletes = new ArrayList<Bytes>();
        var commands = new ArrayList<Command>();
        for (KeyWrite write : request.getWritesList()) {
            Bytes key = ByteStrings.toBytes(write.getKey());
            (write.getDelete() ? deletes : puts).add(key);
            commands.add(
                    write.getDelete()
                            ? new Command.DeleteRange(KeyRange.single(key), false)
                            : new Command.Put(
                                    key, ByteStrings.toBytes(write.getValue()), write.getLease(), false, false, false));
        }
        long digest = replica.featureLevel() >= FeatureLevel.SECOND ? Fingerprints.ofRequest(request) : 0;
        commands.addFirst(KeysModule.MACHINE.command(new KeysOperation.CommitOrdinary(
                transaction, userOf(caller), request.getSnapshot(), reads, puts, deletes, digest)));
        CompletableFuture<List<Command>> converted = hasOthers
                ? replica.commitCommands().convert(caller, others, digest)
                : CompletableFuture.completedFuture(List.of());
        return converted.thenCompose(more -> {
            commands.addAll(more);
            return requests.commit(caller, new Command.Batch(commands).onBehalfOf(caller));
        });
    }

    /// Returns the parts of a commit that belong to other features.
    private static CommitRequest otherParts(CommitKeysRequest request) {
        var parts = CommitRequest.newBuilder()
                .addAllMessages(request.getMessagesList())
                .addAllAcknowledge(request.getAcknowledgeList())
                .addAllHeld(request.getHeldList())
                .addAllSagas(request.getSagasList());
        return (request.hasRelease() ? parts.setLock(request.getRelease()) : parts).build();
    }
}
