package io.althing.server.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.AuditFilter;
import io.althing.api.v1.AuditGrpc;
import io.althing.api.v1.AuditRecord;
import io.althing.api.v1.ListAuditRequest;
import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import io.althing.server.AlthingServer;
import io.althing.server.TlsTestServer;
import io.althing.server.config.ProtocolFlags;
import io.althing.server.tls.TestAuthority;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// One member that trusts 127.0.0.1 with both kinds. A connection whose PROXY header names another
/// address stands for a client there.
class TrustedProxyTest {
    private static final int MILLIS_MAX = 60_000;

    /// Version 2, from port 1 of 2001:db8::7 to port 7000 of 2001:db8::1, with an extension.
    private static final String VERSION_2 = bytes("0d0a0d0a000d0a515549540a" + "2121" + "0029"
            + "20010db8000000000000000000000007" + "20010db8000000000000000000000001" + "0001" + "1b58" + "e000026162");

    private static final String LOCAL = bytes("0d0a0d0a000d0a515549540a" + "2000" + "0000");

    private static TestAuthority authority;
    private static TestAuthority.Issued certificate;
    private static AlthingServer server;
    private static ManagedChannel direct;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        authority = TestAuthority.in(directory, "ours");
        certificate = authority.issue("server", TestAuthority.Wanted.of("server", "127.0.0.1"));
        List<String> flags = new ArrayList<>(List.of(
                "--protocols=all",
                "--trusted-proxy=127.0.0.1=proxy-protocol,127.0.0.1=forwarded,10.0.0.0/8=forwarded",
                "--listen-client-http-urls=https://127.0.0.1:0",
                "--listen-metrics-urls=http://127.0.0.1:0",
                "--cert-file=" + certificate.certificate(),
                "--key-file=" + certificate.key()));
        for (ProtocolFlags.Flag flag : ProtocolFlags.all()) {
            if (flag.name().contains("-listen-")) {
                String url = flag.name().endsWith("udp") ? "udp://127.0.0.1:0" : "tcp://127.0.0.1:0";
                flags.add("--" + flag.name() + "=" + url
                        + (flag.name().equals("lines-listen-urls") ? ",tls://127.0.0.1:0" : ""));
            }
        }
        server = TlsTestServer.start(directory, "http", flags);
        direct = channel(clientPort());
    }

    @AfterAll
    static void stop() {
        direct.shutdownNow();
        server.close();
    }

    private static String bytes(String hex) {
        return new String(HexFormat.of().parseHex(hex), ISO_8859_1);
    }

    private static String from(String address) {
        return "PROXY TCP4 " + address + " 192.0.2.200 4711 7000\r\n";
    }

    private static InetSocketAddress clientPort() {
        return server.clientAddresses().getFirst();
    }

    private static InetSocketAddress port(String protocol) {
        return server.protocolAddresses(protocol).getFirst();
    }

    private static ManagedChannel channel(InetSocketAddress address) {
        return NettyChannelBuilder.forAddress(address).usePlaintext().build();
    }

    private static Socket connect(InetSocketAddress address, String sent) throws IOException {
        var socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout(MILLIS_MAX);
        socket.setTcpNoDelay(true);
        socket.getOutputStream().write(sent.getBytes(ISO_8859_1));
        return socket;
    }

    private static Socket withTls(Socket socket) throws Exception {
        return authority.clientContext(certificate).getSocketFactory().createSocket(socket, "127.0.0.1", 0, true);
    }

    /// Sends a text, and returns the next line of the response, which is empty if there is none.
    private static String line(Socket socket, String sent) throws IOException {
        var line = new StringBuilder();
        try {
            socket.getOutputStream().write(sent.getBytes(ISO_8859_1));
            for (int next = socket.getInputStream().read();
                    next >= 0 && next != '\n';
                    next = socket.getInputStream().read()) {
                line.append((char) next);
            }
        } catch (SocketException _) {
            // The member has reset the connection.
        }
        return line.toString().strip();
    }

    private static String request(String line, String body, String... headers) {
        return line + " HTTP/1.1\r\nHost: 127.0.0.1:1\r\nContent-Length: " + body.length() + "\r\n"
                + String.join("\r\n", headers) + (headers.length == 0 ? "" : "\r\n") + "\r\n" + body;
    }

    /// Sends a request, and returns the status and the body of its response.
    private static String exchange(Socket socket, String request) throws IOException {
        String status = line(socket, request);
        int length = 0;
        for (String header = line(socket, ""); !header.isEmpty(); header = line(socket, "")) {
            length = header.matches("(?i)content-length.*") ? Integer.parseInt(header.split(" ", 2)[1]) : length;
        }
        return status.split(" ", 3)[1] + " "
                + new String(socket.getInputStream().readNBytes(length), ISO_8859_1);
    }

    private static String once(InetSocketAddress address, String header, String request) throws IOException {
        try (Socket socket = connect(address, header)) {
            return exchange(socket, request);
        }
    }

    private static String addRole(String role, String... headers) {
        return request("POST /v3/auth/role/add", "{\"name\": \"" + role + "\"}", headers);
    }

    private static void addRole(InetSocketAddress address, String role, String... forwardedFor) {
        var headers = new Metadata();
        for (String each : forwardedFor) {
            headers.put(Metadata.Key.of("x-forwarded-for", Metadata.ASCII_STRING_MARSHALLER), each);
        }
        ManagedChannel channel = channel(address);
        try {
            AuthGrpc.newBlockingStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
        } finally {
            channel.shutdownNow();
        }
    }

    /// Returns the address in the audit record about a role.
    private static String audited(String role) {
        var request = ListAuditRequest.newBuilder().setFilter(AuditFilter.getDefaultInstance());
        return AuditGrpc.newBlockingStub(direct).list(request.build()).getRecordsList().stream()
                .filter(each -> each.getSubject().equals(role))
                .map(AuditRecord::getAddress)
                .findFirst()
                .orElse("no record");
    }

    private static void inBackground(Callable<?> task) {
        Thread.ofVirtual().start(new FutureTask<>(task));
    }

    /// Opens a port that forwards one connection to the client port, after a header.
    private static InetSocketAddress balancer(String header) throws IOException {
        var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        inBackground(() -> {
            try (listener;
                    Socket client = listener.accept();
                    Socket member = connect(clientPort(), header)) {
                inBackground(() -> member.getInputStream().transferTo(client.getOutputStream()));
                return client.getInputStream().transferTo(member.getOutputStream());
            }
        });
        return (InetSocketAddress) listener.getLocalSocketAddress();
    }

    @Test
    void theFirstPortOfEveryProtocolKnowsTheClientBehindABalancer() throws Exception {
        List<String> protocols = ProtocolModules.installed().stream()
                .map(ProtocolModule::name)
                .filter(name -> !server.protocolAddresses(name).isEmpty())
                .toList();
        List<String> expected = protocols.stream()
                .map(name -> "\"protocol\":\"" + name + "\",\"address\":\"203.0.113.1\"")
                .toList();
        // The console reuses its last list for a while, and the member reads the headers in any order.
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MILLIS_MAX);
        String listed = listedClients(protocols);
        while (!expected.stream().allMatch(listed::contains) && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            listed = listedClients(protocols);
        }
        assertThat(protocols).hasSizeGreaterThan(8);
        assertThat(listed).contains(expected);
    }

    /// Returns the console's list of clients while each protocol has a connection from a balancer. The
    /// connections are new each time, because a member closes silent ones after ten seconds.
    private static String listedClients(List<String> protocols) throws IOException {
        List<Socket> open = new ArrayList<>();
        try {
            for (String protocol : protocols) {
                open.add(connect(port(protocol), from("203.0.113.1")));
            }
            return once(clientPort(), "", request("POST /ui/clients", "{}", "Content-Type: application/json"));
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
    }

    @Test
    void bothVersionsWorkInAnyPiecesAndBeforeTls() throws Exception {
        for (String header : List.of(from("192.0.2.7"), VERSION_2, LOCAL, "PROXY UNKNOWN\r\n", "")) {
            String expected = header.equals(VERSION_2)
                    ? "2001:db8:0:0:0:0:0:7"
                    : header.contains("TCP4") ? "192.0.2.7" : "127.0.0.1";
            for (int cut = 0; cut <= header.length(); cut++) {
                try (Socket socket = connect(port("lines"), header.substring(0, cut))) {
                    assertThat(line(socket, header.substring(cut) + "WHO\n")).isEqualTo(expected);
                }
            }
            try (Socket socket =
                    withTls(connect(server.protocolAddresses("lines").get(1), header))) {
                assertThat(line(socket, "WHO\n")).isEqualTo(expected);
            }
        }
    }

    @Test
    void auditRecordsHaveTheClientBehindABalancer() throws Exception {
        once(clientPort(), from("192.0.2.1"), addRole("http"));
        try (Socket socket = withTls(connect(server.clientAddresses().getLast(), from("192.0.2.2")))) {
            exchange(socket, addRole("https"));
        }
        addRole(balancer(from("192.0.2.3")), "grpc");
        assertThat(List.of(audited("http"), audited("https"), audited("grpc")))
                .containsExactly("192.0.2.1", "192.0.2.2", "192.0.2.3");
    }

    @Test
    void eachRequestOfAnHttpProxyHasItsOwnClient() throws Exception {
        try (Socket socket = connect(clientPort(), from("10.0.0.1"))) {
            exchange(socket, addRole("first", "X-Forwarded-For: 127.0.0.9, 192.0.2.1"));
            exchange(socket, addRole("second", "Forwarded: for=192.0.2.2"));
            exchange(socket, addRole("own"));
            assertThat(exchange(socket, addRole("both", "Forwarded: for=127.0.0.9", "X-Forwarded-For: 192.0.2.1")))
                    .startsWith("400 ");
        }
        addRole(clientPort(), "call", "192.0.2.3");
        assertThatThrownBy(() -> addRole(clientPort(), "call", "192.0.2.3")).hasMessageContaining("already exists");
        assertThat(List.of("first", "second", "own", "both", "call"))
                .map(TrustedProxyTest::audited)
                .containsExactly("192.0.2.1", "192.0.2.2", "10.0.0.1", "no record", "192.0.2.3");
    }

    /// It needs a member of its own, because the other tests run without authentication.
    @Test
    void wrongPasswordsThrottleOnlyTheForwardedClientThatSentThem(@TempDir Path directory) throws Exception {
        List<String> flags = List.of("--trusted-proxy=127.0.0.1=forwarded", "--bcrypt-cost=4");
        try (AlthingServer member = TlsTestServer.start(directory, "http", flags)) {
            ManagedChannel proxy = channel(member.clientAddresses().getFirst());
            try {
                enableAuthentication(proxy);

                // Each wrong password doubles the delay, so even a slow machine soon sends one too early.
                assertThat(Stream.generate(() -> logIn(proxy, "192.0.2.1", "guess"))
                                .limit(100)
                                .anyMatch(Status.Code.RESOURCE_EXHAUSTED::equals))
                        .as("the client that guesses is throttled")
                        .isTrue();

                assertThat(logIn(proxy, "192.0.2.2", "guess")).isEqualTo(Status.Code.INVALID_ARGUMENT);
                assertThat(logIn(proxy, "192.0.2.2", "secret")).isEqualTo(Status.Code.OK);
            } finally {
                proxy.shutdownNow();
            }
        }
    }

    private static void enableAuthentication(ManagedChannel channel) {
        var auth = AuthGrpc.newBlockingStub(channel);
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
        auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName("root")
                .setPassword("secret")
                .build());
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    /// Logs in as root on behalf of a client, as an HTTP proxy does, and returns the status.
    private static Status.Code logIn(ManagedChannel proxy, String client, String password) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("x-forwarded-for", Metadata.ASCII_STRING_MARSHALLER), client);
        var request = AuthenticateRequest.newBuilder().setName("root").setPassword(password);
        try {
            AuthGrpc.newBlockingStub(proxy)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .authenticate(request.build());
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    @Test
    void aClientBehindABalancerCanForgeNothing() throws Exception {
        once(clientPort(), from("192.0.2.1"), addRole("forged", "X-Forwarded-For: 127.0.0.9"));
        addRole(balancer(from("192.0.2.1")), "forged-call", "127.0.0.9");
        assertThat(List.of(audited("forged"), audited("forged-call"))).containsOnly("192.0.2.1");
        try (Socket socket = connect(port("lines"), from("192.0.2.1"))) {
            assertThat(line(socket, from("127.0.0.9") + "WHO\n") + line(socket, ""))
                    .doesNotContain("127.0.0.9");
        }
        String services = request("GET /services/config", "", "X-Forwarded-Proto: https", "X-Forwarded-Prefix: /a");
        assertThat(once(port("apollo"), from("192.0.2.1"), services)).contains("\"http://127.0.0.1:1/\"");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theHeaderOfAnotherAddressClosesTheConnection() throws Exception {
        InetAddress stranger = InetAddress.ofLiteral("127.0.0.2");
        for (String header : List.of(from("192.0.2.1"), VERSION_2, "")) {
            try (var socket =
                    new Socket(port("lines").getAddress(), port("lines").getPort(), stranger, 0)) {
                assertThat(line(socket, header + "WHO\n")).isEqualTo(header.isEmpty() ? "127.0.0.2" : "");
            }
        }
    }

    @Test
    @Tag("extended")
    void aMalformedHeaderClosesTheConnection() throws Exception {
        for (String header : List.of(
                "PROXY TCP4 a b 1 2\r\n", "PROXY " + "x".repeat(200), bytes("0d0a0d0a000d0a515549540a2111ffff"))) {
            try (Socket socket = connect(port("lines"), "")) {
                assertThat(line(socket, header + "WHO\n")).isEmpty();
            }
        }
    }

    @Test
    void theMetricsPortBelievesNoProxy() throws Exception {
        InetSocketAddress metrics = server.metricsAddresses().getFirst();
        assertThat(once(metrics, "", from("192.0.2.1") + request("GET /version", "")))
                .startsWith("400 ");
        assertThat(once(metrics, "", request("GET /version", "", "X-Forwarded-Host: a/b")))
                .startsWith("200 ");
    }

    @Test
    void clientsAreSentToTheAddressThatTheyHaveDialled() throws Exception {
        String[] headers = {"X-Forwarded-Proto: https", "X-Forwarded-Host: a.example", "X-Forwarded-Prefix: /apollo"};
        assertThat(once(port("apollo"), "", request("GET /services/config", "", headers)))
                .containsOnlyOnce("homepageUrl")
                .contains("\"https://a.example/apollo/\"");
        try (Socket socket = connect(port("redis"), from("192.0.2.1"))) {
            line(socket, "SENTINEL get-master-addr-by-name mymaster\r\n");
            assertThat(List.of(line(socket, ""), line(socket, ""), line(socket, ""), line(socket, "")))
                    .containsSubsequence("192.0.2.200", "7000");
        }
    }

    @Test
    void aForwardedNameIsCheckedUnlessTheProxyHasEndedTls() throws Exception {
        String host = "X-Forwarded-Host: a.example";
        assertThat(once(clientPort(), "", request("GET /version", "", host))).startsWith("421 ");
        assertThat(once(clientPort(), "", request("GET /version", "", host, "X-Forwarded-Proto: https")))
                .startsWith("200 ");
        String forged = request("GET /version", "", "X-Forwarded-Proto: https").replace("127.0.0.1:1", "a.example");
        assertThat(once(clientPort(), from("192.0.2.1"), forged)).startsWith("421 ");
    }

    @Test
    void aPodIsNeverTakenForAProxyOrAnnouncedThroughOne() throws Exception {
        String announcement = "Althing-Pod-Account: *";
        assertThat(once(port("kubernetes"), "", request("GET /api", "", announcement, "X-Forwarded-For: 192.0.2.1")))
                .startsWith("400 ")
                .contains("TCP balancer");
        try (Socket socket = connect(clientPort(), "")) {
            exchange(socket, request("GET /version", "", announcement));
            exchange(socket, addRole("pod", "X-Forwarded-For: 192.0.2.1"));
        }
        assertThat(audited("pod")).isEqualTo("127.0.0.1");
    }
}
