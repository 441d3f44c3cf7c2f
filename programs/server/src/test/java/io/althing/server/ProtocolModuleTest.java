package io.althing.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.MemberStartException;
import io.althing.server.tls.TestAuthority;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A protocol that the server knows only from its service file: `LinesModule` of the test sources.
class ProtocolModuleTest {
    private static final String NAME = "lines";
    private static final int MILLIS_MAX = 20_000;

    @TempDir
    Path directory;

    /// A client of the protocol.
    private record Lines(Socket socket, BufferedReader in) implements AutoCloseable {
        static Lines over(Socket socket) throws IOException {
            socket.setSoTimeout(MILLIS_MAX);
            return new Lines(
                    socket, new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)));
        }

        String ask(String line) throws IOException {
            socket.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
            return in.readLine();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static Lines connect(AlthingServer server) throws IOException {
        InetSocketAddress address = server.protocolAddresses(NAME).getFirst();
        return Lines.over(new Socket(address.getAddress(), address.getPort()));
    }

    private static HttpResponse<String> get(HttpClient http, AlthingServer server, String path) throws Exception {
        return send(http, server.clientAddresses().getFirst(), path, "");
    }

    private static HttpResponse<String> send(HttpClient http, InetSocketAddress address, String path, String body)
            throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + address.getPort() + path);
        HttpRequest request = HttpRequest.newBuilder(uri)
                .method(body.isEmpty() ? "GET" : "PUT", HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void aProtocolThatIsOffHasNoPortAndNoRoute() throws Exception {
        try (AlthingServer server = TlsTestServer.start(directory, "http", List.of());
                HttpClient http = HttpClient.newHttpClient()) {
            assertThat(server.protocolAddresses(NAME)).isEmpty();
            assertThat(get(http, server, "/lines/a").statusCode()).isEqualTo(404);
            assertThat(get(http, server, "/metrics").body()).doesNotContain("althing_lines");
        }
    }

    @Test
    void aRouteThatTheGatewayWouldHideKeepsTheMemberFromStarting() throws Exception {
        List<String> flags = List.of(
                "--protocols=lines",
                "--lines-listen-urls=tcp://127.0.0.1:0",
                "--lines-listen-udp=",
                "--lines-listen-http=",
                "--lines-path=/v3/lines");

        assertThatThrownBy(() -> TlsTestServer.start(directory, "http", flags))
                .isInstanceOf(MemberStartException.class)
                .hasMessageStartingWith(
                        "protocol lines cannot start: its path /v3/lines is below a path of JSON routes");

        // The data directory is not locked any more.
        TlsTestServer.start(directory, "http", List.of()).close();
    }

    @Test
    void aProtocolServesTcpUdpAndHttpUntilTheMemberStops() throws Exception {
        List<String> flags = List.of(
                "--protocols=lines",
                "--lines-listen-urls=tcp://127.0.0.1:0",
                "--lines-listen-udp=udp://127.0.0.1:0",
                "--lines-listen-http=tcp://127.0.0.1:0",
                "--lines-length-max=20");
        Lines waiting;
        try (AlthingServer server = TlsTestServer.start(directory, "http", flags);
                HttpClient http = HttpClient.newHttpClient();
                Lines client = connect(server)) {
            waiting = connect(server);
            assertThat(client.ask("PUT a 1")).isEqualTo("OK");
            assertThat(client.ask("GET a")).isEqualTo("1");
            assertThat(client.ask("WHO")).isEqualTo("127.0.0.1 ");

            assertThat(get(http, server, "/lines/a").body()).isEqualTo("1");
            assertThat(get(http, server, "/lines/b").statusCode()).isEqualTo(404);
            assertThat(get(http, server, "/linesman").statusCode()).isEqualTo(404);
            assertThat(get(http, server, "/metrics").body())
                    .contains("\nalthing_lines_requests_total 4\n")
                    .as("the server counts by itself, also on the client port")
                    .contains("\nalthing_protocol_requests_total{protocol=\"lines\"} 5\n")
                    .contains("\nalthing_protocol_connections{protocol=\"lines\"} 3\n");

            InetSocketAddress own = server.protocolAddresses(NAME).get(1);
            assertThat(send(http, own, "/" + "long".repeat(5_000) + "/a", "").body())
                    .isEqualTo("1");
            assertThat(send(http, own, "/a", "x".repeat(21)).statusCode()).isEqualTo(413);

            assertThat(echo(server.protocolAddresses(NAME).getLast(), "hello")).isEqualTo("hello");
            assertThat(get(http, server, "/metrics").body())
                    .contains("\nalthing_protocol_requests_total{protocol=\"lines\"} 7\n")
                    .contains("\nalthing_protocol_errors_total{protocol=\"lines\"} 0\n");

            assertThat(waiting.ask("WAIT a")).isEqualTo("WAITING");
            assertThat(client.ask("PUT a 2")).isEqualTo("OK");
            assertThat(waiting.in.readLine()).isEqualTo("CHANGED");
            assertThat(waiting.ask("WAIT a")).isEqualTo("WAITING");

            assertThat(client.ask("a line that is longer than the setting allows"))
                    .as("the connection is closed at an error")
                    .isNull();
        }
        try (waiting) {
            assertThat(waiting.in.readLine()).isEqualTo("TRY ANOTHER MEMBER");
            assertThat(waiting.in.readLine()).isNull();
        }
    }

    private static String echo(InetSocketAddress address, String text) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(MILLIS_MAX);
            byte[] sent = text.getBytes(StandardCharsets.UTF_8);
            socket.send(new DatagramPacket(sent, sent.length, address));
            DatagramPacket received = new DatagramPacket(new byte[100], 100);
            socket.receive(received);
            return new String(received.getData(), 0, received.getLength(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void tlsAndLoginsByCertificateAreThoseOfTheClientPort() throws Exception {
        TestAuthority authority = TestAuthority.in(directory, "ours");
        TestAuthority.Issued own = authority.issue("server", TestAuthority.Wanted.of("server", "127.0.0.1"));
        TestAuthority.Issued ann = authority.issue("ann", TestAuthority.Wanted.of("ann"));
        List<String> flags = List.of(
                "--cert-file=" + own.certificate(),
                "--key-file=" + own.key(),
                "--trusted-ca-file=" + authority.certificate(),
                "--client-cert-auth",
                "--protocols=lines",
                "--lines-listen-urls=tls://127.0.0.1:0",
                "--lines-listen-udp=",
                "--lines-listen-http=");
        try (AlthingServer server = TlsTestServer.start(directory, "http", flags)) {
            InetSocketAddress address = server.protocolAddresses(NAME).getFirst();
            try (Lines client = Lines.over(authority
                    .clientContext(ann)
                    .getSocketFactory()
                    .createSocket(address.getAddress(), address.getPort()))) {
                assertThat(client.ask("WHO")).isEqualTo("127.0.0.1 ann");
            }
        }
    }
}
