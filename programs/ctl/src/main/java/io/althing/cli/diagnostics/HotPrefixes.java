package io.althing.cli.diagnostics;

import io.althing.cli.command.CommonOptions;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchEvent;
import io.althing.client.watch.WatchListener;
import io.althing.client.watch.Watcher;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Counts writes by key prefix, which is the part of the key up to the first slash. Members do not
/// keep these counts, so this class watches all keys.
final class HotPrefixes implements AutoCloseable {
    static final HotPrefixes NONE = new HotPrefixes(null);

    /// The maximum number of distinct prefixes between two calls of [#take]. Writes to further
    /// prefixes are counted together as `(others)`.
    private static final int KINDS_MAX = 10_000;

    private final Map<String, AtomicLong> counts = new ConcurrentHashMap<>();
    private final @Nullable Althing althing;

    private HotPrefixes(@Nullable Althing althing) {
        this.althing = althing;
    }

    /// Starts watching all keys.
    ///
    /// @throws AlthingException if the user may not read all keys
    static HotPrefixes watch(CommonOptions commonOptions) {
        Althing althing = commonOptions.connect();
        HotPrefixes hot = new HotPrefixes(althing);
        Watcher watcher = althing.watches().watch(Watch.of(Keys.all()), new WatchListener() {
            private boolean hasStarted;

            @Override
            public void onStarted(long revision) {
                hasStarted = true;
            }

            // Logs only a later failure, because a failed start is thrown to the caller.
            @Override
            public void onEnd(AlthingException failure) {
                if (hasStarted) {
                    WatchListener.super.onEnd(failure);
                }
            }

            @Override
            public void onEvents(List<WatchEvent> events) {
                events.forEach(each -> hot.count(each.key()));
            }
        });
        try {
            watcher.started().await();
        } catch (AlthingException e) {
            althing.close();
            throw e;
        }
        return hot;
    }

    private void count(Bytes key) {
        String shown = EscapedText.escaped(key);
        int slash = shown.indexOf('/', 1);
        String prefix = slash < 0 ? shown : shown.substring(0, slash + 1);
        String name = counts.size() < KINDS_MAX || counts.containsKey(prefix) ? prefix : "(others)";
        counts.computeIfAbsent(name, _ -> new AtomicLong()).incrementAndGet();
    }

    /// Returns the most frequent prefixes since the last call, and resets the counts.
    Map<String, Long> take(int most) {
        Map<String, Long> seen = new LinkedHashMap<>();
        counts.entrySet().stream()
                .sorted((one, other) ->
                        Long.compare(other.getValue().get(), one.getValue().get()))
                .limit(most)
                .forEach(each -> seen.put(each.getKey(), each.getValue().get()));
        counts.clear();
        return seen;
    }

    @Override
    public void close() {
        if (althing != null) {
            althing.close();
        }
    }
}
