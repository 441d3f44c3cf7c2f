package io.althing.protocol.nacos.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.store.data.Limit;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/// What clients follow. It ends with their connections.
///
/// Its lock guards the map.
///
/// @param <K> identifies a subscription of a connection
public final class Subscriptions<K> {
    /// Of one connection. Clients use another connection for each 3,000 files.
    @Limit(of = "subscriptions of a connection")
    public static final int MAX = 10_000;

    @GuardedBy("this")
    private final Map<Connection, Map<K, Runnable>> all = new HashMap<>();

    /// Begins a subscription, unless the connection has it.
    ///
    /// @param begin returns what ends it
    /// @throws RequestException if the connection has 10,000 of them
    public synchronized void add(Connection connection, K key, Supplier<Runnable> begin) {
        Map<K, Runnable> known = all.get(connection);
        if (known == null) {
            all.put(connection, new HashMap<>(Map.of(key, begin.get())));
            // At once if it has ended already.
            connection.onEnd(() -> end(connection));
        } else if (!known.containsKey(key)) {
            if (known.size() >= MAX) {
                throw tooMany();
            }
            known.put(key, begin.get());
        }
    }

    /// The error for a client that wants to follow more than [#MAX].
    public static RequestException tooMany() {
        return new RequestException(
                ErrorKind.RESOURCE_EXHAUSTED,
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
