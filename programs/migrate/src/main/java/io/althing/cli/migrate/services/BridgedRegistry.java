package io.althing.cli.migrate.services;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// One of the two registries in a live migration of services: the old system or the cluster. The
/// migration registers a *copy* of each instance of the other registry in it.
///
/// Each copy has the mark of its [BridgeScope] in its metadata, so that it is never copied back. A
/// copy that is not renewed for [BridgeScope#keep] must expire. Several threads may write different
/// copies at the same time, but not during a [#read].
public interface BridgedRegistry extends AutoCloseable {

    /// Announces the services of the other side, for a registry that cannot list all of its own.
    default void expect(Set<String> services) {}

    /// Returns the instances of the scope, and the copies that have its mark. It fails if it cannot
    /// return all of them.
    ///
    /// @param omissions receives a reason and an example for all that cannot be copied
    List<Registration> read(BiConsumer<String, String> omissions) throws IOException;

    /// Creates or replaces the copy of an instance of the other side, and renews it.
    ///
    /// @param copy the copy that the last read has returned, if any
    void put(Registration original, @Nullable Registration copy) throws IOException;

    /// Restarts the time after which a copy expires.
    ///
    /// @return false if the copy must be written again instead
    boolean renew(Registration copy) throws IOException;

    /// Removes a copy, but not an instance that has taken its place.
    void remove(Registration copy) throws IOException;

    /// Registers a persistent instance of the source as an instance of the cluster.
    default void adopt(Registration persistent) throws IOException {
        throw new IllegalStateException("only the cluster adopts instances");
    }

    @Override
    default void close() {}
}
