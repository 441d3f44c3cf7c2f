package io.althing.feature.registry.service;

import io.althing.platform.ProtocolContext;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The services that this member provides itself, such as Seata's coordinator. While no instance is
/// registered under such a name, a protocol can answer with this member's address, without writing
/// to the registry. Thread-safe.
public final class OwnServices {
    private final Map<String, Supplier<Optional<InetSocketAddress>>> addresses = new ConcurrentHashMap<>();

    public static OwnServices of(ProtocolContext context) {
        return context.shared(OwnServices.class, _ -> new OwnServices());
    }

    /// Announces that this member provides a service.
    ///
    /// @param address returns the address at which clients reach the service; empty while the
    ///     service is not listening
    public void offer(String name, Supplier<Optional<InetSocketAddress>> address) {
        addresses.put(name, address);
    }

    /// Returns the address of this member's service with this name, or null if there is no such
    /// service or it is not listening.
    public @Nullable InetSocketAddress address(String name) {
        return addresses.getOrDefault(name, Optional::empty).get().orElse(null);
    }
}
