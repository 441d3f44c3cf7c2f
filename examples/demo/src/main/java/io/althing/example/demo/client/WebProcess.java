package io.althing.example.demo.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/// The program in the pods of the demo. It responds with its version.
public final class WebProcess {
    private static final int READ_MILLIS_MAX = 2_000;

    private WebProcess() {}

    /// Serves HTTP requests until the process is stopped.
    ///
    /// @param arguments the IP address and port to listen on, and the version to respond with
    public static void main(String[] arguments) throws IOException {
        byte[] response = "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n"
                .concat(arguments[2])
                .getBytes(StandardCharsets.UTF_8);
        try (var listener = new ServerSocket(Integer.parseInt(arguments[1]), 0, InetAddress.ofLiteral(arguments[0]))) {
            while (!listener.isClosed()) {
                try (Socket client = listener.accept()) {
                    client.setSoTimeout(READ_MILLIS_MAX);
                    var request =
                            new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
                    String line = request.readLine();
                    while (line != null && !line.isEmpty()) {
                        line = request.readLine();
                    }
                    client.getOutputStream().write(response);
                } catch (IOException _) {
                    // Ignore the error, because a readiness probe only connects and then disconnects.
                }
            }
        }
    }
}
