package io.althing.architecture.docs;

/// An application that keeps working while its cluster is upgraded. It runs with the SDK of a
/// release, so the test reaches it only through this interface.
public interface TeamApplication extends AutoCloseable {
    /// Fails if a write has failed or is lost, if the application has lost its lock or its
    /// registration, or if a new request fails.
    void check();

    @Override
    void close();
}
