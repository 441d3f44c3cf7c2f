package io.althing.feature.registry.service.healthcheck.probe;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;

/// Sends a UDP datagram. The check is critical only on an error, such as a report that the port is
/// closed. Silence counts as passing, because many services do not respond to a datagram that they
/// do not understand.
final class UdpProbe {
    private static final int WAIT_MILLIS_MAX = 1000;

    private UdpProbe() {}

    static CheckResult run(ProbeTarget target, InetAddress address, String body, long timeoutMillis)
            throws IOException {
        // Send at least one byte: after an empty datagram, Java does not report a closed port.
        byte[] request = (body.isEmpty() ? "\n" : body).getBytes(StandardCharsets.UTF_8);
        try (var socket = new DatagramSocket()) {
            socket.connect(address, target.port());
            socket.setSoTimeout(Math.clamp(timeoutMillis, 1, WAIT_MILLIS_MAX));
            socket.send(new DatagramPacket(request, request.length));
            socket.receive(new DatagramPacket(new byte[1], 1));
        } catch (SocketTimeoutException _) {
            // No response counts as passing.
        }
        return CheckResult.passing("UDP connect " + target.authority() + ": Success");
    }
}
