package io.althing.protocol.nacos.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.store.data.Limit;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/// Tracks the subscriptions of each connection, and cancels them when the connection ends.
///
/// Thread-safe: the object's lock guards the map.
///
/// @param <K> the key that identifies a subscription within its connection
public final class Subscriptions<K> {
    /// The maximum number of subscriptions of one connection. Nacos' clients open another
    /// connection for every 3,000 files.
    @Limit(of = "subscriptions of a connection", per = Limit.Per.CONNECTION)
    public static final int MAX = 10_000;

    @GuardedBy("this")
    private final Map<Connection, Map<K, Runnable>> all = new HashMap<>();

    /// Starts a subscription, unless the connection already has one with this key.
    ///
    /// @param begin starts the subscription and returns an action that cancels it
    /// @throws RequestException if the connection already has [#MAX] subscriptions
    public synchronized void add(Connection connection, K key, Supplier<Runnable> begin) {
        Map<K, Runnable> known = all.get(connection);
        if (known == null) {
            all.put(connection, new HashMap<>(Map.of(key, begin.get())));
            // This runs immediately if the connection has already ended.
            connection.onEnd(() -> end(connection));
        } else if (!known.containsKey(key)) {
            if (known.size() >= MAX) {
                throw tooMany();
            }
            known.put(key, begin.get());
        }
    }

    /// Returns the error for a client that asks for more than [#MAX] subscriptions.
    public static RequestException tooMany() {
        return ErrorKind.RESOURCE_EXHAUSTED.because(
                "a connection can follow " + MAX + " files or services: use several connections");
    }

    public synchronized void remove(Connection connection, K key) {
        Runnable end = all.getOrDefault(connection, new HashMap<>()).remove(key);
        if (end != null) {
            end.run();
        }
    }

    private synchronized void end(Connection connection) {
        Map<K, Runnable> ended = all.remove(connection);
        if (ended != null) {
            ended.values().forEach(Runnable::run);
        }
    }

    public synchronized int count() {
        return all.values().stream().mapToInt(Map::size).sum();
    }
}
