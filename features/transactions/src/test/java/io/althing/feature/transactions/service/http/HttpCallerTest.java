package io.althing.feature.transactions.service.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.althing.feature.transactions.service.ParticipantAddresses;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.platform.OutboundThreads;
import io.althing.platform.SelfSignedKeys;
import io.althing.platform.TargetNetworks;
import io.althing.store.data.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpCallerTest {
    private static final int SECONDS_MAX = 60;
    private static final String DONE = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

    private final OutboundThreads threads = new OutboundThreads();
    private final ParticipantAddresses addresses = new ParticipantAddresses(TargetNetworks.parse("127.0.0.1"), threads);
    private final HttpConnections connections = new HttpConnections(addresses, threads);
    private final HttpCaller caller = new HttpCaller(connections);
    private final ServerSocket server;

    HttpCallerTest() throws IOException {
        server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void close() throws IOException {
        server.close();
        threads.close();
    }

    private CallOutcome call(String branch) throws Exception {
        return call(caller, "http://127.0.0.1:" + server.getLocalPort() + "/a?b", branch);
    }

    private static CallOutcome call(HttpCaller caller, String url, String branch) throws Exception {
        var due = new DueCall(
                "id",
                TransactionKind.SAGA,
                "app",
                "",
                0,
                branch,
                DueCall.Direction.FORWARD,
                1,
                new BranchCall(url, "act", 30_000),
                TryState.UNKNOWN,
                Bytes.EMPTY,
                Collections.emptySortedMap());
        return caller.call(due)
                .handle((outcome, failure) -> failure == null
                        ? outcome
                        : new CallOutcome(CallOutcome.Kind.FAILED, failure.toString(), Bytes.EMPTY))
                .get(SECONDS_MAX, TimeUnit.SECONDS);
    }

    /// Reads a request without a body.
    private static List<String> read(Socket connection) throws IOException {
        var reader = new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.US_ASCII));
        var lines = new ArrayList<String>();
        for (String line = reader.readLine(); line != null && !line.isEmpty(); line = reader.readLine()) {
            lines.add(line);
        }
        return lines;
    }

    private static void write(Socket connection, String response) throws IOException {
        connection.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void namesArePercentEncoded() throws Exception {
        var request = new ArrayList<String>();
        var thread = Thread.startVirtualThread(() -> {
            try (var connection = server.accept()) {
                request.addAll(read(connection));
                write(connection, "HTTP/1.1 103 Early Hints\r\n\r\n" + DONE);
            } catch (IOException e) {
                request.add(e.toString());
            }
        });
        assertThat(new String(call("扣 100%").result().array(), StandardCharsets.UTF_8))
                .isEqualTo("ok");
        thread.join();
        assertThat(request)
                .contains("POST /a?b HTTP/1.1", "content-length: 0")
                .contains("Althing-Transaction: id", "Althing-Branch: %E6%89%A3%20100%25", "Althing-Action: act")
                .contains(
                        "Althing-Kind: saga",
                        "Althing-Direction: forward",
                        "Althing-Attempt: 1",
                        "Althing-Try: unknown");
    }

    @Test
    void aConnectionIsUsedAgainUnlessTheServerHasClosedIt() throws Exception {
        var requests = new ArrayList<String>();
        var thread = Thread.startVirtualThread(() -> {
            try (var first = server.accept()) {
                requests.add("first " + read(first).size());
                write(first, DONE);
                requests.add("first " + read(first).size());
                write(first, DONE);
                // The third request may already be on its way.
                read(first);
            } catch (IOException e) {
                requests.add(e.toString());
            }
            try (var second = server.accept()) {
                requests.add("second " + read(second).size());
                write(second, DONE);
            } catch (IOException e) {
                requests.add(e.toString());
            }
        });
        for (int i = 0; i < 3; i++) {
            assertThat(call("a").kind()).isEqualTo(CallOutcome.Kind.SUCCEEDED);
        }
        thread.join();
        assertThat(requests).extracting(each -> each.split(" ")[0]).containsExactly("first", "first", "second");
    }

    @Test
    void participantsNeedACertificateThatTheJvmTrusts(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("keys.p12");
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(SelfSignedKeys.create(file, "ip:127.0.0.1"), SelfSignedKeys.PASSWORD.toCharArray());
        var tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        var https = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        https.setHttpsConfigurator(new HttpsConfigurator(tls));
        https.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        https.start();
        String url = "https://127.0.0.1:" + https.getAddress().getPort() + "/";
        var trusting = new HttpConnections(addresses, threads);
        try {
            assertThat(call(new HttpCaller(connections), url, "a").answer()).contains("certification path");
            System.setProperty("javax.net.ssl.trustStore", file.toString());
            System.setProperty("javax.net.ssl.trustStorePassword", "secret");
            assertThat(call(new HttpCaller(trusting), url, "a").kind()).isEqualTo(CallOutcome.Kind.SUCCEEDED);
        } finally {
            System.clearProperty("javax.net.ssl.trustStore");
            System.clearProperty("javax.net.ssl.trustStorePassword");
            https.stop(0);
        }
    }
}
