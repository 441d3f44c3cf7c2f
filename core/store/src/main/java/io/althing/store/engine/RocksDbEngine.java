package io.althing.store.engine;

import io.althing.store.data.ExpectedSize;
import io.althing.store.data.UnreadableDataException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteOptions;

/// An engine that stores its data in RocksDB, with one column family for each column. RocksDB's
/// write-ahead log is disabled, so data is durable only after a flush.
///
/// If a flush or a merge fails in the background, RocksDB fails all later writes and flushes. Only
/// after a lack of space does it try again, with new files. The engine has no listener in Java,
/// because a thread of RocksDB that calls a JVM which is stopping never returns.
final class RocksDbEngine implements Engine {
    /// Counts across engines, because the checkpoints of a replaced engine may still be in use.
    private static final AtomicLong CHECKPOINT_NUMBER = new AtomicLong();

    /// RocksDB requires a default family; it stays empty.
    private static final int DEFAULT_FAMILIES = 1;

    /// The space for the files that RocksDB writes when it is opened.
    private static final long OPEN_BYTES = 512 << 10;

    /// Up to this size, [#inspect] reads all tables. It would delay the start of a larger store by
    /// seconds, so damage in a larger store is found when the damaged block is read.
    private static final long VERIFIED_BYTES_MAX = 256 << 20;

    private final Path directory;
    private final Path checkpoints;
    private final RocksDbOptions options;
    private final EngineSpace space;
    private final boolean isReadOnly;
    private final RocksDbMerges merges;
    private final RocksDB database;
    private final List<ColumnFamilyHandle> families;

    /// RocksDB's number for each [Column].
    private final int[] familyIds;

    private final ReadOptions reads = new ReadOptions();

    /// Pages of the index are cached in the heap, so they bypass the cache of blocks, unless that
    /// cache also holds the indexes of the files.
    private final ReadOptions pageReads = new ReadOptions();

    private final WriteOptions writes = new WriteOptions().setDisableWAL(true);
    private final CloseLock closeLock = new CloseLock();
    private final ExpectedSize batchSize = new ExpectedSize(RocksDbBatch.ENCODED_BYTES_MAX);

    /// The bytes that were written since the last call of [#flush].
    private final AtomicLong unflushedBytes = new AtomicLong();

    /// The bytes that were written since the free space was checked. Used by the writer only.
    private long uncheckedBytes;

    private RocksDbEngine(Path directory, Path checkpoints, EngineSpace space, boolean isReadOnly)
            throws RocksDBException {
        // A new database would delete the tables that it finds.
        boolean mayCreate = !isReadOnly && !RocksDbFiles.hasTables(directory);
        this.directory = directory;
        this.checkpoints = checkpoints;
        this.space = space;
        this.isReadOnly = isReadOnly;
        space.freeUp(OPEN_BYTES);
        this.options = new RocksDbOptions(space);
        pageReads.setFillCache(options.isMemoryShort);
        var descriptors = new ArrayList<ColumnFamilyDescriptor>();
        descriptors.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, options.column));
        for (var column : Column.values()) {
            descriptors.add(
                    new ColumnFamilyDescriptor(column.name().getBytes(StandardCharsets.UTF_8), options.of(column)));
        }
        this.families = new ArrayList<>();
        options.database.setCreateIfMissing(mayCreate).setCreateMissingColumnFamilies(mayCreate);
        try {
            this.database = isReadOnly
                    ? RocksDB.openReadOnly(options.database, directory.toString(), descriptors, families)
                    : RocksDB.open(options.database, directory.toString(), descriptors, families);
        } catch (RocksDBException e) {
            options.close();
            throw e;
        }
        this.merges = new RocksDbMerges(database, families, options, space);
        this.familyIds = Stream.of(Column.values())
                .mapToInt(column -> family(column).getID())
                .toArray();
    }

    /// Opens the engine in `directory`, or creates it if the directory has no data.
    ///
    /// @param checkpoints the directory for checkpoints. It must be on the same file system, so
    ///     that checkpoints are hard links instead of copies
    static RocksDbEngine open(Path directory, Path checkpoints, EngineSpace space) {
        NativeLibrary.load();
        try {
            return new RocksDbEngine(directory, checkpoints, space, false);
        } catch (RocksDBException e) {
            throw cannotOpen(directory, e);
        }
    }

    /// Opens the engine in `directory` for reading, without changing a file.
    static RocksDbEngine inspect(Path directory) {
        NativeLibrary.load();
        RocksDbEngine engine = null;
        try {
            engine = new RocksDbEngine(directory, directory, EngineSpace.UNLIMITED, true);
            if (engine.sizeBytes() <= VERIFIED_BYTES_MAX) {
                engine.database.verifyChecksum();
            }
            return engine;
        } catch (RocksDBException e) {
            if (engine != null) {
                engine.close();
            }
            throw cannotOpen(directory, e);
        }
    }

    private static EngineFailure cannotOpen(Path directory, RocksDBException failure) {
        String hint = hint(directory);
        // RocksDB reports some damage with these codes, such as a manifest that ends before it lists all columns.
        boolean isDamage = hint.isEmpty()
                && failure.getStatus() instanceof Status status
                && EnumSet.of(Status.Code.InvalidArgument, Status.Code.NotFound, Status.Code.NotSupported)
                        .contains(status.getCode());
        return new EngineFailure(
                "cannot open the store in " + directory + hint,
                isDamage ? new UnreadableDataException(String.valueOf(failure.getMessage())) : failure);
    }

    /// Returns advice for the error message if the database has columns that this version does not
    /// know, and otherwise an empty string. RocksDB cannot open a database without being given all
    /// its columns.
    private static String hint(Path directory) {
        var ours = Stream.of(Column.values()).map(Column::name).toList();
        try (var options = new Options()) {
            boolean isOfAnother = RocksDB.listColumnFamilies(options, directory.toString()).stream()
                    .map(name -> new String(name, StandardCharsets.UTF_8))
                    .anyMatch(name -> !name.equals("default") && !ours.contains(name));
            return isOfAnother
                    ? ": another version of Althing wrote it."
                            + " Start that version, save a snapshot, and restore it with this one"
                    : "";
        } catch (RocksDBException _) {
            return "";
        }
    }

    @Override
    public byte @Nullable [] get(Column column, byte[] key) {
        CacheOnly.beforeRead();
        closeLock.enter();
        try {
            return database.get(family(column), column == Column.INDEX ? pageReads : reads, key);
        } catch (RocksDBException e) {
            throw new EngineFailure("cannot read from the store in " + directory, e);
        } finally {
            closeLock.leave();
        }
    }

    @Override
    public List<byte @Nullable []> getAll(Column column, List<byte[]> keys) {
        // RocksDB asserts that there is at least one key.
        if (keys.isEmpty()) {
            return List.of();
        }
        CacheOnly.beforeRead();
        closeLock.enter();
        try {
            var columns = Collections.nCopies(keys.size(), family(column));
            var values = new ArrayList<byte @Nullable []>(database.multiGetAsList(reads, columns, keys));
            for (int index = 0; index < values.size(); index++) {
                // RocksDB's Java API also returns null for a damaged row. A single read throws.
                if (values.get(index) == null) {
                    values.set(index, database.get(family(column), reads, keys.get(index)));
                }
            }
            return values;
        } catch (RocksDBException e) {
            throw new EngineFailure("cannot read from the store in " + directory, e);
        } finally {
            closeLock.leave();
        }
    }

    @Override
    public Cursor scan(Column column, byte[] from, byte @Nullable [] to) {
        CacheOnly.beforeRead();
        closeLock.enter();
        return new RocksDbCursor(database, family(column), from, to, false, closeLock);
    }

    @Override
    public Cursor scanBackwards(Column column, byte[] from, byte[] to) {
        CacheOnly.beforeRead();
        closeLock.enter();
        return new RocksDbCursor(database, family(column), from, to, true, closeLock);
    }

    @Override
    public Batch newBatch() {
        return new RocksDbBatch(families.subList(DEFAULT_FAMILIES, families.size()), familyIds, closeLock, batchSize);
    }

    @Override
    public void write(Batch batch) {
        closeLock.enter();
        try (var changes = ((RocksDbBatch) batch).changes()) {
            if (isReadOnly) {
                throw new ReadOnlyEngineException();
            }
            long sizeBytes = changes.getDataSize();
            unflushedBytes.addAndGet(sizeBytes);
            uncheckedBytes += sizeBytes;
            // RocksDB flushes by itself when its memtables are full.
            if (uncheckedBytes >= options.fileBytes / 8) {
                uncheckedBytes = 0;
                prepareFlush(unflushedBytes.get());
            }
            database.write(writes, changes);
        } catch (RocksDBException e) {
            throw new EngineFailure("cannot write to the store in " + directory, e);
        } finally {
            closeLock.leave();
        }
    }

    @Override
    public void flush() {
        closeLock.enter();
        try (var wait = new FlushOptions().setWaitForFlush(true)) {
            prepareFlush(unflushedBytes.getAndSet(0));
            database.flush(wait, families);
        } catch (RocksDBException e) {
            throw new EngineFailure("cannot flush the store in " + directory, e);
        } finally {
            closeLock.leave();
        }
    }

    @Override
    public void releaseMemory() {
        flush();
        closeLock.enter();
        try {
            options.emptyCache();
        } finally {
            closeLock.leave();
        }
    }

    /// Frees space for a flush, and for the merges that may follow it.
    private void prepareFlush(long bytes) {
        // At most two sets of memtables exist, and a file is a little larger than its rows.
        space.freeUp(Math.min(bytes, 2 * options.fileBytes) / 4 * 5);
        merges.adapt();
    }

    @Override
    public boolean defragment() {
        flush();
        closeLock.enter();
        try (var open = Files.newDirectoryStream(checkpoints, "checkpoint-*")) {
            return merges.reclaim(open.iterator().hasNext());
        } catch (RocksDBException | IOException e) {
            throw new EngineFailure("cannot defragment the store in " + directory, e);
        } finally {
            closeLock.leave();
        }
    }

    @Override
    public Checkpoint checkpoint() {
        var target = checkpoints.resolve("checkpoint-" + CHECKPOINT_NUMBER.incrementAndGet());
        closeLock.enter();
        try (var maker = org.rocksdb.Checkpoint.create(database)) {
            // A process that died during a transfer may have left this directory. Opening the engine directory
            // deletes such remains, but a second engine can use the same name.
            DurableFiles.delete(target);
            prepareFlush(unflushedBytes.get());
            maker.createCheckpoint(target.toString());
            return DirectoryCheckpoint.of(target);
        } catch (RocksDBException e) {
            throw new EngineFailure("cannot make a checkpoint in " + target, e);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot make a checkpoint in " + target + ": " + FileErrors.explain(e), e);
        } finally {
            closeLock.leave();
        }
    }

    @Override
    public long sizeBytes() {
        closeLock.enter();
        try {
            return database.getAggregatedLongProperty("rocksdb.total-sst-files-size")
                    + database.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
        } catch (RocksDBException e) {
            throw new EngineFailure("cannot read the size of the store in " + directory, e);
        } finally {
            closeLock.leave();
        }
    }

    @Override
    public void close() {
        if (!closeLock.close()) {
            return;
        }
        families.forEach(ColumnFamilyHandle::close);
        database.close();
        reads.close();
        pageReads.close();
        writes.close();
        options.close();
    }

    /// Closes the engine without writing the data that is only in memory, as a crash would. Does
    /// nothing if the engine is already closed.
    void crash() {
        try {
            closeLock.enter();
        } catch (EngineClosedException _) {
            return;
        }
        try {
            database.setDBOptions(
                    MutableDBOptions.builder().setAvoidFlushDuringShutdown(true).build());
        } catch (RocksDBException _) {
            // RocksDB could not save the option in a file, but it still uses the option.
        } finally {
            closeLock.leave();
        }
        close();
    }

    private ColumnFamilyHandle family(Column column) {
        return families.get(DEFAULT_FAMILIES + column.ordinal());
    }
}
