package io.althing.feature.keys.state;

import io.althing.platform.state.Timer;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state machine of transactions over keys.

public final class KeysModule extends TypedStateMachine<KeysOperation> {
    public static final KeysModule MACHINE = new KeysModule();

    /// The keys on which [#cleanUpMillis] depends.
    public static final List<KeyRange> TIMERS = List.of(
            KeysTables.OPEN.all().range(),
            KeysTables.OUTCOMES.all().range(),
            KeysTables.GARBAGE.all().range());

    private static final int NUMBER = 13;
    private static final int CLEANED_MAX = 5_000;

    private KeysModule() {
        super(NUMBER, "keys", KeysOperation.class, KeysTables.ALL);
    }

    /// Returns the next time at which [KeysOperation.CleanUp] has work.
    public static long cleanUpMillis(KeyspaceView keys) {
        return Math.min(
                keys.time().expectedAt(Timer.nextMillis(KeysTables.OPEN, keys)),
                Math.min(KeyOutcomes.nextDeletionMillis(keys), Timer.nextMillis(KeysTables.GARBAGE, keys)));
    }

    @Override
    protected ModuleResponse execute(KeysOperation operation, Workspace keys) {
        return switch (PrivateIds.stored(keys, operation)) {
            case KeysOperation.TakeLock request -> KeyLocks.take(keys, request);
            case KeysOperation.CommitOrdinary commit -> OrdinaryCommit.apply(keys, commit);
            case KeysOperation.RollBack(var transaction, var caller) -> {
                String user = KeyLocks.releaseFor(keys, transaction, caller);
                Percolator.rollBackPrimary(keys, transaction);
                yield KeyOutcomes.rollBack(keys, transaction, user);
            }
            case KeysOperation.NextTimestamp() -> {
                RangeMoves.home(keys);
                yield new KeysResponse.Timestamp(ShardVersions.nextTimestamp(keys));
            }
            case KeysOperation.Observe(long timestamp) -> done(() -> ShardVersions.observe(keys, timestamp));
            case KeysOperation.CommitInOneStep commit -> Percolator.commitInOneStep(keys, commit);
            case KeysOperation.Prewrite prewrite -> Percolator.prewrite(keys, prewrite);
            case KeysOperation.ValidateReads validate -> Percolator.validate(keys, validate);
            case KeysOperation.CommitPrimary(var transaction, long timestamp) ->
                Percolator.commitPrimary(keys, transaction, timestamp);
            case KeysOperation.FinishSecondaries(var transaction, long timestamp) ->
                done(() -> Percolator.finishSecondaries(keys, transaction, timestamp));
            case KeysOperation.ForgetDecision(var transaction) -> done(() -> Percolator.forget(keys, transaction));
            case KeysOperation.Administer(var change) -> RangeMoves.apply(keys, change);
            case KeysOperation.CountConflicts(var counts) -> done(() -> ConflictTallies.add(keys, counts));
            case KeysOperation.CleanUp() -> done(() -> cleanUp(keys));
        };
    }

    @Override
    public void featureLevelRaised(int oldLevel, Workspace keys) {
        if (oldLevel < FeatureLevel.THIRD) {
            Deletions.separateTeams(keys);
        }
    }

    private static KeysResponse done(Runnable change) {
        change.run();
        return new KeysResponse.Done();
    }

    private static void cleanUp(Workspace keys) {
        Timer.run(
                KeysTables.OPEN.all().through(keys.dateMillis()),
                keys,
                CLEANED_MAX,
                transaction -> KeyLocks.release(keys, transaction));
        KeyOutcomes.deleteOld(keys, CLEANED_MAX);
        Timer.runDue(KeysTables.GARBAGE, keys, CLEANED_MAX, garbage -> ShardVersions.collect(keys, garbage));
    }

    @Override
    protected List<RangePermission> permissionsOf(KeysOperation operation, KeyspaceView keys) {
        return switch (operation) {
            case KeysOperation.TakeLock request ->
                KeysPermissions.of(
                        request.name().isSharded(),
                        ReadSet.NONE,
                        Stream.of(request.name().key()));
            case KeysOperation.CommitOrdinary commit ->
                Stream.concat(
                                KeysPermissions.of(
                                        false,
                                        commit.reads(),
                                        Stream.concat(commit.puts().stream(), commit.deletes().stream()))
                                        .stream(),
                                KeysPermissions.toDecide(keys, commit.transaction()).stream())
                        .toList();
            case KeysOperation.RollBack rollBack -> KeysPermissions.toDecide(keys, rollBack.transaction());
            case KeysOperation.CommitInOneStep commit ->
                KeysPermissions.of(
                        true, commit.reads(), commit.writes().stream().map(ShardWrite::key));
            case KeysOperation.Prewrite prewrite ->
                KeysPermissions.of(
                        true, ReadSet.NONE, prewrite.writes().stream().map(ShardWrite::key));
            case KeysOperation.ValidateReads validate -> KeysPermissions.of(true, validate.reads(), Stream.empty());
            case KeysOperation.NextTimestamp _,
                    KeysOperation.Observe _,
                    KeysOperation.CommitPrimary _,
                    KeysOperation.FinishSecondaries _,
                    KeysOperation.ForgetDecision _ -> RangePermission.writing(List.of(KeysPermissions.PROTOCOL));
            case KeysOperation.Administer _, KeysOperation.CountConflicts _, KeysOperation.CleanUp _ ->
                ONLY_CONTROLLERS;
        };
    }

    @Override
    protected boolean isOfController(KeysOperation operation, KeyspaceView keys) {
        return operation instanceof KeysOperation.CleanUp;
    }

    /// Returns whether an operation adds data. Reads, deletions and the completion of started
    /// transactions do not count, so they still work while the store is full.
    @Override
    protected boolean takesSpace(KeysOperation operation) {
        return switch (operation) {
            case KeysOperation.CommitInOneStep commit -> hasValue(commit.writes());
            case KeysOperation.Prewrite prewrite -> hasValue(prewrite.writes());
            case KeysOperation.Administer(var change) -> change instanceof MapChange.AcceptSlice;
            case KeysOperation.TakeLock _, KeysOperation.CountConflicts _ -> true;
            default -> false;
        };
    }

    private static boolean hasValue(List<ShardWrite> writes) {
        return writes.stream().anyMatch(write -> write.value() != null);
    }

    @Override
    protected @Nullable AuditAction auditOf(KeysOperation operation) {
        return switch (operation) {
            case KeysOperation.Administer(MapChange.JoinMap join) -> new AuditAction("shards.join", join.name(), "");
            case KeysOperation.Administer(MapChange.AddCluster add) ->
                new AuditAction("shards.add", add.name(), String.join(",", add.endpoints()));
            case KeysOperation.Administer(MapChange.EndMove(var move)) ->
                new AuditAction("shards.move", move.target(), "from the key " + new KeyName(true, move.from()).text());
            default -> null;
        };
    }

    @Override
    protected void check(KeyspaceView keys) {
        KeyLocks.check(keys);
    }
}
