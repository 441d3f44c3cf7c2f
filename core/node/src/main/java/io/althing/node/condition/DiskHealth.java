package io.althing.node.condition;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/// What a member currently knows about its disk.
public final class DiskHealth {
    /// The size of the journal's files, measured at the start and after each flush of the store.
    public final AtomicLong journalFileBytes = new AtomicLong();

    public volatile DiskState state = DiskState.OK;

    /// Whether the reserve of free space is almost used up, while a majority of other voters has
    /// space and has caught up.
    public volatile boolean isOutOfSpace;

    /// Whether the journal's disk is so full that the journal keeps fewer entries.
    public volatile boolean isJournalDiskLow;

    /// Checks the free space. It is run on the background thread before each regular flush.
    public volatile Runnable beforeFlush = () -> {};

    /// Returns why the data directory has no space for a copy of this many bytes, or an empty
    /// string if the copy fits.
    public volatile LongFunction<String> whyNoSpaceForCopy = _ -> "";
}
