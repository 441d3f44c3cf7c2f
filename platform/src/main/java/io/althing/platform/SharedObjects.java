package io.althing.platform;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// The objects that the features and protocols of one member share, at most one of each type. See
/// [ProtocolContext#shared]. Thread-safe.
final class SharedObjects implements AutoCloseable {
    private final Map<Class<?>, Object> byType = new HashMap<>();

    /// Returns the object of a type, and creates it first if there is none. `create` may request
    /// other shared objects.
    synchronized <T> T get(Class<T> type, Supplier<T> create) {
        var found = byType.get(type);
        if (found == null) {
            found = create.get();
            byType.put(type, found);
        }
        return type.cast(found);
    }

    synchronized <T> Optional<T> find(Class<T> type) {
        return Optional.ofNullable(type.cast(byType.get(type)));
    }

    synchronized <T> void provide(Class<T> type, T value) {
        if (byType.putIfAbsent(type, value) != null) {
            throw new IllegalStateException(type.getName() + " was used before it was provided");
        }
    }

    /// Closes the objects that can be closed.
    @Override
    public synchronized void close() {
        for (Object each : byType.values()) {
            if (each instanceof AutoCloseable closeable) {
                try {
                    closeable.close();
                } catch (Exception e) {
                    throw new IllegalStateException("cannot close " + each, e);
                }
            }
        }
    }
}
