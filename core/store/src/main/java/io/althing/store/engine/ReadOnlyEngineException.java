package io.althing.store.engine;

/// Thrown by a write to an engine that [EngineDirectory#inspect] has opened. Nothing was written.
public final class ReadOnlyEngineException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ReadOnlyEngineException() {
        super("the engine is open for reading only");
    }
}
