package io.althing.store.engine;

/// Thrown if an engine is used after it was closed. Either the member is shutting down, or a
/// snapshot is replacing the store; in that case, retry with the member's current store.
public final class EngineClosedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public EngineClosedException() {
        super("the engine is closed");
    }
}
