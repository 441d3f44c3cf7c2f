package io.althing.feature.keys.state;

import io.althing.platform.encoding.Fingerprints;
import io.althing.platform.state.Refusal;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserPermissions;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;

/// Stores the transaction of a team's user under a hash of its id and the user, from feature level 3
/// on. That user can then neither confirm nor take the id of another transaction.
///
/// A user who may write [KeysPermissions#PROTOCOL] keeps its ids. Such users finish each other's
/// commits in several clusters, and a commit must not look absent to one of them.
public final class PrivateIds {
    private PrivateIds() {}

    /// Returns the hashed id of a user's transaction.
    public static TxId of(TxId transaction, String user) {
        return new TxId(transaction.dueMillis(), Fingerprints.of(Bytes.utf8(transaction.id() + " " + user)));
    }

    /// Returns the id under which a user's transaction holds or awaits locks.
    public static TxId ofLocks(KeyspaceView keys, TxId transaction, String user) {
        if (user.equals(KeyOutcomes.ANYONE)) {
            return transaction;
        }
        TxId hashed = of(transaction, user);
        return KeysTables.OPEN.contains(keys, hashed) ? hashed : transaction;
    }

    /// Returns an operation with the id under which its transaction is stored.
    static KeysOperation stored(Workspace keys, KeysOperation operation) {
        if (keys.featureLevel() < FeatureLevel.THIRD || !keys.auth().isEnabled()) {
            return operation;
        }
        return switch (operation) {
            case KeysOperation.TakeLock(var transaction, var name, var user, var label) ->
                new KeysOperation.TakeLock(stored(keys, transaction, user), name, user, label);
            case KeysOperation.RollBack(var transaction, var user) ->
                new KeysOperation.RollBack(toDecide(keys, transaction, user), user);
            case KeysOperation.CommitOrdinary commit ->
                new KeysOperation.CommitOrdinary(
                        toDecide(keys, commit.transaction(), commit.user()),
                        commit.user(),
                        commit.snapshot(),
                        commit.reads(),
                        commit.puts(),
                        commit.deletes(),
                        commit.digest());
            case KeysOperation.CommitInOneStep(var transaction, var user, long snapshot, var reads, var writes) ->
                new KeysOperation.CommitInOneStep(stored(keys, transaction, user), user, snapshot, reads, writes);
            default -> operation;
        };
    }

    /// A transaction keeps its first id, also if the feature level or the user's roles change.
    private static TxId stored(Workspace keys, TxId transaction, String user) {
        if (!keys.auth().hasTeams()) {
            return transaction;
        }
        TxId hashed = of(transaction, user);
        boolean isPrivate = isOwn(keys, hashed, user)
                || keys.team() != null && !mayFinishCommits(keys, user) && !isOwn(keys, transaction, user);
        return isPrivate ? hashed : transaction;
    }

    /// Returns the stored id, and checks [KeysPermissions#toDecide] for it.
    private static TxId toDecide(Workspace keys, TxId transaction, String user) {
        TxId stored = stored(keys, transaction, user);
        if (!KeysTables.PREWRITERS.where(stored).isEmpty(keys) && !mayFinishCommits(keys, user)) {
            throw Refusal.Kind.PERMISSION_DENIED.because(
                    "this transaction has locked sharded keys, so its end needs WRITE for " + KeysPermissions.PROTOCOL);
        }
        return stored;
    }

    private static boolean isOwn(KeyspaceView keys, TxId transaction, String user) {
        return KeysTables.OPEN.get(keys, transaction) instanceof KeysTables.Open open
                        && open.user().equals(user)
                || KeyOutcomes.isRecordedFor(keys, transaction, user);
    }

    private static boolean mayFinishCommits(Workspace keys, String user) {
        UserPermissions granted = keys.auth().permissions(user);
        return granted.isRoot()
                || RangePermission.writing(List.of(KeysPermissions.PROTOCOL)).stream()
                        .allMatch(granted::includes);
    }
}
