package io.althing.protocol.nacos.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.OpenUse;
import io.althing.platform.activity.UseType;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.Subscription;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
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

    /// The estimated memory of a subscription, not counting its names.
    private static final int SUBSCRIPTION_BYTES = 1_024;

    /// A name is kept as text, in a permission, and in both ends of the watched range.
    private static final int BYTES_PER_CHARACTER = 11;

    private final MemoryPool pool;
    private final NameKind kind;

    @GuardedBy("this")
    private final Map<Connection, Map<K, Runnable>> all = new HashMap<>();

    public Subscriptions(MemoryPool pool, NameKind kind) {
        this.kind = kind;
        this.pool = pool;
    }

    /// Starts a subscription, unless the connection already has one with this key.
    ///
    /// @param names the texts of the request that the subscription keeps. It must keep nothing else of the request
    /// @param followed the name of the file or service in the views of who uses what
    /// @param begin starts the subscription
    /// @throws RequestException if the connection already has [#MAX] subscriptions, or if the pool is full
    public synchronized void add(
            RequestHandler.Call<?> call, K key, String names, String followed, Supplier<Subscription> begin) {
        Connection connection = call.connection();
        Map<K, Runnable> known = all.getOrDefault(connection, new HashMap<>());
        if (known.containsKey(key)) {
            return;
        } else if (known.size() >= MAX) {
            throw tooMany();
        }
        MemoryLease memory = pool.open(call.caller());
        try {
            reserve(memory, SUBSCRIPTION_BYTES + (long) BYTES_PER_CHARACTER * names.length());
            Subscription subscription = begin.get();
            OpenUse use = call.activity().client().open(UseType.FOLLOW, kind, Bytes.utf8(followed), false);
            known.put(key, () -> {
                use.close();
                subscription.close();
                memory.close();
            });
        } catch (RuntimeException e) {
            memory.close();
            throw e;
        }
        if (all.putIfAbsent(connection, known) == null) {
            // This runs immediately if the connection has already ended.
            connection.onEnd(() -> end(connection));
        }
    }

    /// Reserves memory that a connection keeps after its request.
    ///
    /// @throws RequestException if the memory is not free
    public static void reserve(MemoryLease memory, long bytes) {
        if (!memory.tryReserve(bytes)) {
            throw ErrorKind.RESOURCE_EXHAUSTED.because("this member has no memory for more subscriptions and"
                    + " registrations: connect to another member, or ask an operator for a larger heap");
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
