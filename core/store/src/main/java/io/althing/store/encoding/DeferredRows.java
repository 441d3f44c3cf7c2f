package io.althing.store.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.CacheOnly;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.watch.LargeDeletion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the history of large deletions in small steps, after their revisions are published. The
/// history needs one row for each deleted key, and writing them at once would block all other
/// writers for seconds. Thread-safe.
///
/// The batch of the revision stores only a *note* with the deleted range, and the last step removes
/// the note. The index takes no checkpoint while a note exists. After a crash, the start therefore
/// loads an index that is older than the deletion, and replays the later changes. When it reaches
/// the note, the index has exactly the keys whose rows must be written.
///
/// No reader sees that rows are missing. A scan of the revision's changes first writes the
/// remaining rows, and a read of the past looks at the [#deletions] themselves.
public final class DeferredRows {
    /// Further large deletions write their rows at once, which bounds the memory.
    public static final int DELETIONS_MAX = 4;

    private static final byte NOTE = 'D';

    /// What a note stores of a [LargeDeletion].
    public record Note(long revision, int firstPlace, KeyRange range) {}

    private final Engine engine;
    private final int keysPerStep;

    /// Is fair, so that the apply thread waits for at most one step of a reader.
    private final ReentrantLock lock = new ReentrantLock(true);

    private volatile List<LargeDeletion> deletions = List.of();

    /// The number of keys of the first deletion whose rows are written. Guarded by the lock.
    private int written;

    public DeferredRows(Engine engine, int keysPerStep) {
        this.engine = engine;
        this.keysPerStep = keysPerStep;
    }

    /// Adds the note of a deletion to the batch of its revision.
    public static void writeNote(Engine.Batch out, LargeDeletion deletion) {
        KeyRange range = deletion.range();
        var row = new ByteWriter(64).writeBytes(range.from());
        out.put(Column.META, noteKey(deletion), (range.to() == null ? row : row.writeBytes(range.to())).toByteArray());
    }

    private static byte[] noteKey(LargeDeletion deletion) {
        return new ByteWriter(1 + 2 * Long.BYTES)
                .writeByte(NOTE)
                .writeLong(deletion.revision())
                .writeLong(deletion.firstPlace())
                .toByteArray();
    }

    /// Reads the notes from the engine, in the order of their deletions.
    public List<Note> readNotes() {
        var notes = new ArrayList<Note>();
        try (var rows = engine.scan(Column.META, new byte[] {NOTE}, new byte[] {NOTE + 1})) {
            while (rows.next()) {
                var key = new ByteReader(rows.key(), 1, rows.key().length);
                var in = new ByteReader(rows.value());
                var range = new KeyRange(in.readBytes(), in.remaining() == 0 ? null : in.readBytes());
                notes.add(new Note(key.readLong(), (int) key.readLong(), range));
            }
        }
        return notes;
    }

    /// Adds a deletion whose note is in the engine. Readers must not see its revision before.
    public void add(LargeDeletion deletion) {
        lock.lock();
        try {
            deletions = Stream.concat(deletions.stream(), Stream.of(deletion)).toList();
        } finally {
            lock.unlock();
        }
    }

    /// Returns the deletions of which the engine lacks rows.
    public List<LargeDeletion> deletions() {
        return deletions;
    }

    /// Writes the next rows. Returns false if there were none.
    public boolean step() {
        if (deletions.isEmpty()) {
            return false;
        }
        lock.lock();
        try {
            if (!deletions.isEmpty()) {
                writeSome(deletions.getFirst());
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void writeSome(LargeDeletion deletion) {
        Engine.Batch batch = engine.newBatch();
        var scratch = new ByteWriter(64);
        int end = Math.min(deletion.count(), written + keysPerStep);
        for (int i = written == 0 && hasFirstRow(deletion) ? 1 : written; i < end; i++) {
            ChangeRows.write(
                    batch,
                    KeyspaceId.CLIENTS,
                    deletion.changes().apply(i),
                    deletion.firstPlace() + i,
                    0,
                    Bytes.EMPTY,
                    scratch);
        }
        if (end == deletion.count()) {
            batch.delete(Column.META, noteKey(deletion));
        }
        engine.write(batch);
        written = end % deletion.count();
        deletions = written == 0 ? List.copyOf(deletions.subList(1, deletions.size())) : deletions;
    }

    /// The first row is written with its revision if it holds the author.
    private boolean hasFirstRow(LargeDeletion deletion) {
        byte[] key = deletion.changes().apply(0).pair().key().array();
        return engine.get(Column.CHANGES, ChangeKey.of(KeyspaceId.CLIENTS, key, deletion.revision())) != null;
    }

    /// Writes the missing changes that a scan with these bounds would return.
    public void beforeScan(Column column, byte[] from, byte @Nullable [] to) {
        while (column == Column.CHANGES && deletions.stream().anyMatch(each -> isWithin(each.revision(), from, to))) {
            CacheOnly.beforeRead();
            step();
        }
    }

    private static boolean isWithin(long revision, byte[] from, byte @Nullable [] to) {
        return Arrays.compareUnsigned(from, ChangeKey.from(KeyspaceId.CLIENTS, revision + 1)) < 0
                && (to == null || Arrays.compareUnsigned(to, ChangeKey.from(KeyspaceId.CLIENTS, revision)) > 0);
    }
}
