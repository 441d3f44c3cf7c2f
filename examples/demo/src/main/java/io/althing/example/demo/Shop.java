package io.althing.example.demo;

import io.althing.cli.local.ClusterFolder;
import io.althing.cli.local.LocalProtocol;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.example.demo.scene.OrderLedger;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Holds what the scenes share: the cluster's addresses, a client and the orders. The clients are
/// never closed; they end with the process.
final class Shop {
    /// The orders that go through the clients of other systems.
    final OrderLedger webOrders = new OrderLedger();

    /// The orders that go through the SDK.
    final OrderLedger appOrders = new OrderLedger();

    final List<String> endpoints;
    final Althing althing;

    /// The folder for the clients' logs and caches.
    final Path folder;

    private final Map<String, List<String>> addresses;

    Shop(ClusterFolder cluster) throws IOException {
        endpoints = cluster.endpoints();
        addresses = cluster.servedAddresses();
        folder = cluster.path();
        althing = connect();
    }

    /// Creates an additional client with its own connection and session.
    Althing connect() {
        // Use long timeouts, because a small machine is busy for many seconds while all clients start.
        var patient = AlthingOptions.defaults().timeout(Duration.ofSeconds(60)).attemptTimeout(Duration.ofSeconds(15));
        return Althing.connect(endpoints, patient.lazily());
    }

    /// Returns the addresses at which the members serve a protocol. The list is empty if other
    /// processes occupy the protocol's ports.
    List<String> addresses(LocalProtocol protocol) {
        return addresses.getOrDefault(protocol.label(), List.of());
    }

    /// Returns a protocol's addresses as one string, in the format that its clients expect.
    String setting(LocalProtocol protocol) {
        return protocol.join(addresses(protocol));
    }
}
