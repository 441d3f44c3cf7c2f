package io.althing.feature.keys.state;

import io.althing.platform.state.Refusal;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements one cluster's part in the two-phase commit of sharded keys. See Peng and Dabek,
/// "Large-scale Incremental Processing Using Distributed Transactions and Notifications", section
/// 2.2.
///
/// One log entry changes all keys of a transaction in one cluster, so the locks in the primary
/// cluster together act as the paper's primary lock. The paper has no serializable isolation. Here
/// it comes from checking the reads again after the commit timestamp is taken.

final class Percolator {
    private Percolator() {}

    static KeysResponse commitInOneStep(Workspace keys, KeysOperation.CommitInOneStep commit) {
        KeyOutcomes.requireRunning(keys, commit.transaction(), commit.user());
        var obstacle = checkWrites(keys, commit.transaction(), commit.snapshot(), commit.writes());
        obstacle =
                obstacle == null ? checkReads(keys, commit.transaction(), commit.snapshot(), commit.reads()) : obstacle;
        if (obstacle != null) {
            return obstacle;
        }
        long timestamp = ShardVersions.clock(keys).timestamp() + 1;
        commit.writes().forEach(write -> ShardVersions.write(keys, write, timestamp));
        return KeyOutcomes.record(keys, commit.transaction(), commit.user(), timestamp);
    }

    static KeysResponse prewrite(Workspace keys, KeysOperation.Prewrite prewrite) {
        TxId transaction = prewrite.transaction();
        KeyOutcomes.requireRunning(keys, transaction, KeyOutcomes.ANYONE);
        if (checkWrites(keys, transaction, prewrite.snapshot(), prewrite.writes()) instanceof KeysResponse obstacle) {
            return obstacle;
        }
        if (!KeysTables.PREWRITERS.where(transaction).isEmpty(keys)) {
            if (!isRepeated(keys, prewrite)) {
                throw Refusal.Kind.INVALID_ARGUMENT.because("a transaction sends one prewrite to each cluster");
            }
            return new KeysResponse.Done();
        }
        long expiresMillis = keys.timeAfter(KeysLimits.PREWRITE_LOCK.toMillis());
        for (ShardWrite write : prewrite.writes()) {
            KeysTables.PREWRITES.put(
                    keys,
                    write.key(),
                    new KeysTables.Prewritten(
                            transaction, prewrite.snapshot(), prewrite.primaryCluster(), write.value(), expiresMillis));
        }
        return new KeysResponse.Done();
    }

    /// Returns whether the locks of the transaction were made by this same prewrite.
    private static boolean isRepeated(KeyspaceView keys, KeysOperation.Prewrite prewrite) {
        return KeysTables.PREWRITERS.where(prewrite.transaction()).count(keys)
                        == prewrite.writes().size()
                && prewrite.writes().stream()
                        .allMatch(write ->
                                KeysTables.PREWRITES.get(keys, write.key()) instanceof KeysTables.Prewritten lock
                                        && lock.snapshot() == prewrite.snapshot()
                                        && lock.primaryCluster().equals(prewrite.primaryCluster())
                                        && Objects.equals(lock.value(), write.value()));
    }

    static KeysResponse validate(Workspace keys, KeysOperation.ValidateReads validate) {
        ShardVersions.observe(keys, validate.timestamp());
        var obstacle = checkReads(keys, validate.transaction(), validate.snapshot(), validate.reads());
        return obstacle == null ? new KeysResponse.Done() : obstacle;
    }

    private static @Nullable KeysResponse checkWrites(
            Workspace keys, TxId transaction, long snapshot, List<ShardWrite> writes) {
        RangeMoves.requireServed(keys, writes.stream().map(write -> KeyRange.single(write.key())), true);
        ShardVersions.observe(keys, snapshot);
        ShardVersions.requireKept(keys, snapshot);
        for (ShardWrite write : writes) {
            if (obstacleIn(keys, KeyRange.single(write.key()), transaction, snapshot)
                    instanceof KeysResponse obstacle) {
                return obstacle;
            }
        }
        return null;
    }

    private static @Nullable KeysResponse checkReads(
            KeyspaceView keys, TxId transaction, long snapshot, ReadSet reads) {
        RangeMoves.requireServed(keys, reads.ranges(), false);
        ShardVersions.requireKept(keys, snapshot);
        for (ReadSet.Point point : reads.points()) {
            // Compare the version that was read, because a pessimistic transaction may have read the key before its
            // latest snapshot.
            var latest = KeysTables.LATEST.get(keys, point.key());
            if ((latest == null || latest.value() == null ? 0 : latest.timestamp()) != point.revision()) {
                return conflict(point.key());
            }
        }
        return reads.ranges()
                .flatMap(range -> Stream.ofNullable(obstacleIn(keys, range, transaction, snapshot)))
                .findFirst()
                .orElse(null);
    }

    /// Returns a conflict if the range has a version newer than the snapshot, or else the prewrite
    /// lock of another transaction in the range. Returns null if it has neither.
    private static @Nullable KeysResponse obstacleIn(
            KeyspaceView keys, KeyRange range, TxId transaction, long snapshot) {
        return ShardVersions.slice(KeysTables.LATEST, range)
                .scan(keys)
                .filter(row -> row.value().timestamp() > snapshot)
                .findFirst()
                .map(row -> conflict(row.key()))
                .or(() -> ShardVersions.slice(KeysTables.PREWRITES, range)
                        .scan(keys)
                        .filter(row -> !row.value().transaction().equals(transaction))
                        .findFirst()
                        .map(row -> new KeysResponse.Blocked(row.key(), row.value(), true)))
                .orElse(null);
    }

    private static KeysResponse conflict(Bytes key) {
        return new KeysResponse.Conflict(new KeyName(true, key), false);
    }

    /// Refuses a team's request to finish a transaction whose locks or decision another team
    /// has written. From level 3, the same holds for the transactions of root and of users without a
    /// team, unless they have locked one of the team's keys.
    static void refuseOtherTeam(Workspace keys, TxId transaction) {
        if (!(keys.team() instanceof Team own)) {
            return;
        }
        var first = KeysTables.PREWRITERS.where(transaction).first(keys);
        long account = keys.accountOf(
                first == null
                        ? KeysTables.DECISIONS.bytesOf(transaction)
                        : KeysTables.PREWRITES.bytesOf(first.key().key()));
        if (account == User.account(own.ownRole())) {
            return;
        }
        if (account != 0
                && keys.auth().teams().all().stream().anyMatch(team -> User.account(team.ownRole()) == account)) {
            throw Refusal.Kind.PERMISSION_DENIED.because(
                    "this transaction belongs to another team. If it was abandoned,"
                            + " root can run `ctl shards clean-up`");
        }
        KeyRange ownKeys = KeyRange.prefix(Bytes.utf8(own.name() + "/"));
        if (keys.featureLevel() >= FeatureLevel.THIRD
                && (first != null || KeysTables.DECISIONS.contains(keys, transaction))
                && KeysTables.PREWRITERS
                        .where(transaction)
                        .scan(keys)
                        .noneMatch(row -> ownKeys.contains(row.key().key()))) {
            throw Refusal.Kind.PERMISSION_DENIED.because(
                    "this transaction belongs to a user outside your team. If it was abandoned,"
                            + " root can run `ctl shards clean-up`");
        }
    }

    static void forget(Workspace keys, TxId transaction) {
        refuseOtherTeam(keys, transaction);
        KeysTables.DECISIONS.delete(keys, transaction);
    }

    static KeysResponse commitPrimary(Workspace keys, TxId transaction, long timestamp) {
        refuseOtherTeam(keys, transaction);
        if (KeyOutcomes.find(keys, transaction, KeyOutcomes.ANYONE) != null || !hasPrimaryLock(keys, transaction)) {
            return KeyOutcomes.rollBack(keys, transaction, KeyOutcomes.ANYONE);
        }
        commitLocks(keys, transaction, timestamp);
        KeysTables.DECISIONS.put(keys, transaction, new KeysTables.Ending(timestamp, 0));
        return KeyOutcomes.record(keys, transaction, KeyOutcomes.ANYONE, timestamp);
    }

    /// Removes the primary lock of a transaction, if this cluster has it.
    static void rollBackPrimary(Workspace keys, TxId transaction) {
        refuseOtherTeam(keys, transaction);
        if (hasPrimaryLock(keys, transaction)) {
            removeLocks(keys, transaction);
        }
    }

    /// Commits or removes a transaction's prewrite locks in a cluster other than its primary
    /// cluster.
    ///
    /// @param timestamp the commit timestamp; 0 to roll back
    static void finishSecondaries(Workspace keys, TxId transaction, long timestamp) {
        refuseOtherTeam(keys, transaction);
        if (hasPrimaryLock(keys, transaction)) {
            // While the primary lock exists, the transaction is undecided, so the client cannot know its outcome.
            throw Refusal.Kind.FAILED_PRECONDITION.because(
                    "this cluster has the primary lock of the transaction: use CommitPrimary or Rollback");
        }
        if (timestamp == 0) {
            removeLocks(keys, transaction);
        } else {
            commitLocks(keys, transaction, timestamp);
        }
    }

    private static boolean hasPrimaryLock(KeyspaceView keys, TxId transaction) {
        var first = KeysTables.PREWRITERS.where(transaction).first(keys);
        return first != null
                && KeysTables.PREWRITES.get(keys, first.key().key()) instanceof KeysTables.Prewritten lock
                && lock.primaryCluster().equals(RangeMoves.part(keys).name());
    }

    private static List<KeysTables.PrewrittenKey> locksOf(KeyspaceView keys, TxId transaction) {
        return KeysTables.PREWRITERS.where(transaction).keys(keys, KeysLimits.OPERATIONS_MAX);
    }

    private static void removeLocks(Workspace keys, TxId transaction) {
        locksOf(keys, transaction).forEach(locked -> KeysTables.PREWRITES.delete(keys, locked.key()));
    }

    private static void commitLocks(Workspace keys, TxId transaction, long timestamp) {
        ShardVersions.observe(keys, timestamp);
        for (KeysTables.PrewrittenKey locked : locksOf(keys, transaction)) {
            var lock = Objects.requireNonNull(KeysTables.PREWRITES.get(keys, locked.key()));
            if (timestamp <= lock.snapshot()) {
                throw Refusal.Kind.INVALID_ARGUMENT.because("take the timestamp of a commit after its prewrites");
            }
            // Charge the user who prewrote the key. Any client may finish a transaction, regardless of its own
            // limit of stored bytes.
            keys.runOnAccount(
                    keys.accountOf(KeysTables.PREWRITES.bytesOf(locked.key())),
                    () -> ShardVersions.write(keys, new ShardWrite(locked.key(), lock.value()), timestamp));
            KeysTables.PREWRITES.delete(keys, locked.key());
        }
    }
}
