package io.althing.cli.diagnostics.address;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/// Checks whether this machine can connect to an address that a member advertises.
///
/// @param port the name of the port, such as `nacos-grpc`
/// @param network the clients that get the address; empty if this machine gets it
public record AddressProbe(String member, String port, String network, String host, int number) {
    /// The outcome of a probe.
    ///
    /// @param failure the reason why the connection failed; empty on success
    public record Result(AddressProbe probe, String failure) {}

    /// Runs all probes at the same time, and returns the results in their order.
    public static List<Result> run(List<AddressProbe> probes, Duration timeout) {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var started = probes.stream()
                    .map(probe -> CompletableFuture.supplyAsync(() -> probe.connect(timeout), threads))
                    .toList();
            return started.stream().map(CompletableFuture::join).toList();
        }
    }

    private Result connect(Duration timeout) {
        String failure = "";
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                try (var socket = new Socket()) {
                    socket.connect(new InetSocketAddress(address, number), (int) timeout.toMillis());
                    return new Result(this, "");
                } catch (IOException e) {
                    failure = e instanceof SocketTimeoutException ? "timed out" : String.valueOf(e.getMessage());
                }
            }
        } catch (UnknownHostException _) {
            failure = "unknown host";
        }
        return new Result(this, failure);
    }

    /// Returns the address in the notation of `--advertise`, such as `redis@10.0.0.1:6379`.
    public String description() {
        return (network.isEmpty() ? "" : network + "=") + port + "@" + (host.contains(":") ? "[" + host + "]" : host)
                + ":" + number;
    }
}
