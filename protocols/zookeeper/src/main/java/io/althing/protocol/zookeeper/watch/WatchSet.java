package io.althing.protocol.zookeeper.watch;

import io.althing.platform.usage.WatchCounter;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// The watches of one connection.
public final class WatchSet {
    /// [WatchMode]s by path.
    final Map<String, Byte> modes = new HashMap<>();

    final String client;
    final Consumer<WatchNotification> receiver;

    /// Counts each watched path for the user.
    final WatchCounter counter;

    /// About how much memory the watches take.
    long bytes;

    /// @param client its address, for logs
    /// @param receiver sends events to the client
    public WatchSet(String client, Consumer<WatchNotification> receiver, WatchCounter counter) {
        this.counter = counter;
        this.client = client;
        this.receiver = receiver;
    }

    /// Whether there is a watch of this path with one of these modes.
    public boolean has(String path, int ofModes) {
        return (modes.getOrDefault(path, (byte) 0) & ofModes) != 0;
    }

    public Set<String> paths() {
        return modes.keySet();
    }
}
