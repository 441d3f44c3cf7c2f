package io.althing.acceptance.reach.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// What an application is configured with.
///
/// @param client the row of the matrix
/// @param name a name that no other client uses, for keys, topics and the like
/// @param folder a folder for this client alone
/// @param entrances for each configured address, the `host:port` that stands for each usual port
/// @param authority the certificate of the authority of an HTTP proxy; null if there is no such proxy
/// @param stoppedMembers how many members are stopped in this round
public record Target(
        String client,
        String name,
        Path folder,
        List<Map<Integer, String>> entrances,
        @Nullable Path authority,
        int stoppedMembers) {
    public static final int TIMEOUT_MILLIS = 10_000;

    public boolean isHttpProxy() {
        return authority != null;
    }

    /// Returns `host:port` of each entrance, for the protocol with this usual port.
    public List<String> addresses(int usualPort) {
        return entrances.stream()
                .map(ports -> Objects.requireNonNull(ports.get(usualPort)))
                .toList();
    }

    /// Returns the base URL of each entrance.
    ///
    /// @param proxyPath the path at which an HTTP proxy serves the protocol
    public List<String> urls(int usualPort, String proxyPath) {
        return addresses(usualPort).stream()
                .map(address -> isHttpProxy() ? "https://" + address + proxyPath : "http://" + address)
                .toList();
    }

    /// Parses `host:port`. An IPv6 address may have brackets.
    public static InetSocketAddress socket(String address) {
        int colon = address.lastIndexOf(':');
        return new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    /// Connects to advertised addresses, because a client that gets a wrong one among others may
    /// work by luck.
    ///
    /// @param listsStopped whether the list rightly contains the members that are stopped
    public void dial(Collection<InetSocketAddress> advertised, boolean listsStopped) throws IOException {
        List<InetSocketAddress> failed = new ArrayList<>();
        for (InetSocketAddress each : advertised) {
            var address = new InetSocketAddress(each.getHostString(), each.getPort());
            if (!address.isUnresolved() && address.getAddress().isAnyLocalAddress()) {
                throw new IOException("a wildcard is advertised: " + advertised);
            }
            try (var socket = new Socket()) {
                socket.connect(address, TIMEOUT_MILLIS / 3);
            } catch (IOException _) {
                failed.add(address);
            }
        }
        if (failed.size() == advertised.size() || failed.size() > (listsStopped ? stoppedMembers : 0)) {
            throw new IOException("cannot connect to " + failed + " of the advertised addresses " + advertised);
        }
    }

    /// Waits some seconds for a client to see a value.
    public static void expect(Object expected, Callable<?> read) throws Exception {
        long endNanos = System.nanoTime() + Duration.ofMillis(TIMEOUT_MILLIS).toNanos();
        for (Object seen = read.call(); !expected.equals(seen); seen = read.call()) {
            if (System.nanoTime() - endNanos > 0) {
                throw new IOException("the client sees " + seen + " instead of " + expected);
            }
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }
}
