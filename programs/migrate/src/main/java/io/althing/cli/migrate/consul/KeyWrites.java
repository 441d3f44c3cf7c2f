package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.JsonServer.text;
import static io.althing.cli.migrate.consul.ConsulHttp.operation;
import static io.althing.cli.migrate.consul.KeyEntries.LOCK_GAP_MAX;
import static io.althing.cli.migrate.consul.KeyEntries.at;
import static io.althing.cli.migrate.consul.KeyEntries.holder;
import static io.althing.cli.migrate.consul.KeyEntries.number;
import static io.althing.cli.migrate.consul.KeyEntries.unchanged;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.terminal.EscapedText;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Copies keys from Althing back to Consul, after the clients have switched. Each transaction
/// checks that the migration's own key, which has the marks of
/// [io.althing.cli.migrate.engine.History], is unchanged. So a follower that was replaced cannot
/// write. A lock that is held in Althing gets a locked copy, its *stand-in*: see [StandInSessions].
final class KeyWrites {
    /// A key with a larger value does not fit into a transaction.
    private static final int TRANSACTION_BYTES_MAX = 300 << 10;

    /// How often one write locks and unlocks a key to raise its `LockIndex`. The rest is deferred.
    private static final int LOCK_STEPS_MAX = 20;

    private static final String NO_MARK = "Consul no longer has this follower's mark";

    private final ConsulHttp servers;
    private final StandInSessions sessions;
    private final String markKey;
    private long fills = System.currentTimeMillis();

    /// The index of the marks, when this follower has last read or written them.
    private long markIndex;

    private String marks = "";

    /// Whether an earlier follower or a failed write may have left sessions whose locks are still on their way.
    private boolean mayHaveIdleSessions = true;

    KeyWrites(ConsulHttp servers, StandInSessions sessions, String migration) {
        this.servers = servers;
        this.sessions = sessions;
        this.markKey = MigrationSource.OWN_NAME + "/" + migration + "/mark";
    }

    /// Returns whether an item needs a [LargeKeyWrite]. Only a transaction can write a key such as `a//b`.
    ///
    /// A lock with a large value needs one also if its new value is small. It then gets a new session, because a
    /// follower that was replaced may be about to end the old one.
    private static boolean isLarge(MigrationItem item, @Nullable ObjectNode old) {
        boolean replacesLargeLock =
                !item.getAbsent() && old != null && !holder(old).isEmpty() && !KeyEntries.canUnlock(old);
        return (item.getSerializedSize() > TRANSACTION_BYTES_MAX || replacesLargeLock)
                && ConsulSystem.hasUrl(item.getName().toStringUtf8());
    }

    /// Returns whether the operations for an item may leave its `LockIndex` behind.
    private static boolean needsMoreSteps(MigrationItem item, @Nullable ObjectNode old, List<ObjectNode> operations) {
        boolean beginsAnew = text(operations.getFirst(), "Verb").equals("delete");
        long gap = item.getLockIndex() - (beginsAnew ? 0 : number(old, "LockIndex"));
        return item.getHold() != MigrationItem.Hold.STAND_IN && gap > LOCK_STEPS_MAX && gap <= LOCK_GAP_MAX;
    }

    String mark() throws IOException {
        servers.forgetIndex();
        ObjectNode stored = servers.entries(List.of(markKey)).get(markKey);
        markIndex = number(stored, "ModifyIndex");
        marks = stored == null
                ? ""
                : new String(Base64.getDecoder().decode(text(stored, "Value")), StandardCharsets.UTF_8);
        return marks;
    }

    void replaceMark(String expected, String next) throws IOException {
        ObjectNode write = at("cas", markKey, markIndex);
        write.put("Value", Base64.getEncoder().encodeToString(next.getBytes(StandardCharsets.UTF_8)));
        List<ObjectNode> results =
                expected.equals(marks) ? servers.transact(List.of(write)).results() : List.of();
        if (results.isEmpty()) {
            throw new IOException(NO_MARK);
        }
        markIndex = number(results.getFirst(), "ModifyIndex");
        marks = next;
        if (mayHaveIdleSessions) {
            endIdle(sessions.list().dedicated());
            mayHaveIdleSessions = false;
        }
    }

    /// Raises Consul's index with writes that serve no other purpose.
    long advancePast(long number) throws IOException {
        long gap = number - servers.index();
        if (gap > 0 && gap <= MigrationSource.GAP_MAX) {
            // The deletion of a missing key uses up an index like any write, but changes nothing in Consul's store.
            Callable<JsonNode> deletion = () -> servers.send("DELETE", "kv/" + markKey + "/missing", "");
            Waits.all(
                    Collections.nCopies((int) Math.min(gap, MigrationSource.ADVANCE_MAX) - 1, deletion),
                    4 * ConsulHttp.REQUESTS_MAX);
            fill();
        }
        return Math.max(0, number - servers.index());
    }

    /// Writes in a transaction, because only the response to a transaction has the index.
    void fill() throws IOException {
        ObjectNode set = operation("set", markKey + "/filler");
        // Consul skips a write that changes nothing, and would return the key's old index.
        set.put("Flags", ++fills);
        servers.transact(List.of(set));
    }

    /// Returns false if an operation has failed, for example because of a lock delay.
    private boolean commit(List<ObjectNode> operations) throws IOException {
        List<ObjectNode> all = new ArrayList<>(List.of(at("check-index", markKey, markIndex)));
        all.addAll(operations);
        Map<Integer, String> errors = servers.transact(all).errors();
        if (errors.containsKey(0)) {
            throw new IOException(NO_MARK);
        }
        return errors.isEmpty();
    }

    /// Writes the keys that are still as in `before`, and returns the names to write again.
    List<ByteString> write(List<MigrationItem> items, Map<String, ObjectNode> before, long numberMax)
            throws IOException {
        boolean hasLocks = items.stream()
                        .anyMatch(item -> item.getHold() == MigrationItem.Hold.OWNED || item.getLockIndex() > 0)
                || before.values().stream().anyMatch(entry -> !holder(entry).isEmpty());
        StandInSessions.Existing own = hasLocks ? sessions.prepare() : StandInSessions.Existing.NONE;
        // Each write returns whether it has ended the work for its items.
        Map<List<MigrationItem>, Callable<Boolean>> writes = new LinkedHashMap<>();
        Map<MigrationItem, ObjectNode> plain = new LinkedHashMap<>();
        // The dedicated sessions that the writes have used, with their keys.
        Map<String, String> used = new ConcurrentHashMap<>();
        for (MigrationItem item : items) {
            String key = item.getName().toStringUtf8();
            ObjectNode old = before.get(key);
            String holder = holder(old);
            boolean isDedicated = own.dedicated().containsKey(holder);
            if (isDedicated) {
                used.put(holder, key);
            }
            if (isLarge(item, old)) {
                var large = new LargeKeyWrite(servers, sessions, this::commit, item, used);
                writes.put(List.of(item), () -> large.run(old, numberMax));
                continue;
            }
            if (isDedicated || item.getHold() == MigrationItem.Hold.OWNED && !own.contains(holder)) {
                writes.put(List.of(item), () -> {
                    String session = isDedicated ? holder : sessions.createDedicated(key);
                    used.put(session, key);
                    return writeOne(item, old, session);
                });
                continue;
            }
            List<ObjectNode> operations = operations(item, old, own.shared());
            if (operations.isEmpty()) {
                continue;
            }
            List<ObjectNode> conditional = ifUnchanged(operations, old);
            if (conditional.size() == 1) {
                plain.put(item, conditional.getFirst());
            } else {
                writes.put(List.of(item), () -> writeOne(item, old, own.shared()));
            }
        }
        for (List<MigrationItem> part :
                Items.split(List.copyOf(plain.keySet()), ConsulHttp.OPERATIONS_MAX - 1, TRANSACTION_BYTES_MAX)) {
            List<ObjectNode> operations = part.stream().map(plain::get).toList();
            writes.put(part, () -> commit(operations));
        }
        // A write uses up two indexes at most, and two more if it creates and ends a session.
        int indexesPerWrite = hasLocks ? 4 : 2;
        mayHaveIdleSessions = hasLocks;
        Iterator<Boolean> done = Waits.all(
                        writes.values().stream()
                                .limit(Math.max(0, numberMax - servers.index()) / indexesPerWrite)
                                .toList(),
                        ConsulHttp.REQUESTS_MAX)
                .iterator();
        writes.keySet().removeIf(_ -> done.hasNext() && done.next());
        endIdle(used);
        mayHaveIdleSessions = false;
        return Items.names(writes.keySet().stream().flatMap(List::stream).toList());
    }

    /// Writes one item with its own transaction, and returns whether that has ended the work for it.
    private boolean writeOne(MigrationItem item, @Nullable ObjectNode old, String session) throws IOException {
        List<ObjectNode> operations = operations(item, old, session);
        return commit(ifUnchanged(operations, old)) && !needsMoreSteps(item, old, operations);
    }

    /// Ends the dedicated sessions that do not hold their keys.
    private void endIdle(Map<String, String> keysBySession) throws IOException {
        List<String> idle = new ArrayList<>();
        for (List<String> ids : Items.split(List.copyOf(keysBySession.keySet()), ConsulHttp.OPERATIONS_MAX)) {
            Map<String, ObjectNode> now =
                    servers.entries(ids.stream().map(keysBySession::get).toList());
            ids.stream()
                    .filter(id -> !holder(now.get(keysBySession.get(id))).equals(id))
                    .forEach(idle::add);
        }
        if (!idle.isEmpty()) {
            end(idle);
            // Only this write shows how many indexes the sessions have used up.
            fill();
        }
    }

    /// Ends sessions after a check of the marks, which shows that no later follower has created or used them.
    private void end(List<String> ids) throws IOException {
        if (!ids.isEmpty() && commit(List.of())) {
            sessions.end(ids);
        }
    }

    /// Makes the operations for a key fail if the key has changed. A plain write or deletion stays
    /// one operation, because Consul limits the operations of a transaction.
    private static List<ObjectNode> ifUnchanged(List<ObjectNode> operations, @Nullable ObjectNode old) {
        List<ObjectNode> all = new ArrayList<>(operations);
        ObjectNode first = all.getFirst().deepCopy();
        String verb = text(first, "Verb");
        if (verb.equals("set") || verb.equals("delete")) {
            first.put("Verb", verb.equals("set") ? "cas" : "delete-cas");
            first.put("Index", number(old, "ModifyIndex"));
            all.set(0, first);
        } else {
            all.addFirst(unchanged(text(first, "Key"), old));
        }
        return all;
    }

    private static ObjectNode with(String verb, MigrationItem item, String session) {
        ObjectNode operation = operation(verb, item.getName().toStringUtf8());
        operation.put(
                "Value", Base64.getEncoder().encodeToString(item.getValue().toByteArray()));
        operation.put("Flags", new BigInteger(Long.toUnsignedString(item.getFlags())));
        if (!session.isEmpty()) {
            operation.put("Session", session);
        }
        return operation;
    }

    private static List<ObjectNode> operations(MigrationItem item, @Nullable ObjectNode old, String session) {
        String key = item.getName().toStringUtf8();
        if (item.getAbsent()) {
            return List.of(operation("delete", key));
        }
        if (item.getHold() == MigrationItem.Hold.STAND_IN) {
            return List.of(with("set", item, ""));
        }
        String holder = holder(old);
        MigrationItem empty = item.toBuilder().clearValue().build();
        List<ObjectNode> operations = new ArrayList<>();
        long lockIndex = number(old, "LockIndex");
        boolean isOwned = item.getHold() == MigrationItem.Hold.OWNED;
        // A plain write resets the LockIndex. A key that has one was last written by a lock or an unlock.
        boolean endsWithLock = isOwned || item.getLockIndex() > 0;
        boolean isReached = endsWithLock && holder.isEmpty() && lockIndex == item.getLockIndex();
        if (isReached && !isOwned && KeyEntries.hasSameContent(item, old)) {
            return List.of();
        }
        boolean isAhead = item.getLockIndex() > 0
                && item.getLockIndex() <= LOCK_GAP_MAX
                && (isReached || lockIndex > item.getLockIndex());
        if (!holder.isEmpty() && !holder.equals(session) || isAhead) {
            // A client in the cluster has deleted the key. That breaks the lock, and resets the LockIndex.
            operations.add(operation("delete", key));
            lockIndex = 0;
        } else if (!holder.isEmpty() && isOwned && lockIndex >= item.getLockIndex()) {
            return List.of(with("lock", item, session));
        } else if (!holder.isEmpty()) {
            operations.add(with("unlock", empty, session));
        }
        if (!isOwned && item.getLockIndex() > 0 && holder.equals(session) && lockIndex >= item.getLockIndex()) {
            return List.of(with("unlock", item, session));
        }
        for (long i = 1; endsWithLock && i < Math.min(item.getLockIndex() - lockIndex, LOCK_STEPS_MAX); i++) {
            operations.addAll(List.of(with("lock", empty, session), with("unlock", empty, session)));
        }
        if (endsWithLock && !isOwned) {
            operations.add(with("lock", empty, session));
        }
        operations.add(
                isOwned
                        ? with("lock", item, session)
                        : endsWithLock ? with("unlock", item, session) : with("set", item, ""));
        return operations;
    }

    /// Ends stand-ins. If that fails for a key, the key has changed, and that change causes another attempt.
    void release(List<MigrationItem> items) throws IOException {
        StandInSessions.Existing own = sessions.list();
        Map<String, ObjectNode> now = servers.entries(
                items.stream().map(item -> item.getName().toStringUtf8()).toList());
        List<String> ended = new ArrayList<>();
        List<ObjectNode> ofSharedSession = new ArrayList<>();
        for (MigrationItem item : items) {
            String key = item.getName().toStringUtf8();
            ObjectNode entry = now.get(key);
            if (entry == null || !own.contains(holder(entry))) {
                continue;
            }
            boolean isEnded = !item.getAbsent() || commit(KeyEntries.deleteIfUnchanged(entry));
            if (isEnded && own.dedicated().containsKey(holder(entry))) {
                ended.add(holder(entry));
            } else if (!item.getAbsent()) {
                ofSharedSession.add(entry);
            }
        }
        // A follower that takes over now ends the same sessions, so none of them can stand in for a later holder.
        end(ended);
        for (ObjectNode entry : ofSharedSession) {
            if (!KeyEntries.canUnlock(entry)) {
                throw new IOException("the holder of Consul's key " + EscapedText.cell(text(entry, "Key"))
                        + " has ended, but version 1.1 has locked the key in a way that cannot be ended safely above"
                        + " 380 KiB: write a smaller value, or delete the key");
            }
            commit(KeyEntries.unlockIfUnchanged(entry));
        }
    }

    void leave() throws IOException {
        sessions.endAll();
        servers.transact(List.of(operation("delete-tree", markKey)));
    }
}
