package io.althing.feature.config.service;

import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.ProtocolContext;
import io.althing.platform.waiting.WatchSubscription;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.StoreWatcher.PollResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/// Follows a namespace for one client: it may concern several keys, which change with what the
/// namespace inherits from.
///
/// Its lock guards the fields that change, and is not held during callbacks.
public final class ConfigSubscription implements AutoCloseable {
    private final ConfigAccess access;
    private final ProtocolContext context;
    private final NamespaceId namespace;
    private final ConfigClient client;
    private final LongConsumer changed;

    private long known;
    private List<KeyRange> ranges = List.of();
    private List<WatchSubscription> watches = List.of();
    private boolean isClosed;

    ConfigSubscription(
            ConfigAccess access,
            ProtocolContext context,
            NamespaceId namespace,
            ConfigClient client,
            long knownRevision,
            LongConsumer changed) {
        this.access = access;
        this.context = context;
        this.namespace = namespace;
        this.client = client;
        this.known = knownRevision;
        this.changed = changed;
    }

    private record State(long storeRevision, long revision, List<KeyRange> ranges) {}

    /// Looks for a change that the client does not know, and watches for the next.
    void update() {
        // Fails only when the member stops.
        access.onReader(new CompletableFuture<Void>(), () -> {
            var state = access.read(reader -> {
                var lookup = access.lookup(reader, namespace, client);
                return new State(reader.storeRevision(), lookup.revision(), lookup.changes());
            });
            if (accept(state)) {
                changed.accept(state.revision);
            }
        });
    }

    /// @return whether the client does not know the state yet
    private synchronized boolean accept(State state) {
        if (isClosed) {
            return false;
        }
        if (!state.ranges.equals(ranges)) {
            closeWatches();
            ranges = state.ranges;
            var hub = context.member().store().watches(ConfigModule.NUMBER);
            watches = ranges.stream()
                    .map(range -> context.watch(hub, range, state.storeRevision + 1, this::changed))
                    .toList();
        }
        boolean isNew = state.revision > known;
        known = Math.max(known, state.revision);
        return isNew;
    }

    private void changed(PollResult events) {
        if (events instanceof PollResult.Compacted) {
            synchronized (this) {
                // Watches that cannot continue are opened again.
                ranges = List.of();
            }
        }
        update();
    }

    private void closeWatches() {
        watches.forEach(WatchSubscription::close);
        watches = List.of();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        closeWatches();
    }
}
