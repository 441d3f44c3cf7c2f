package io.althing.bench.redis;

import java.io.IOException;

/// One client of a system's locks, for one thread.
interface NamedLocks extends AutoCloseable {
    /// Waits until this client holds the lock.
    void lock(String name) throws Exception;

    void unlock(String name) throws Exception;

    @Override
    void close() throws IOException;
}
