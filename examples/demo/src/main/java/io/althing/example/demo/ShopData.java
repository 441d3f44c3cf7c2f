package io.althing.example.demo;

import io.althing.cli.local.LocalProtocol;
import io.althing.client.Althing;
import io.althing.client.admin.Permission;
import io.althing.client.admin.Znode;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Creates the shop's initial data, so that every page of the console has content even without the
/// clients of other systems.
final class ShopData {
    private static final String OPENING_HOURS = "{\"from\": \"08:00\", \"until\": \"20:00\"}";

    private ShopData() {}

    static void create(Shop shop) throws IOException {
        Althing althing = shop.althing;
        althing.kv().put("shop/opening-hours", OPENING_HOURS).await();
        althing.znodes()
                .create("/shop", Optional.of(Bytes.of(OPENING_HOURS)), Znode.Kind.PERSISTENT, Duration.ZERO, false)
                .await();
        for (String address :
                shop.addresses(LocalProtocol.named("consul")).stream().limit(1).toList()) {
            putInConsul(address, "shop/opening-hours", OPENING_HOURS);
        }
        var database = new ConfigFile(ConfigFile.Format.YAML, "pool:\n  size: 10\n  timeout: 3s\n");
        var publications = List.of("production", "staging").stream()
                .map(environment -> ConfigName.of("app-shop", "database.yaml").environment(environment))
                .map(name -> new ConfigAdmin.Publication(name, database, ConfigAdmin.ANY))
                .toList();
        althing.configAdmin().publish(publications, "first settings").await();
        althing.locks()
                .election("shop/scheduler")
                .campaign(Bytes.of("app-shop-1"))
                .await();
        althing.numbers().number("shop/invoice-number").set(1000).await();
        // Authentication stays off, and the user has no password to guess.
        althing.access().addRole("clerk").await();
        althing.access()
                .grant("clerk", new Permission(Permission.Kind.READ, Keys.prefix("shop/")))
                .await();
        althing.access().addUserWithoutPassword("ann").await();
        althing.access().grantRole("ann", "clerk").await();
    }

    private static void putInConsul(String address, String key, String value) throws IOException {
        var connection = (HttpURLConnection)
                URI.create("http://" + address + "/v1/kv/" + key).toURL().openConnection();
        connection.setRequestMethod("PUT");
        connection.setDoOutput(true);
        try (OutputStream body = connection.getOutputStream()) {
            body.write(value.getBytes(StandardCharsets.UTF_8));
        }
        connection.getInputStream().close();
    }
}
