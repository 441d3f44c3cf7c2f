package io.althing.store.engine;

import io.althing.store.memory.NativeMemory;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.Filter;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/// The options with which RocksDB is opened. Outside the heap, it needs about 150 MB, and up to
/// 15 MB for each GB of its files. If less memory is available, it stays within
/// [EngineSpace#memoryBytes].
final class RocksDbOptions implements AutoCloseable {
    private static final long MIB = 1 << 20;

    private static final long BLOCK_CACHE_BYTES = Long.getLong("althing.block.cache.bytes", 32 * MIB);

    /// This much memory holds the memtables, the cache, and the indexes and filters of all open files.
    private static final long AMPLE_BYTES = 768 * MIB;

    private static final int FILTER_BITS_PER_KEY = 10;

    final long fileBytes;

    /// Whether RocksDB starts no merges by itself, because the disk is nearly full.
    final boolean isStopped;

    final SstFileManager files;
    final DBOptions database;
    final ColumnFamilyOptions column;

    /// The options for the pages of the index. A page is read alone and at random, so each
    /// block holds one page and is not compressed. That makes a read nearly three times as fast.
    final ColumnFamilyOptions index;

    /// The options for the versions of keys. A file that consists mostly of deletions is merged at
    /// once, so that a compaction frees the disk even if nothing is written afterwards.
    final ColumnFamilyOptions changes;

    /// The limit for the memtables of all columns together. Atomic flush writes all of them at the
    /// same time. Up to three such sets exist.
    private final long memtableBytes;

    /// Whether the indexes and filters of files are kept in the cache.
    final boolean isMemoryShort;

    private final long cacheBytes;
    private final Cache blockCache;
    private final Filter filter = new BloomFilter(FILTER_BITS_PER_KEY);

    RocksDbOptions(EngineSpace space) throws RocksDBException {
        fileBytes = space.fileBytes();
        isStopped = space.mergeSpaceBytes() == 0;
        files = new SstFileManager(Env.getDefault());
        memtableBytes = Math.min(fileBytes, space.memoryBytes() / 5);
        isMemoryShort = space.memoryBytes() < AMPLE_BYTES;
        cacheBytes = isMemoryShort ? space.memoryBytes() - 3 * memtableBytes : BLOCK_CACHE_BYTES;
        // With four shards, each can hold the whole index of a file that was written with ample memory.
        blockCache = isMemoryShort ? new LRUCache(cacheBytes, 2) : new LRUCache(cacheBytes);
        // RocksDB would write the name of the host into each file, and has no setter for this option.
        var withoutHost = new Properties();
        withoutHost.setProperty("db_host_id", "");
        // The Raft journal is the write-ahead log, so RocksDB's own is disabled for each write;
        // atomic flush then keeps the columns consistent with each other after a crash.
        database = DBOptions.getDBOptionsFromProps(withoutHost)
                .setAtomicFlush(true)
                .setParanoidChecks(true)
                .setDbWriteBufferSize(memtableBytes)
                .setMaxBackgroundJobs(2)
                .setMaxOpenFiles(512)
                .setBytesPerSync(MIB)
                .setMaxLogFileSize(fileBytes / 16)
                .setMaxManifestFileSize(fileBytes / 4)
                .setKeepLogFileNum(2)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setStatsDumpPeriodSec(0)
                // Space that is taken in advance would be missing on a nearly full disk.
                .setAllowFAllocate(false)
                .setSstFileManager(files);
        var onDeletions = new Properties();
        onDeletions.setProperty(
                "table_properties_collectors",
                "{id=CompactOnDeletionCollector;window_size=0;deletion_trigger=0;deletion_ratio=0.6}");
        changes = columnOptions(
                ColumnFamilyOptions.getColumnFamilyOptionsFromProps(onDeletions),
                4 << 10,
                CompressionType.LZ4_COMPRESSION);
        column = columnOptions(new ColumnFamilyOptions(), 4 << 10, CompressionType.LZ4_COMPRESSION);
        // Each merge of flushed files rewrites the whole first level, so that level should be about as large as these
        // files. The index has only a small share of each flush.
        index = columnOptions(new ColumnFamilyOptions(), 1 << 10, CompressionType.NO_COMPRESSION)
                .setMaxBytesForLevelBase(fileBytes / 2);
    }

    private ColumnFamilyOptions columnOptions(
            ColumnFamilyOptions options, int blockBytes, CompressionType compression) {
        // Deletions make files overlap, and the filters keep a read from loading a block of each of them. Filters and
        // index blocks stay in memory with their open files, outside the cache: they are larger than a shard of the
        // small cache, and a read that must load one takes 250 us instead of 7 us.
        var table = new BlockBasedTableConfig()
                .setBlockCache(blockCache)
                .setBlockSize(blockBytes)
                .setFilterPolicy(filter)
                .setFormatVersion(5);
        if (isMemoryShort) {
            // They grow with the data, so here the cache must limit them. Small partitions are quick to load.
            table.setCacheIndexAndFilterBlocks(true)
                    .setIndexType(IndexType.kTwoLevelIndexSearch)
                    .setPartitionFilters(true);
        }
        return options.setTableFormatConfig(table)
                .setCompressionType(compression)
                .setWriteBufferSize(memtableBytes)
                .setArenaBlockSize(Math.min(MIB, memtableBytes / 32))
                // New rows mostly overlap only the end of a level, but a merge rewrites whole files. So the files of
                // the upper levels are small. Those of the lower levels are larger, so that few files must be open.
                .setTargetFileSizeBase(fileBytes / 4)
                .setTargetFileSizeMultiplier(2)
                // A merge then reads about six times fileBytes: four flushed files and the first level, or one file and
                // what it overlaps in the next level.
                .setMaxBytesForLevelBase(2 * fileBytes)
                .setMaxCompactionBytes(3 * fileBytes)
                .setSoftPendingCompactionBytesLimit(0)
                .setHardPendingCompactionBytesLimit(0)
                .setDisableAutoCompactions(isStopped)
                .setOptimizeFiltersForHits(true)
                .setMemtablePrefixBloomSizeRatio(0.02)
                .setMemtableWholeKeyFiltering(true)
                .setMaxWriteBufferNumber(3);
    }

    void emptyCache() {
        NativeMemory.setCacheCapacity(blockCache.getNativeHandle(), 0);
        NativeMemory.setCacheCapacity(blockCache.getNativeHandle(), cacheBytes);
    }

    ColumnFamilyOptions of(Column which) {
        return which == Column.INDEX ? index : which == Column.CHANGES ? changes : column;
    }

    @Override
    public void close() {
        column.close();
        index.close();
        changes.close();
        database.close();
        files.close();
        blockCache.close();
        filter.close();
    }
}
