package io.althing.store.engine;

import java.util.List;
import java.util.Properties;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;

/// The options with which RocksDB is opened. They keep its memory outside the heap near 150 MB,
/// however large the data is.
final class RocksDbOptions implements AutoCloseable {
    private static final long MIB = 1 << 20;

    /// The limit for the memtables of all columns together. Atomic flush writes all of them at the
    /// same time.
    private static final long MEMTABLES_BYTES = 64 * MIB;

    private static final long BLOCK_CACHE_BYTES = 32 * MIB;

    final DBOptions database;
    final ColumnFamilyOptions column;

    /// The options for the pages of the index. A page is read alone and at random, so its blocks
    /// are small and not compressed. That makes a read nearly three times as fast.
    final ColumnFamilyOptions index;

    private final Cache blockCache;

    RocksDbOptions(AbstractEventListener listener) {
        blockCache = new LRUCache(BLOCK_CACHE_BYTES);
        // RocksDB would write the name of the host into each file, and has no setter for this option.
        var withoutHost = new Properties();
        withoutHost.setProperty("db_host_id", "");
        // The Raft journal is the write-ahead log, so RocksDB's own is disabled for each write;
        // atomic flush then keeps the columns consistent with each other after a crash.
        database = DBOptions.getDBOptionsFromProps(withoutHost)
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setAtomicFlush(true)
                .setParanoidChecks(true)
                .setDbWriteBufferSize(MEMTABLES_BYTES)
                .setMaxBackgroundJobs(2)
                .setMaxOpenFiles(512)
                .setBytesPerSync(MIB)
                .setMaxLogFileSize(4 * MIB)
                .setKeepLogFileNum(2)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setStatsDumpPeriodSec(0)
                .setListeners(List.of(listener));
        column = columnOptions(8 << 10, CompressionType.LZ4_COMPRESSION);
        index = columnOptions(4 << 10, CompressionType.NO_COMPRESSION);
    }

    private ColumnFamilyOptions columnOptions(int blockBytes, CompressionType compression) {
        // There are no bloom filters, because every read is a scan or looks up a key that exists. Index blocks stay
        // in memory with their open files, outside the cache: they are larger than a shard of the small cache, and
        // a read that must load one takes 250 us instead of 7 us. They need about 5 MB per GB of data.
        var table = new BlockBasedTableConfig()
                .setBlockCache(blockCache)
                .setBlockSize(blockBytes)
                .setFormatVersion(5);
        return new ColumnFamilyOptions()
                .setTableFormatConfig(table)
                .setCompressionType(compression)
                .setWriteBufferSize(MEMTABLES_BYTES)
                .setMaxWriteBufferNumber(3);
    }

    @Override
    public void close() {
        column.close();
        index.close();
        database.close();
        blockCache.close();
    }
}
