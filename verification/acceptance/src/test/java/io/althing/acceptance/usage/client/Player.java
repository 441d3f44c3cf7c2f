package io.althing.acceptance.usage.client;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/// The configuration of one client. Its user belongs to the team `shop`.
///
/// @param id names the client, as in `nacos-1`
/// @param token an access token of the user
/// @param folder a folder for this client alone
/// @param ports the ports on the loopback address, by `NAME@MEMBER`
public record Player(String id, String token, Path folder, Map<String, String> ports) {
    public static final String PASSWORD = "the-password";

    /// The time in which a request must be answered. It is long, because a client that repeats a
    /// request would change the counts.
    public static final int TIMEOUT_MILLIS = 60_000;

    public String user() {
        return "shop-" + id;
    }

    /// Returns the name that the client gives its application, where its protocol has one.
    public String application() {
        return "shop-" + id + "-app";
    }

    /// Returns `host:port` at member 1.
    public String address(String port) {
        return address(port, 1);
    }

    public String address(String port, int member) {
        return "127.0.0.1:" + ports.get(port + "@" + member);
    }

    public int port(String name) {
        return Integer.parseInt(address(name).split(":", 2)[1]);
    }

    /// Runs a request the given number of times.
    public static void repeat(int times, Callable<?> request) throws Exception {
        for (int i = 0; i < times; i++) {
            request.call();
        }
    }

    /// Runs a request that must fail, because it names something of the team `bank`.
    public static void expectRefusal(Callable<?> request) {
        try {
            request.call();
        } catch (Exception _) {
            return;
        }
        throw new AssertionError("the request was not refused");
    }

    /// Runs a call that waits for ever on another thread.
    public static void inBackground(Callable<?> call) {
        Thread.ofPlatform().daemon().start(new FutureTask<>(call));
    }
}
