package io.althing.client.keys;

import io.althing.api.v1.Acknowledgement;
import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.KeyRead;
import io.althing.api.v1.KeyWrite;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.RangeRead;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.ReadKeysResponse;
import io.althing.api.v1.VersionedKey;
import io.althing.client.coordination.Grant;
import io.althing.client.error.AlthingException;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Put;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.StepSupport;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.TransactionOptions;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// One attempt of a transaction. It reads from one snapshot and sees its own writes, which are
/// buffered until the commit. Not thread-safe; each method may block.
///
/// Do not swallow the exceptions of these methods in the body, because some of them trigger a retry
/// of the transaction.
public final class KeyTransaction {
    private static final int BYTES_MAX = 1 << 20;
    private static final int PAGE_KEYS_MAX = 1_000;

    /// How many keys an attempt reads again, so that it can continue at a newer snapshot.
    private static final int REREAD_KEYS_MAX = 16;

    private final TransactionRun run;
    private final BiFunction<String, List<NewMessage>, PublishRequest> messages;
    private final CommitKeysRequest.Builder commit = CommitKeysRequest.newBuilder();

    /// The keys that this attempt has read, with an empty value for each key that did not exist.
    private final Map<Bytes, Optional<KeyValue>> seen = new LinkedHashMap<>();

    /// The keys that must be unchanged at the commit, besides those that were read and written.
    private final Set<Bytes> guarded = new TreeSet<>();

    private final NavigableMap<Bytes, KeyWrite> writes = new TreeMap<>();
    private long writtenBytes;
    private @Nullable Grant released;

    /// The revision or timestamp at which this attempt reads; 0 until the first read.
    private long snapshot;

    /// A snapshot at which all keys in [#seen] had the values that the body has received; 0 until
    /// the first read. It can be older than [#snapshot], because acquiring a lock advances only
    /// [#snapshot].
    private long consistentSnapshot;

    /// Whether something was read without a lock. Until then, each acquired lock advances the
    /// snapshot.
    private boolean isSnapshotFixed;

    private boolean hasScanned;
    private @Nullable AlthingException failure;
    private boolean isOver;

    KeyTransaction(TransactionRun run, BiFunction<String, List<NewMessage>, PublishRequest> messages) {
        this.run = run;
        this.messages = messages;
    }

    public Optional<KeyValue> get(String key) {
        return get(Bytes.of(key));
    }

    /// Reads a key, or returns an empty result if it does not exist. If this transaction has
    /// written the key, the revisions in the result are 0. For a sharded key, only `modRevision` is
    /// set, and it holds the commit timestamp.
    public Optional<KeyValue> get(Bytes key) {
        requireOpen();
        KeyWrite own = writes.get(key);
        if (own != null) {
            return pairOf(own);
        }
        Optional<KeyValue> known = seen.get(key);
        if (known == null) {
            queueIfHot(key);
            known = read(Keys.one(key), 1).getKeysList().stream().findFirst().map(KeyTransaction::pairOf);
            seen.put(key, known);
            isSnapshotFixed |= !run.holds(key);
        }
        if (isSerializable() || run.holds(key)) {
            guarded.add(key);
        }
        return known;
    }

    public Optional<KeyValue> getForUpdate(String key) {
        return getForUpdate(Bytes.of(key));
    }

    /// Reads a key and, at every isolation level, lets the commit succeed only if the key is
    /// unchanged. A pessimistic transaction first waits for the key's lock.
    ///
    /// In a pessimistic transaction, call this method before any other read. The snapshot is then
    /// taken after the locks are acquired, which avoids a retry.
    public Optional<KeyValue> getForUpdate(Bytes key) {
        lock(key);
        Optional<KeyValue> found = get(key);
        if (seen.containsKey(key)) {
            guarded.add(key);
        }
        return found;
    }

    /// Returns all keys of a range, in their order.
    public List<KeyValue> scan(Keys keys) {
        return scan(keys, Integer.MAX_VALUE);
    }

    /// Returns up to `limit` keys from the start of a range. A serializable transaction conflicts
    /// with any concurrent write to the part of the range that it has read, including the creation
    /// of a key.
    ///
    /// @param limit the maximum number of keys; at least 1
    public List<KeyValue> scan(Keys keys, int limit) {
        requireOpen();
        if (limit < 1) {
            throw new IllegalArgumentException("the limit of a scan is at least 1, not " + limit);
        }
        if (keys.end().isEmpty()) {
            return get(keys.from()).stream().toList();
        }
        var found = new TreeMap<Bytes, KeyValue>();
        var range = RangeRead.newBuilder().setKey(keys.from().toByteString());
        for (Keys rest = keys; rest != null && found.size() < limit; ) {
            ReadKeysResponse page = read(rest, Math.min(limit - found.size(), PAGE_KEYS_MAX));
            isSnapshotFixed = true;
            hasScanned = true;
            Bytes next = Bytes.of(page.getNextKey());
            Keys part = next.isEmpty() ? rest : Keys.between(rest.from(), next);
            merge(part, page, found);
            range.setRangeEnd(part.end().toByteString()).setCount(range.getCount() + page.getKeysCount());
            rest = next.isEmpty() ? null : new Keys(next, keys.end());
        }
        if (isSerializable()) {
            commit.addRanges(range);
        }
        return found.values().stream().limit(limit).toList();
    }

    private void merge(Keys part, ReadKeysResponse page, Map<Bytes, KeyValue> found) {
        for (VersionedKey each : page.getKeysList()) {
            KeyValue pair = pairOf(each);
            seen.putIfAbsent(pair.key(), Optional.of(pair));
            found.put(pair.key(), pair);
        }
        writes.tailMap(part.from()).entrySet().stream()
                .takeWhile(own -> part.contains(own.getKey()))
                .forEach(own -> found.compute(
                        own.getKey(), (key, old) -> pairOf(own.getValue()).orElse(null)));
    }

    public void put(String key, String value) {
        put(Put.of(key, value));
    }

    public void put(Bytes key, Bytes value) {
        put(Put.of(key, value));
    }

    /// Writes a key at the commit. The last write of a key wins. A sharded key cannot have a lease.
    ///
    /// @throws InvalidRequestException if the transaction would write more than 1 MiB
    public void put(Put put) {
        write(
                put.key(),
                KeyWrite.newBuilder().setValue(put.value().toByteString()).setLease(put.lease()));
    }

    /// Deletes a key at the commit. Later reads in this transaction no longer see the key.
    public void delete(String key) {
        delete(Bytes.of(key));
    }

    public void delete(Bytes key) {
        write(key, KeyWrite.newBuilder().setDelete(true));
    }

    private void write(Bytes key, KeyWrite.Builder write) {
        lock(key);
        KeyWrite old = writes.put(key, write.setKey(key.toByteString()).build());
        writtenBytes += write.getValue().size()
                + (old == null ? key.size() : -old.getValue().size());
        if (writtenBytes > BYTES_MAX) {
            throw fail(new InvalidRequestException(
                    "the transaction writes more than the limit of " + BYTES_MAX
                            + " bytes, and did not commit: divide it",
                    null));
        }
    }

    /// Adds messages that are published if and only if the transaction commits.
    ///
    /// @throws IllegalStateException in a transaction over sharded keys
    public void publish(String topic, NewMessage... newMessages) {
        requireOrdinary();
        commit.addMessages(messages.apply(topic, List.of(newMessages)));
    }

    /// Adds a message that is delivered at the given time, at most a year from now, if and only if
    /// the transaction commits.
    ///
    /// @throws IllegalStateException in a transaction over sharded keys
    public void publishAt(String topic, Instant time, NewMessage message) {
        requireOrdinary();
        commit.addMessages(messages.apply(topic, List.of(message)).toBuilder().setDeliverAtMillis(time.toEpochMilli()));
    }

    /// Acknowledges a message with the commit. If the message was settled or taken from this
    /// consumer, the transaction fails with a [io.althing.client.error.RefusedException] and the
    /// reason `HANDLE_EXPIRED`. So at most one transaction commits for a message.
    ///
    /// @throws IllegalStateException in a transaction over sharded keys
    public void acknowledge(ReceivedMessage message) {
        requireOrdinary();
        Acknowledgement acknowledgement = message.acknowledgeInCommit();
        if (!commit.getAcknowledgeList().contains(acknowledgement)) {
            commit.addAcknowledge(acknowledgement);
        }
    }

    /// Lets the transaction commit only if the lock, leadership or permits are still held. They are
    /// not released. Otherwise the transaction fails with a [NotHeldException] or a
    /// [SessionLostException].
    ///
    /// @throws IllegalStateException in a transaction over sharded keys
    public void requireHeld(Grant grant) {
        requireOrdinary();
        commit.addAllHeld(grant.heldInCommit());
    }

    /// Begins a saga of the application `default`: see [#start(Saga, TransactionOptions)].
    public void start(Saga saga) {
        start(saga, TransactionOptions.DEFAULT);
    }

    /// Begins a saga if and only if the transaction commits. If the id of the saga is in use, even
    /// by an equal saga, the transaction fails with a [io.althing.client.error.RefusedException] and
    /// the reason `EXISTS`.
    ///
    /// @throws IllegalStateException in a transaction over sharded keys
    public void start(Saga saga, TransactionOptions options) {
        requireOrdinary();
        commit.addSagas(saga.beginInCommit(options));
    }

    /// Releases an exclusive lock with the commit. If it was lost, the transaction fails with a
    /// [NotHeldException] or a [SessionLostException].
    ///
    /// @throws IllegalStateException in a transaction over sharded keys, or for a second lock
    public void release(Grant grant) {
        requireOrdinary();
        if (released != null) {
            throw new IllegalStateException("a transaction can release one lock");
        }
        commit.setRelease(grant.releaseInCommit());
        released = grant;
    }

    private void requireOrdinary() {
        requireOpen();
        if (run.keyspace.isSharded()) {
            throw new IllegalStateException("only a transaction over ordinary keys can have messages, locks or sagas");
        }
    }

    private void requireOpen() {
        if (isOver) {
            throw new IllegalStateException("this attempt of the transaction has ended: use it only within its body");
        }
        if (failure != null) {
            throw failure;
        }
    }

    /// Records a failure, so that the attempt cannot commit even if the body catches the exception.
    private AlthingException fail(AlthingException cause) {
        failure = cause;
        return cause;
    }

    private boolean isSerializable() {
        return run.options.isolation() == TransactOptions.Isolation.SERIALIZABLE;
    }

    private void lock(Bytes key) {
        requireOpen();
        if (key.isEmpty()) {
            throw new IllegalArgumentException("a key must not be empty");
        }
        if (run.options.isPessimistic() && !run.holds(key)) {
            try {
                long afterLock = run.lock(key);
                snapshot = isSnapshotFixed ? snapshot : afterLock;
            } catch (AlthingException e) {
                throw fail(e);
            }
        }
    }

    /// Waits for the locks of the keys on which earlier attempts have had conflicts.
    void begin() {
        for (Bytes key : run.beginAttempt()) {
            if (!run.holds(key)) {
                queueFor(key);
            }
        }
    }

    /// Waits for the lock of a hot key, unless this attempt has read too much to continue afterwards.
    private void queueIfHot(Bytes key) {
        if (!hasScanned && seen.size() <= REREAD_KEYS_MAX && run.isHot(key)) {
            queueFor(key);
        }
    }

    /// Waits for a lock, and continues at a snapshot that has the writes of its earlier holders.
    private void queueFor(Bytes key) {
        long afterLock;
        try {
            afterLock = run.queueFor(key);
        } catch (AlthingException e) {
            throw fail(e);
        }
        if (afterLock != 0) {
            snapshot = afterLock;
            requireSeenUnchanged();
            consistentSnapshot = snapshot;
        }
    }

    /// Tells the transaction how this attempt has ended, and which keys it has used.
    void report(@Nullable AlthingException outcome) {
        run.endAttempt(outcome, seen.keySet(), writes.keySet());
    }

    private ReadKeysResponse read(Keys keys, int limit) {
        ReadKeysResponse page = readAt(snapshot, keys, limit);
        snapshot = page.getSnapshot();
        if (snapshot != consistentSnapshot && (seen.isEmpty() || !wasTheSameBefore(keys, page))) {
            requireSeenUnchanged();
            consistentSnapshot = snapshot;
        }
        return page;
    }

    /// Returns whether a single key was the same at [#consistentSnapshot]. This is the usual case, and
    /// saves reading all earlier keys again.
    private boolean wasTheSameBefore(Keys keys, ReadKeysResponse page) {
        return keys.end().isEmpty()
                && (page.getKeysCount() == 0
                        ? readAt(consistentSnapshot, keys, 1).getKeysCount() == 0
                        : page.getKeys(0).getRevision() <= consistentSnapshot);
    }

    /// Checks that the keys read so far are unchanged at the new snapshot. A lock does not stop a
    /// write from outside a transaction. Without this check, the body could see one key before such
    /// a write and another key after it.
    private void requireSeenUnchanged() {
        seen.forEach((key, known) -> {
            ReadKeysResponse now = readAt(snapshot, Keys.one(key), 1);
            long revision = now.getKeysCount() == 0 ? 0 : now.getKeys(0).getRevision();
            if (revision != known.map(KeyValue::modRevision).orElse(0L)) {
                throw fail(KeyFailures.conflict(
                        "another write has changed the key '" + key + "' since the transaction read it", null));
            }
        });
    }

    private ReadKeysResponse readAt(long at, Keys keys, int limit) {
        return read(ReadKeysRequest.newBuilder()
                .setSnapshot(at)
                .setKey(keys.from().toByteString())
                .setRangeEnd(keys.end().toByteString())
                .setLimit(limit));
    }

    private ReadKeysResponse read(ReadKeysRequest.Builder request) {
        try {
            return run.read(request.build());
        } catch (AlthingException e) {
            throw fail(e);
        }
    }

    private static KeyValue pairOf(VersionedKey key) {
        return new KeyValue(
                Bytes.of(key.getKey()),
                Bytes.of(key.getValue()),
                key.getCreateRevision(),
                key.getRevision(),
                key.getVersion(),
                key.getLease());
    }

    private static Optional<KeyValue> pairOf(KeyWrite own) {
        return own.getDelete()
                ? Optional.empty()
                : Optional.of(new KeyValue(Bytes.of(own.getKey()), Bytes.of(own.getValue()), 0, 0, 0, own.getLease()));
    }

    /// Ends the attempt, and returns the failure of one of its methods; null if there was none.
    @Nullable
    AlthingException end() {
        isOver = true;
        return failure;
    }

    void commit() {
        boolean isStep = commit.getAcknowledgeCount() + commit.getHeldCount() + commit.getSagasCount() > 0;
        if (writes.isEmpty() && !isStep && commit.getMessagesCount() == 0 && released == null && !run.hasLocks()) {
            // A read-only transaction has seen one consistent snapshot, so there is nothing to check.
            return;
        }
        writes.keySet().stream().filter(key -> !seen.containsKey(key)).forEach(this::queueIfHot);
        if (snapshot == 0) {
            snapshot = read(ReadKeysRequest.newBuilder()).getSnapshot();
        }
        if (isStep) {
            StepSupport.require(run.featureLevel);
        }
        writes.keySet().stream().filter(seen::containsKey).forEach(guarded::add);
        if (run.keyspace.isSharded() && !run.hasLocks()) {
            // Written keys need no separate check, because the commit checks them against the snapshot when it
            // locks them.
            guarded.removeAll(writes.keySet());
        }
        for (Bytes key : guarded) {
            long revision = seen.getOrDefault(key, Optional.empty())
                    .map(KeyValue::modRevision)
                    .orElse(0L);
            commit.addReads(KeyRead.newBuilder().setKey(key.toByteString()).setRevision(revision));
        }
        run.commit(commit.setSnapshot(snapshot).addAllWrites(writes.values()));
        if (released != null) {
            released.releasedInCommit();
        }
    }
}
