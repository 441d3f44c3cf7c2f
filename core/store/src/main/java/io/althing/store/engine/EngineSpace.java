package io.althing.store.engine;

import io.althing.store.memory.HeapShare;
import java.util.function.LongPredicate;

/// Says how much of the disk an engine may use. A running member implements this from its budget
/// for the disk. The default methods set no limit on the disk, for an engine outside of a member,
/// such as that of a restore. Implementations are thread-safe.
public interface EngineSpace {
    EngineSpace UNLIMITED = new EngineSpace() {};

    /// Returns the size of one file of the engine. A merge needs space for about six files.
    default long fileBytes() {
        return 64 << 20;
    }

    /// Returns how much memory the engine may use outside the heap.
    default long memoryBytes() {
        return HeapShare.PROCESS.storeBytes();
    }

    /// Returns how many bytes the merges that the engine starts by itself may write now. It is 0 if
    /// the disk is nearly full.
    default long mergeSpaceBytes() {
        return Long.MAX_VALUE / 4;
    }

    /// Frees space for a write that cannot wait, as far as the reserve allows.
    default void freeUp(long bytes) {}

    /// Lends the reserve to work that frees space, and returns the result of the work.
    ///
    /// @param work is given the number of bytes by which it may let the files grow meanwhile
    default boolean withReserve(LongPredicate work) {
        return work.test(mergeSpaceBytes());
    }
}
