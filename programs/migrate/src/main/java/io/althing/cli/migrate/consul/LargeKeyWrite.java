package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.consul.KeyEntries.holder;
import static io.althing.cli.migrate.consul.KeyEntries.number;
import static io.althing.cli.migrate.consul.KeyEntries.unchanged;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.api.v1.MigrationItem;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Copies one key to Consul in steps, because its value does not fit into a transaction.
///
/// Outside a transaction, Consul has a conditional plain write, which resets the `LockIndex`. A lock
/// has no condition except that its session is valid. So each lock gets a new session, which is
/// named in no other request. If that session holds the key, the request has arrived. If not, the
/// next follower ends the session, and a delayed request fails.
///
/// Each lock raises the `LockIndex` by one, so Consul's can end up above the cluster's. Between two
/// steps the key is free, as it is while any copy of a lock is on its way.
final class LargeKeyWrite {
    /// How often one write locks or frees the key. The rest is deferred.
    private static final int STEPS_MAX = 40;

    /// The indexes that the concurrent writes can use up in one step each, and with the ends of their sessions.
    private static final int CONCURRENT_INDEXES = 4 * ConsulHttp.REQUESTS_MAX;

    /// Runs a transaction that fails if another follower has taken over. Returns false if an operation has failed.
    interface GuardedTransactions {
        boolean commit(List<ObjectNode> operations) throws IOException;
    }

    private final ConsulHttp servers;
    private final StandInSessions sessions;
    private final GuardedTransactions transactions;
    private final MigrationItem item;
    private final String key;
    private final Map<String, String> used;

    /// Prepares a write.
    ///
    /// @param used the keys of dedicated sessions, by the ids of these sessions. It must have the key's holder
    ///     if that is such a session. The write adds the sessions that it creates, and removes those that it ends.
    LargeKeyWrite(
            ConsulHttp servers,
            StandInSessions sessions,
            GuardedTransactions transactions,
            MigrationItem item,
            Map<String, String> used) {
        this.servers = servers;
        this.sessions = sessions;
        this.transactions = transactions;
        this.item = item;
        this.key = item.getName().toStringUtf8();
        this.used = used;
    }

    /// Replaces the entry `old`, and returns whether that is complete.
    ///
    /// @param numberMax no further step begins that could get a greater index
    boolean run(@Nullable ObjectNode old, long numberMax) throws IOException {
        boolean isOwned = item.getHold() == MigrationItem.Hold.OWNED;
        ObjectNode entry = old;
        for (int step = 0; !isCopied(entry); step++) {
            if (step == STEPS_MAX || step > 0 && servers.index() + CONCURRENT_INDEXES > numberMax) {
                return false;
            }
            boolean isFree = holder(entry).isEmpty();
            if (item.getHold() == MigrationItem.Hold.STAND_IN || isFree && !isOwned && item.getLockIndex() == 0) {
                return put(entry, "cas=" + number(entry, "ModifyIndex"));
            }
            if (!(entry == null || isFree ? lock(entry) : free(entry))) {
                return false;
            }
            entry = servers.entries(List.of(key)).get(key);
        }
        return true;
    }

    private boolean isCopied(@Nullable ObjectNode entry) {
        long gap = item.getLockIndex() - number(entry, "LockIndex");
        boolean isRaised = gap <= 0 || gap > KeyEntries.LOCK_GAP_MAX;
        return KeyEntries.hasSameContent(item, entry)
                && switch (item.getHold()) {
                    case STAND_IN -> true;
                    case OWNED -> isRaised && used.containsKey(holder(entry));
                    default -> isRaised && holder(entry).isEmpty();
                };
    }

    /// The session exists before the marks are checked, so a follower that takes over after that check sees it.
    private boolean lock(@Nullable ObjectNode entry) throws IOException {
        String session = sessions.createDedicated(key);
        used.put(session, key);
        return put(entry, "acquire=" + session);
    }

    private boolean put(@Nullable ObjectNode entry, String condition) throws IOException {
        return transactions.commit(List.of(unchanged(key, entry)))
                && JsonTrees.asBoolean(servers.put(
                        "kv/" + ConsulHttp.encoded(key) + "?flags=" + Long.toUnsignedString(item.getFlags()) + "&"
                                + condition,
                        item.getValue()));
    }

    private boolean free(ObjectNode entry) throws IOException {
        String holder = holder(entry);
        if (!used.containsKey(holder)) {
            // Only a deletion breaks the lock of one of Consul's clients, or frees one key of the shared session.
            return transactions.commit(KeyEntries.deleteIfUnchanged(entry));
        }
        boolean canUnlock = KeyEntries.canUnlock(entry);
        if (!transactions.commit(canUnlock ? KeyEntries.unlockIfUnchanged(entry) : List.of(unchanged(key, entry)))) {
            return false;
        }
        sessions.end(List.of(holder));
        used.remove(holder);
        return true;
    }
}
