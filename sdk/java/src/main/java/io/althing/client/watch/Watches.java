package io.althing.client.watch;

import io.althing.client.rpc.Rpc;

/// Watches keys. If the member that serves a watch fails, the watch continues at another one,
/// without lost or repeated events. It ends only when it is closed, when its next events have been
/// compacted, or when the cluster refuses it.
public final class Watches {
    private final Rpc rpc;

    public Watches(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Calls a listener with events until the watcher is closed.
    public Watcher watch(Watch watch, WatchListener listener) {
        Watcher watcher = new Watcher(rpc, watch, listener);
        watcher.start();
        return watcher;
    }

    /// Starts a watch whose events the caller pulls with blocking calls. The caller must close the
    /// reader.
    public WatchReader read(Watch watch) {
        return new WatchReader(this, watch);
    }
}
