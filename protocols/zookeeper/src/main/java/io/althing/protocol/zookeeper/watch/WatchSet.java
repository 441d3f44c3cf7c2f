package io.althing.protocol.zookeeper.watch;

import io.althing.platform.activity.ClientActivity;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.UseType;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.usage.WatchCounter;
import io.althing.store.data.Bytes;
import io.althing.store.memory.MemoryLease;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The watches of one connection.
public final class WatchSet {
    /// The [WatchMode] flags for each watched path.
    final Map<String, Byte> modes = new HashMap<>();

    final String client;
    private final ClientActivity activity;
    final Consumer<WatchNotification> receiver;

    /// Counts each watched path against the user's limit of watches.
    final WatchCounter counter;

    /// The memory of these watches; null before the first watch, when the user is not known yet.
    @Nullable
    MemoryLease memory;

    /// Disconnects the client, because it has missed events.
    final Runnable overflowed;

    /// @param receiver sends events to the client
    /// @param overflowed disconnects the client
    public WatchSet(
            ClientConnection client, Consumer<WatchNotification> receiver, Runnable overflowed, WatchCounter counter) {
        this.overflowed = overflowed;
        this.counter = counter;
        this.client = client.address();
        this.activity = client.activity();
        this.receiver = receiver;
    }

    /// Returns whether the path has a watch with at least one of the given [WatchMode] flags.
    public boolean has(String path, int ofModes) {
        return (modes.getOrDefault(path, (byte) 0) & ofModes) != 0;
    }

    /// Reports a change of the watches on a path to the views of who uses what.
    ///
    /// @param before the [WatchMode] flags of the path before the change; `after` has those after it
    void report(String path, int before, int after) {
        report(path, false, before != 0, after != 0);
        if (((before ^ after) & WatchMode.RECURSIVE) != 0) {
            boolean isRecursive = (after & WatchMode.RECURSIVE) != 0;
            report(path.endsWith("/") ? path : path + "/", true, !isRecursive, isRecursive);
        }
    }

    private void report(String name, boolean isPrefix, boolean wasWatched, boolean isWatched) {
        if (isWatched && !wasWatched) {
            activity.start(UseType.FOLLOW, NameKind.ZNODE, Bytes.utf8(name), isPrefix);
        } else if (wasWatched && !isWatched) {
            activity.stop(UseType.FOLLOW, NameKind.ZNODE, Bytes.utf8(name), isPrefix);
        }
    }

    public Set<String> paths() {
        return modes.keySet();
    }
}
