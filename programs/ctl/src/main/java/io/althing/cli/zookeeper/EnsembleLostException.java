package io.althing.cli.zookeeper;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// No server of the ensemble responds. Connect again and compare the trees, as changes were missed.
final class EnsembleLostException extends IOException {
    private static final long serialVersionUID = 1;

    EnsembleLostException(String hosts, @Nullable Throwable cause) {
        super("no ZooKeeper server responds at " + hosts, cause);
    }
}
