package io.althing.store.engine;

import io.althing.store.data.UnreadableDataException;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// The engine failed and its content is unknown: the member must stop using it.
public final class EngineFailure extends Error {
    private static final long serialVersionUID = 1L;

    public EngineFailure(String message, Throwable cause) {
        super(message + ": " + cause.getMessage(), cause);
    }

    /// Returns whether the engine's files are damaged or missing, so that a restart would not help.
    public boolean isDamage() {
        if (getCause() instanceof UnreadableDataException) {
            return true;
        }
        Status status = getCause() instanceof RocksDBException e ? e.getStatus() : null;
        return status != null && (status.getCode() == Status.Code.Corruption || isFileMissing(status));
    }

    /// Returns whether the file system has rejected one of RocksDB's operations.
    public boolean isInputOutputError() {
        Status status = getCause() instanceof RocksDBException e ? e.getStatus() : null;
        return status != null && status.getCode() == Status.Code.IOError;
    }

    private static boolean isFileMissing(Status status) {
        String state = status.getState();
        return status.getCode() == Status.Code.IOError && state != null && state.contains("No such file");
    }
}
