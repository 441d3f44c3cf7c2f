package io.althing.platform.read;

import io.althing.platform.scope.ScopeMemory;
import io.althing.platform.scope.WorkScope;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import io.althing.store.engine.CacheMiss;
import io.althing.store.engine.CacheOnly;
import io.althing.store.memory.MemoryPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads this member's local state for threads that must not wait for the disk, such as event loops
/// and timers. Any read of a key may need the disk, even a count. So a read is first tried on the
/// calling thread with only the store's caches, and is repeated on a reader thread if they lack
/// something. A read of thousands of keys is repeated there too, even if all of them are cached. No
/// permissions are checked. Thread-safe.
///
/// The functions that are passed as `read` follow these rules:
///
/// - They have no side effects, because they can be aborted at any access to the store.
/// - They use only data that is safe to read from another thread.
/// - They get their views from the store in each call, because a compaction can invalidate a view.
/// - They do not catch [CacheMiss], and do not return null.
public final class CacheFirstReads {
    /// The threads mostly wait for the disk, so their number does not depend on the processors.
    private static final int THREADS = 8;

    @Limit(
            of = "reads that have missed the cache and wait for a thread at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later; the busiest users are refused at 7/8 of the limit")
    private static final int WAITING_MAX = 20_000;

    private static final String READ_NAME = "read of local state";

    private final ReadQueue misses;

    public CacheFirstReads(ThreadFactory threads, MemoryPool memory) {
        this.misses = ReadQueue.withThreads(READ_NAME, THREADS, threads, WAITING_MAX, memory);
    }

    /// Runs a read on the calling thread if all of its data is cached. Use this where the result is
    /// only a hint, or where the caller handles the miss itself.
    ///
    /// @return the result, or null if the read needs the disk or is long
    public static <T> @Nullable T ifCached(Supplier<T> read) {
        try {
            return WorkScope.ensure(READ_NAME, () -> CacheOnly.call(read));
        } catch (CacheMiss _) {
            return null;
        }
    }

    /// Runs a read. If it is short and its data is cached, the returned future is already
    /// complete. Otherwise it completes on a reader thread. It fails if the read throws, or with
    /// `RESOURCE_EXHAUSTED` if too many reads wait.
    ///
    /// @param caller the user whose turn the read takes if it must wait for a thread
    public <T> CompletableFuture<T> read(Caller caller, Supplier<T> read) {
        try {
            T cached = ifCached(read);
            return cached == null ? readOnReader(caller, read) : CompletableFuture.completedFuture(cached);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Works like [#read], but goes to a reader thread at once. Use this after [#ifCached] has
    /// returned null.
    public <T> CompletableFuture<T> readOnReader(Caller caller, Supplier<T> read) {
        return misses.submit(caller, ScopeMemory.current().claimRequest(), () -> OwnState.read(read));
    }
}
