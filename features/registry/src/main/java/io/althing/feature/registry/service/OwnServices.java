package io.althing.feature.registry.service;

import io.althing.platform.ProtocolContext;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Services that this member offers itself, such as Seata's coordinator. A protocol can answer with them
/// while no instance is registered under their name, which needs no write. Any thread.
public final class OwnServices {
    private final Map<String, Supplier<Optional<InetSocketAddress>>> addresses = new ConcurrentHashMap<>();

    public static OwnServices of(ProtocolContext context) {
        return context.shared(OwnServices.class, _ -> new OwnServices());
    }

    /// @param address returns where clients reach the service; empty while it does not listen
    public void offer(String name, Supplier<Optional<InetSocketAddress>> address) {
        addresses.put(name, address);
    }

    /// Returns null if this member has no such service.
    public @Nullable InetSocketAddress address(String name) {
        return addresses.getOrDefault(name, Optional::empty).get().orElse(null);
    }
}
