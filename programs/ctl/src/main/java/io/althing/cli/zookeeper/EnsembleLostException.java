package io.althing.cli.zookeeper;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Thrown if no server of the ensemble responds. Changes may have been missed, so the caller should
/// reconnect and compare the whole trees again.
final class EnsembleLostException extends IOException {
    private static final long serialVersionUID = 1;

    EnsembleLostException(String hosts, @Nullable Throwable cause) {
        super("no ZooKeeper server responds at " + hosts, cause);
    }
}
