package io.althing.feature.stacks.state;

import static io.althing.feature.stacks.state.StackTables.CHUNKS;
import static io.althing.feature.stacks.state.StackTables.DRIFTS;
import static io.althing.feature.stacks.state.StackTables.EVENTS;
import static io.althing.feature.stacks.state.StackTables.JOURNAL;
import static io.althing.feature.stacks.state.StackTables.LOCKS;
import static io.althing.feature.stacks.state.StackTables.PLANS;
import static io.althing.feature.stacks.state.StackTables.RUNS;
import static io.althing.feature.stacks.state.StackTables.STACKS;
import static io.althing.feature.stacks.state.StackTables.STEPS;
import static io.althing.feature.stacks.state.StackTables.TEXTS;
import static io.althing.feature.stacks.state.StackTables.UPLOADS;
import static io.althing.feature.stacks.state.StackTables.VERSIONS;
import static io.althing.feature.stacks.state.StackTables.WAITERS;

import io.althing.feature.stacks.state.StackTables.ChunkKey;
import io.althing.feature.stacks.state.StackTables.Client;
import io.althing.feature.stacks.state.StackTables.Content;
import io.althing.feature.stacks.state.StackTables.Entry;
import io.althing.feature.stacks.state.StackTables.Event;
import io.althing.feature.stacks.state.StackTables.Holder;
import io.althing.feature.stacks.state.StackTables.Part;
import io.althing.feature.stacks.state.StackTables.Policy;
import io.althing.feature.stacks.state.StackTables.RecordKey;
import io.althing.feature.stacks.state.StackTables.Sealed;
import io.althing.feature.stacks.state.StackTables.Upload;
import io.althing.feature.stacks.state.StackTables.Version;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.RefusalException;
import io.althing.platform.state.Row;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Changes the versions, the journal and the policy of one stack.
final class StateVersionWriter {
    @Limit(
            of = "versions in the history of a stack",
            per = Limit.Per.OWNER,
            beyond = "the oldest is deleted",
            harmless = "a restore of it is refused")
    private static final int VERSIONS_MAX = 100;

    @Limit(
            of = "compressed versions in the history of a stack",
            per = Limit.Per.OWNER,
            unit = Limit.Unit.BYTES,
            beyond = "the oldest are deleted, except for the last two",
            harmless = "a restore of a deleted version is refused")
    private static final long HISTORY_BYTES_MAX = 256 << 20;

    @Limit(of = "records in the journal of a stack", per = Limit.Per.OWNER)
    private static final int RECORDS_MAX = 100_000;

    private static final long UPLOAD_MILLIS = 600_000;

    /// How long the chunks of a removed version are kept, because a client may still be reading
    /// them.
    private static final long READERS_MILLIS = 120_000;

    private final Workspace keys;
    private final String name;
    private final String user;
    private final StateLockWriter locks;

    StateVersionWriter(Workspace keys, String name, String user) {
        this.keys = keys;
        this.name = name;
        this.user = user;
        this.locks = new StateLockWriter(keys, name, user);
    }

    /// Stores the next chunk of an upload. An existing chunk is never overwritten, because a member
    /// inspects the chunks before it proposes the write that turns them into a version.
    StackResult putChunk(StackChange.PutChunk chunk) {
        var key = new ChunkKey(name, chunk.upload(), chunk.index());
        if (CHUNKS.contains(keys, key)) {
            return comparesRepetitions()
                    ? new StackResult.NumberKnown(List.of(Objects.requireNonNull(CHUNKS.get(keys, key))))
                    : StackResult.DONE;
        }
        var part = new Part(name, chunk.upload());
        Upload upload = Objects.requireNonNullElse(UPLOADS.get(keys, part), new Upload(0, 0, false, 0));
        if (upload.isClosed() || upload.chunks() != chunk.index()) {
            throw incomplete();
        }
        CHUNKS.put(keys, key, chunk.data());
        long bytes = upload.storedBytes() + chunk.data().bytes().length();
        UPLOADS.put(keys, part, new Upload(chunk.index() + 1, bytes, false, keys.timeAfter(UPLOAD_MILLIS)));
        return StackResult.DONE;
    }

    private boolean comparesRepetitions() {
        return keys.featureLevel() >= FeatureLevel.SECOND;
    }

    private RefusalException incomplete() {
        return Refusal.Kind.NOT_FOUND.because(
                "the upload for " + name + " lacks chunks or has expired: send the state again with a new id");
    }

    /// Returns the upload that has the content's chunks, or null if that upload was already
    /// written. Rejects the request if chunks are missing.
    private @Nullable Upload openUpload(Content content) {
        Upload upload = UPLOADS.get(keys, new Part(name, content.upload()));
        if (content.chunks() == 0 || CHUNKS.where(name, content.upload()).count(keys) != content.chunks()) {
            throw incomplete();
        }
        return upload == null || upload.isClosed() ? null : upload;
    }

    StackResult write(StackChange.WriteState write) {
        Content content = write.content();
        Upload upload = openUpload(content);
        Version current = StackTables.current(keys, name);
        if (upload == null) {
            return new StackResult.Changed(
                    comparesRepetitions() ? versionOf(content) : StackTables.newest(VERSIONS, keys, name));
        }
        Policy policy = locks.createStack();
        Holder holder = LOCKS.get(keys, name);
        boolean isSame = current != null && current.content().digest().equals(content.digest());
        try {
            checkWriter(holder, write.lockId(), policy);
            if (current != null && !isSame && !policy.allowsPush()) {
                checkSuccessor(current.content(), content);
            }
        } catch (RefusalException e) {
            Client client = holder == null ? Client.withoutLock(user) : holder.client();
            locks.record(Event.Kind.WRITE_REFUSED, client, e.refusal().message());
            return new StackResult.WriteRefused(e.refusal());
        }
        if (write.clearsJournal()) {
            JOURNAL.where(name).delete(keys, RECORDS_MAX);
        }
        locks.setExpiry(keys.timeAfter(0));
        if (isSame) {
            retire(content, upload.storedBytes());
            return new StackResult.Changed(StackTables.newest(VERSIONS, keys, name));
        }
        if (policy.allowsPush()) {
            STACKS.put(keys, name, new Policy(policy.lockExpiryMillis(), policy.requiresLock(), false));
        }
        return add(content, upload, holder, 0);
    }

    /// Returns the version that an upload has become, or else the newest version.
    private long versionOf(Content content) {
        return VERSIONS.where(name)
                .scan(keys)
                .filter(row -> row.value().content().upload().equals(content.upload()))
                .map(row -> row.key().number())
                .findFirst()
                .orElseGet(() -> StackTables.newest(VERSIONS, keys, name));
    }

    private void checkWriter(@Nullable Holder holder, String lockId, Policy policy) {
        if (holder != null && lockId.isEmpty()) {
            throw locks.lockedBy(holder);
        } else if (!lockId.isEmpty()) {
            locks.requireHeld(lockId);
        } else if (policy.requiresLock()) {
            throw StackRefusal.LOCK_REQUIRED.because("the policy of " + name + " refuses a write without the lock:"
                    + " set lock_address and unlock_address in the backend, and leave out -lock=false");
        } else {
            requireNoJournal();
        }
    }

    private void requireNoJournal() {
        if (!JOURNAL.where(name).isEmpty(keys)) {
            throw locks.interrupted();
        }
    }

    private void checkSuccessor(Content current, Content next) {
        String advice = "; to replace it all the same, first run: althing ctl state policy " + name + " --allow-push";
        if (!next.lineage().equals(current.lineage())) {
            throw StackRefusal.OTHER_LINEAGE.because("the state of " + name + " has the lineage " + current.lineage()
                    + ", and the new one has " + next.lineage() + advice);
        }
        if (next.serial() <= current.serial()) {
            throw StackRefusal.OLD_SERIAL.because("the state of " + name + " has the serial " + current.serial()
                    + ", and the new one differs from it and has " + next.serial() + advice);
        }
    }

    StackResult restore(StackChange.RestoreState restore) {
        Upload upload = openUpload(restore.content());
        locks.requireFree();
        requireNoJournal();
        if (upload == null || StackTables.newest(VERSIONS, keys, name) != restore.ifVersion()) {
            throw StackRefusal.OLD_SERIAL.because("the state of " + name + " has changed meanwhile: look at it again");
        }
        locks.createStack();
        return add(restore.content(), upload, null, restore.from());
    }

    private StackResult add(Content content, Upload upload, @Nullable Holder holder, long restoredFrom) {
        List<Row<Entry, Version>> earlier = VERSIONS.where(name).rows(keys, VERSIONS_MAX);
        long number = StackTables.next(VERSIONS, keys, name);
        long token = holder == null ? 0 : holder.token();
        Client writer = holder == null ? Client.withoutLock(user) : holder.client();
        UPLOADS.delete(keys, new Part(name, content.upload()));
        VERSIONS.put(
                keys,
                Entry.of(name, number),
                new Version(content, upload.storedBytes(), keys.calendarMillis(), writer, token, restoredFrom));
        int kept = 1;
        long bytes = upload.storedBytes();
        for (var row : earlier) {
            // Keep only the last version written under one lock. Terraform writes every 20 s during an apply, which
            // would push all other applies out of the history.
            boolean isIntermediate = token != 0 && row.value().lockToken() == token;
            bytes += isIntermediate ? 0 : row.value().storedBytes();
            if (isIntermediate || kept == VERSIONS_MAX || (kept >= 2 && bytes > HISTORY_BYTES_MAX)) {
                remove(row);
            } else {
                kept++;
            }
        }
        new StackRunWriter(keys, name, user).supersedePlans();
        return new StackResult.Changed(number);
    }

    private void remove(Row<Entry, Version> row) {
        retire(row.value().content(), row.value().storedBytes());
        VERSIONS.delete(keys, row.key());
    }

    private void retire(Content content, long storedBytes) {
        UPLOADS.put(
                keys,
                new Part(name, content.upload()),
                new Upload(content.chunks(), storedBytes, true, keys.timeAfter(READERS_MILLIS)));
    }

    void deleteStack() {
        if (!STACKS.contains(keys, name)) {
            throw Refusal.Kind.NOT_FOUND.because("there is no stack " + name);
        }
        locks.requireFree();
        requireNoJournal();
        VERSIONS.where(name).rows(keys, VERSIONS_MAX).forEach(this::remove);
        for (var table : List.of(WAITERS, EVENTS, RUNS, STEPS, PLANS, TEXTS)) {
            table.where(name).delete(keys, Integer.MAX_VALUE);
        }
        DRIFTS.delete(keys, name);
        STACKS.delete(keys, name);
        new StackKeyWriter(keys, name).scheduleDeletion();
    }

    void setPolicy(StackChange.SetPolicy change) {
        Policy old = locks.createStack();
        STACKS.put(
                keys,
                name,
                new Policy(
                        Objects.requireNonNullElse(change.lockExpiryMillis(), old.lockExpiryMillis()),
                        Objects.requireNonNullElse(change.requiresLock(), old.requiresLock()),
                        Objects.requireNonNullElse(change.allowsPush(), old.allowsPush())));
        locks.setExpiry(0);
    }

    StackResult append(StackChange.AppendJournal append) {
        Holder holder = locks.requireHeld(append.lockId());
        if (append.batch() <= holder.batches()) {
            return comparesRepetitions() ? lastBatch(append, holder) : StackResult.DONE;
        }
        int index = JOURNAL.where(name).count(keys);
        if (index + append.records().size() > RECORDS_MAX) {
            throw Refusal.Kind.FAILED_PRECONDITION.because(
                    "the journal of " + name + " is full: write the state, which empties it");
        }
        for (Sealed record : append.records()) {
            JOURNAL.put(keys, new RecordKey(name, index++), record);
        }
        locks.update(holder.with(append.batch(), holder.run()));
        return StackResult.DONE;
    }

    /// Returns the records that a repeated batch must have. Only the last batch can be compared.
    private StackResult lastBatch(StackChange.AppendJournal append, Holder holder) {
        int size = append.records().size();
        int first = JOURNAL.where(name).count(keys) - size;
        if (append.batch() < holder.batches() || first < 0) {
            throw Refusal.Kind.ALREADY_EXISTS.because(
                    "the journal of " + name + " has gone past the batch " + append.batch()
                            + ", so nothing was added: give the next batch the number " + (holder.batches() + 1));
        }
        return new StackResult.NumberKnown(JOURNAL.where(name).from(name, first).values(keys, size));
    }

    void discardJournal() {
        locks.requireFree();
        int records = JOURNAL.where(name).delete(keys, RECORDS_MAX);
        if (records == 0) {
            throw Refusal.Kind.NOT_FOUND.because("the stack " + name + " has no journal");
        }
        locks.record(Event.Kind.JOURNAL_DISCARDED, Client.withoutLock(user), records + " records");
    }
}
