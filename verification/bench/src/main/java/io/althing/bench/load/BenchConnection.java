package io.althing.bench.load;

/// A client's connection to one member. All responses of a connection arrive on one thread.
public interface BenchConnection extends AutoCloseable {
    /// Is called once for each request, when it has succeeded or failed.
    interface ResponseHandler {
        void ended(boolean isGood);
    }

    /// Sends a request without blocking.
    ///
    /// @param key the number of the key; operations on all keys ignore it
    void send(BenchOperation benchOperation, long key, ResponseHandler responseHandler);

    @Override
    void close();
}
