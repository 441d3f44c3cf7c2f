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

/// What the scenes share: the addresses of the cluster, a client, and the orders. No client is ever
/// closed; they end with the process.
final class Shop {
    /// The orders that go through the clients of other systems.
    final OrderLedger webOrders = new OrderLedger();

    /// The orders that go through the SDK.
    final OrderLedger appOrders = new OrderLedger();

    final List<String> endpoints;
    final Althing althing;

    /// For the logs and caches of clients.
    final Path folder;

    private final Map<String, List<String>> addresses;

    Shop(ClusterFolder cluster) throws IOException {
        endpoints = cluster.endpoints();
        addresses = cluster.servedAddresses();
        folder = cluster.path();
        althing = connect();
    }

    /// Returns a further client, with its own connection and session.
    Althing connect() {
        // While all clients start, a small machine is busy for many seconds.
        var patient = AlthingOptions.defaults().timeout(Duration.ofSeconds(60)).attemptTimeout(Duration.ofSeconds(15));
        return Althing.connect(endpoints, patient.lazily());
    }

    /// Returns no addresses if other processes have the protocol's ports.
    List<String> addresses(LocalProtocol protocol) {
        return addresses.getOrDefault(protocol.label(), List.of());
    }

    /// Returns the addresses as one text, as the protocol's clients expect it.
    String setting(LocalProtocol protocol) {
        return protocol.join(addresses(protocol));
    }
}
