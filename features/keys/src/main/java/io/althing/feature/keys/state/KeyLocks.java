package io.althing.feature.keys.state;

import io.althing.platform.state.Refusal;
import io.althing.platform.state.RefusalException;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;

/// Manages the locks of pessimistic transactions. The locks are exclusive, and are granted in the
/// order of the requests.
///
/// The locks only make transactions wait instead of conflict. Isolation does not depend on them,
/// because each commit checks its reads and writes.

final class KeyLocks {
    private KeyLocks() {}

    static KeysResponse take(Workspace keys, KeysOperation.TakeLock request) {
        TxId transaction = request.transaction();
        KeyName name = request.name();
        KeyOutcomes.requireRunning(keys, transaction, request.user());
        if (isOfOtherUser(keys, transaction, request.user())) {
            throw notOwned();
        }
        TxId holder = KeysTables.HOLDERS.get(keys, name);
        var wait = KeysTables.WAITS.get(keys, transaction);
        if (transaction.equals(holder) || (wait != null && wait.name().equals(name))) {
            return new KeysResponse.LockState(transaction.equals(holder));
        }
        if (wait != null) {
            throw Refusal.Kind.FAILED_PRECONDITION.because(
                    "the transaction waits for another key: take one lock at a time");
        }
        if (KeysTables.HELD.where(transaction).count(keys) >= KeysLimits.LOCKS_MAX) {
            throw Refusal.Kind.INVALID_ARGUMENT.because("a pessimistic transaction can lock " + KeysLimits.LOCKS_MAX
                    + " keys. It did not commit: divide it, or make it optimistic");
        }
        List<KeysResponse.Edge> cycle = cycle(keys, transaction, name);
        if (!cycle.isEmpty()) {
            release(keys, transaction);
            KeyOutcomes.record(keys, transaction, request.user(), 0);
            return new KeysResponse.Deadlock(cycle);
        }
        if (!KeysTables.OPEN.contains(keys, transaction)) {
            KeysTables.OPEN.put(
                    keys, transaction, new KeysTables.Open(request.user(), request.label(), keys.calendarMillis()));
        }
        if (holder == null) {
            KeysTables.HOLDERS.put(keys, name, transaction);
        } else {
            KeysTables.WAITS.put(keys, transaction, new KeysTables.Wait(name, keys.nextRevision()));
        }
        return new KeysResponse.LockState(holder == null);
    }

    /// Returns whether another user holds or awaits locks under this id.
    static boolean isOfOtherUser(KeyspaceView keys, TxId transaction, String user) {
        return KeysTables.OPEN.get(keys, transaction) instanceof KeysTables.Open open
                && !KeyOutcomes.areSame(open.user(), user);
    }

    private static RefusalException notOwned() {
        return Refusal.Kind.PERMISSION_DENIED.because(
                "the transaction with this id belongs to another user: choose a new random id");
    }

    /// Releases the locks of a transaction for its rollback, which only its user and root may request.
    ///
    /// @return the user whose transaction is rolled back
    static String releaseFor(Workspace keys, TxId transaction, String caller) {
        var open = KeysTables.OPEN.get(keys, transaction);
        if (open == null) {
            return caller;
        }
        if (!KeyOutcomes.areSame(open.user(), caller)
                && keys.auth().isEnabled()
                && !keys.auth().permissions(caller).isRoot()) {
            throw notOwned();
        }
        release(keys, transaction);
        return open.user();
    }

    /// Returns the deadlock cycle that a new wait would close, or an empty list if there is none.
    /// There is only one path to follow: each transaction waits for one key, and all transactions
    /// queued for that key wait for the same holder.
    private static List<KeysResponse.Edge> cycle(KeyspaceView keys, TxId transaction, KeyName name) {
        var path = new ArrayList<>(List.of(new KeysResponse.Edge(transaction, name)));
        while (KeysTables.HOLDERS.get(keys, path.getLast().name()) instanceof TxId holder) {
            if (holder.equals(transaction)) {
                return path;
            }
            if (!(KeysTables.WAITS.get(keys, holder) instanceof KeysTables.Wait wait)) {
                break;
            }
            path.add(new KeysResponse.Edge(holder, wait.name()));
        }
        return List.of();
    }

    /// Releases all locks of a transaction, and grants each lock to its first waiter.
    static void release(Workspace keys, TxId transaction) {
        KeysTables.OPEN.delete(keys, transaction);
        KeysTables.WAITS.delete(keys, transaction);
        for (KeysTables.Held held : KeysTables.HELD.where(transaction).keys(keys, KeysLimits.LOCKS_MAX)) {
            var next = KeysTables.QUEUES.where(held.name()).first(keys);
            if (next == null) {
                KeysTables.HOLDERS.delete(keys, held.name());
            } else {
                KeysTables.WAITS.delete(keys, next.key().transaction());
                KeysTables.HOLDERS.put(keys, held.name(), next.key().transaction());
            }
        }
    }

    static void check(KeyspaceView keys) {
        boolean areHoldersOpen =
                KeysTables.HOLDERS.all().scan(keys).allMatch(row -> KeysTables.OPEN.contains(keys, row.value()));
        boolean haveWaitersAHolder = KeysTables.WAITS
                .all()
                .scan(keys)
                .allMatch(row -> KeysTables.OPEN.contains(keys, row.key())
                        && KeysTables.HOLDERS.contains(keys, row.value().name()));
        if (!areHoldersOpen || !haveWaitersAHolder) {
            throw new IllegalStateException(
                    "a transaction that has ended holds or awaits a lock, or one awaits a free key");
        }
    }
}
