package io.althing.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.althing.node.MemberStartException;
import io.althing.platform.endpoint.BrowserRules;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The pages over HTTP/1.1. The tests write requests to a socket, because the JDK's client does not
/// send a browser's headers.
class PagesTest {
    private static final String PUT = "{\"key\":\"a2V5\",\"value\":\"dmFsdWU=\"}";

    @TempDir
    Path root;

    private AlthingServer start(String... more) throws UsageException, MemberStartException {
        List<String> flags = new ArrayList<>(List.of(
                "--data-dir=" + root.resolve("m"),
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=http://127.0.0.1:0"));
        flags.addAll(List.of(more));
        return AlthingServer.start(ServerConfig.of(flags), (reason, cause) -> {
            throw new AssertionError(reason, cause);
        });
    }

    private static String ask(InetSocketAddress address, String method, String path, String body, String... headers)
            throws IOException {
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            socket.setSoTimeout(30_000);
            String more = headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n";
            String host = more.contains("Host:") ? "" : "Host: localhost\r\n";
            String request = method + " " + path + " HTTP/1.1\r\n" + host + more
                    + "Connection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static String get(InetSocketAddress address, String path, String... headers) throws IOException {
        return ask(address, "GET", path, "", headers);
    }

    private static InetSocketAddress clients(AlthingServer server) {
        return server.clientAddresses().getFirst();
    }

    @Test
    void theMetricsPortGivesNoAccessToData() throws Exception {
        try (AlthingServer server = start("--listen-metrics-urls=http://127.0.0.1:0")) {
            InetSocketAddress monitors = server.metricsAddresses().getFirst();
            // Waits for a leader.
            assertThat(ask(clients(server), "POST", "/v3/kv/put", PUT)).startsWith("HTTP/1.1 200");
            assertThat(get(monitors, "/metrics")).startsWith("HTTP/1.1 200").contains("etcd_server_has_leader ");
            assertThat(get(monitors, "/health")).startsWith("HTTP/1.1 200").contains("\"health\":\"true\"");
            assertThat(ask(monitors, "POST", "/v3/kv/put", PUT)).startsWith("HTTP/1.1 404");
        }
    }

    @Test
    void dashboardsForEtcd34FindTheirMetrics() throws Exception {
        try (AlthingServer server = start()) {
            assertThat(ask(clients(server), "POST", "/v3/kv/put", PUT)).startsWith("HTTP/1.1 200");
            assertThat(get(clients(server), "/metrics"))
                    .contains("\netcd_disk_defrag_inflight 0\n")
                    .contains("\netcd_server_learner_promote_successes 0\n")
                    .contains("\netcd_debugging_auth_revision ")
                    .contains("\netcd_debugging_mvcc_db_total_size_in_bytes ")
                    .contains("\netcd_debugging_mvcc_put_total 1\n")
                    .contains("# TYPE etcd_server_learner_promote_failures counter\n")
                    .contains("# TYPE etcd_network_disconnected_peers_total counter\n")
                    .contains("# TYPE etcd_network_snapshot_send_success counter\n")
                    .contains("# TYPE etcd_network_snapshot_receive_total_duration_seconds histogram\n")
                    .contains("\nalthing_disk_free_bytes{directory=\"data\"} ");
        }
    }

    @Test
    void theVariablesOfGoProgramsAreServed() throws Exception {
        try (AlthingServer server = start()) {
            String answer = get(clients(server), "/debug/vars");
            assertThat(answer).startsWith("HTTP/1.1 200").contains("content-type: application/json");
            JsonObject vars = JsonParser.parseString(answer.substring(answer.indexOf("\r\n\r\n")))
                    .getAsJsonObject();
            assertThat(vars.keySet()).containsExactly("cmdline", "file_descriptor_limit", "memstats", "raft.status");
            assertThat(vars.getAsJsonObject("memstats").get("HeapAlloc").getAsLong())
                    .isPositive();
            assertThat(vars.getAsJsonObject("raft.status").get("id").getAsString())
                    .matches("[0-9a-f]+");
        }
    }

    @Test
    void theJsonApiCanBeSwitchedOff() throws Exception {
        try (AlthingServer server = start("--enable-grpc-gateway=false")) {
            assertThat(ask(clients(server), "POST", "/v3/kv/put", PUT)).startsWith("HTTP/1.1 404");
            assertThat(get(clients(server), "/ui/")).startsWith("HTTP/1.1 404");
            assertThat(get(clients(server), "/version")).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void requestsForAnotherHostNameAreRefused() throws Exception {
        try (AlthingServer server = start("--host-whitelist=etcd.example,127.0.0.1")) {
            assertThat(get(clients(server), "/version", "Host: evil.example:2379"))
                    .startsWith("HTTP/1.1 421");
            assertThat(ask(clients(server), "POST", "/v3/kv/put", PUT, "Host: evil.example"))
                    .startsWith("HTTP/1.1 421");
            assertThat(get(clients(server), "/version", "Host: ETCD.example:2379"))
                    .startsWith("HTTP/1.1 200");
            assertThat(get(clients(server), "/version", "Host: 127.0.0.1")).startsWith("HTTP/1.1 200");
        }
        assertThat(BrowserRules.hostName("[::1]:2379")).isEqualTo("[::1]");
        assertThat(BrowserRules.hostName("a:1")).isEqualTo("a");
        assertThat(BrowserRules.hostName("")).isEmpty();
    }

    @Test
    void otherOriginsMayReadResponsesOnlyIfAllowed() throws Exception {
        String origin = "Origin: https://console.example";
        try (AlthingServer server = start()) {
            assertThat(get(clients(server), "/version", origin)).doesNotContainIgnoringCase("access-control");
        }
        try (AlthingServer server = start("--cors=https://console.example")) {
            assertThat(ask(clients(server), "POST", "/v3/kv/put", PUT, origin))
                    .startsWith("HTTP/1.1 200")
                    .contains("access-control-allow-origin: https://console.example\r\n");
            assertThat(ask(clients(server), "OPTIONS", "/v3/kv/put", "", origin))
                    .startsWith("HTTP/1.1 200")
                    .contains("access-control-allow-headers: accept, content-type, authorization\r\n");
            assertThat(get(clients(server), "/version", "Origin: https://evil.example"))
                    .startsWith("HTTP/1.1 200")
                    .doesNotContainIgnoringCase("access-control");
        }
    }

    @Test
    void aMemberRestartsOnlyWithItsJournal() throws Exception {
        String there = "--wal-dir=" + root.resolve("log");
        try (AlthingServer server = start(there)) {
            assertThat(ask(clients(server), "POST", "/v3/kv/put", PUT)).startsWith("HTTP/1.1 200");
            assertThat(root.resolve("log")).isNotEmptyDirectory();
            assertThat(root.resolve("m").resolve("journal")).doesNotExist();
        }
        assertThatThrownBy(this::start)
                .isInstanceOf(MemberStartException.class)
                .hasMessageContaining("is in " + root.resolve("log"))
                .hasMessageContaining("give --wal-dir " + root.resolve("log"));
        assertThatThrownBy(() -> start("--wal-dir=" + root.resolve("other"))).isInstanceOf(MemberStartException.class);
        try (AlthingServer server = start(there)) {
            assertThat(ask(clients(server), "POST", "/v3/kv/range", "{\"key\":\"a2V5\"}"))
                    .contains("dmFsdWU=");
        }
    }

    @Test
    void nativeJsonRefusesWhatItDoesNotKnowAndEtcdsIgnoresIt() throws Exception {
        String begin = "/althing/v1/transactions/begin";
        try (AlthingServer server = start()) {
            assertThat(ask(clients(server), "POST", "/v3/kv/range?pretty", "{\"key\":\"a2V5\",\"limti\":1} {}"))
                    .startsWith("HTTP/1.1 200");
            assertRefused(server, begin, "{'application':'a','kind':'tcc'}", "kind", "did you mean TCC?");
            assertRefused(server, begin, "{'application':'a','kind':9}", "kind", "SAGA, TCC, XA");
            assertRefused(server, begin, "{'application':'a','kind':['TCC']}", "kind", "SAGA, TCC, XA");
            assertRefused(
                    server,
                    begin,
                    "{'application':'a','branches':[{'name':'a'},{'name':'b','backwards':{'target':'worker:a'}}]}",
                    "branches[1].backwards",
                    "did you mean backward?");
            assertRefused(
                    server,
                    begin,
                    "{'application':'a','branches':[{'name':'a','compensation':{}}]}",
                    "name, after, forward, backward, input");
            assertRefused(server, begin, "{'application':'a'} {'application':'b'}", "one object");
            assertRefused(server, begin + "?timeoutMilis=5", "{'application':'a'}", "query", "timeout_millis");
            assertRefused(server, "/althing/v1/locks/list", "{'kinds':['LOCK','LOK']}", "kinds[1]", "mean LOCK?");
            String known = "{'file':{'format':1,'labels':{'any':'name'}},'haltAfterFailures':1,'rule':null}";
            assertThat(ask(clients(server), "POST", "/althing/v1/configs/start-canary", known.replace('\'', '"')))
                    .doesNotContain("the body is not");
        }
    }

    @Test
    void nativeJsonMakesNoChoiceForTheCaller() throws Exception {
        String begin = "/althing/v1/transactions/begin";
        try (AlthingServer server = start()) {
            assertRefused(server, begin, "{'application':'a'}", "`kind` is missing", "SAGA, TCC");
            assertRefused(server, begin, "{'application':'a','kind':null}", "`kind` is missing");
            String saga = "{'id':'t','application':'a','kind':'SAGA','more':true}".replace('\'', '"');
            assertThat(ask(clients(server), "POST", begin, saga)).startsWith("HTTP/1.1 200");
            String decide = "/althing/v1/transactions/decide";
            assertRefused(server, decide, "{'id':'t'}", "`commit` is missing");
            assertThat(ask(clients(server), "POST", "/althing/v1/transactions/get", "{\"id\":\"t\"}"))
                    .contains("\"kind\":\"SAGA\"", "\"state\":\"ACTIVE\"");
            assertThat(ask(clients(server), "POST", decide, "{\"id\":\"t\",\"commit\":false}"))
                    .startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void theOpenApiDocumentIsBesideTheCallsThatItDescribes() throws Exception {
        try (AlthingServer server = start()) {
            assertThat(ask(clients(server), "POST", "/althing/v1/sessions/open", "{}"))
                    .startsWith("HTTP/1.1 200");
            assertThat(ask(clients(server), "GET", "/althing/v1/openapi.json", ""))
                    .startsWith("HTTP/1.1 200")
                    .contains("application/json", "\"/althing/v1/sessions/open\"", "A session is a lease.");
            assertThat(ask(clients(server), "POST", "/althing/v1/openapi.json", ""))
                    .startsWith("HTTP/1.1 405")
                    .contains("allow: GET, HEAD");
            assertThat(ask(clients(server), "HEAD", "/althing/v1/openapi.json", ""))
                    .startsWith("HTTP/1.1 200")
                    .endsWith("\r\n\r\n");
        }
    }

    @Test
    void errorsOfNativeJsonNameTheNextStep() throws Exception {
        String begin = "/althing/v1/transactions/begin";
        try (AlthingServer server = start()) {
            for (String input : List.of("'{amount: 1}'", "{'amount':1}", "'abcde'")) {
                assertRefused(server, begin, "{'branches':[{'input':" + input + "}]}", "branches[0].input", "Base64");
            }
            for (String input : List.of("'+/8='", "'-_8'", "''", "null")) {
                assertRefused(server, begin, "{'branches':[{'input':" + input + "}]}", "`kind` is missing");
            }
            assertThat(ask(clients(server), "POST", "/althing/v1/transactions/begn", "{}"))
                    .startsWith("HTTP/1.1 404")
                    .contains("did you mean " + begin + "?");
            assertThat(ask(clients(server), "POST", "/althing/v1/transactions/commit-everything", "{}"))
                    .contains("/althing/v1/transactions/decide")
                    .doesNotContain("/locks/");
            assertThat(ask(clients(server), "POST", "/v3/kv/rang", "{}")).contains("\"Not Found\"");
            String saga =
                    "{'application':'a','kind':'SAGA','branches':[{'name':'a','forward':{'target':'http://bank/'}}]}";
            assertRefused(server, begin, saga, "allows no networks", "--participant-networks");
        }
    }

    /// @param body with apostrophes for quotation marks
    private static void assertRefused(AlthingServer server, String path, String body, String... reasons)
            throws IOException {
        assertThat(ask(clients(server), "POST", path, body.replace('\'', '"')))
                .startsWith("HTTP/1.1 400")
                .contains(reasons);
    }
}
