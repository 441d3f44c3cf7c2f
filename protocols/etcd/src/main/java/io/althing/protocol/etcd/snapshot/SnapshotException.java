package io.althing.protocol.etcd.snapshot;

import java.io.IOException;

/// Signals that a file cannot be used as a snapshot. The message is one line that names the file,
/// the problem, and what to do.
public final class SnapshotException extends IOException {
    private static final long serialVersionUID = 1L;

    SnapshotException(String message) {
        super(message);
    }
}
