package io.althing.bench.redis;

import java.io.IOException;

/// A blocking client for the locks of one system. Only one thread at a time may use it.
interface NamedLocks extends AutoCloseable {
    /// Waits until this client holds the lock.
    void lock(String name) throws Exception;

    void unlock(String name) throws Exception;

    @Override
    void close() throws IOException;
}
