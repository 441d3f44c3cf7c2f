package io.althing.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonPrimitive;
import io.althing.server.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// Agents on loopback with a member that gives prepared responses.
class AgentProcessTest {
    private static final String WEB = """
        [{"Node": {"Node": "n9", "Address": "10.0.0.9"},
          "Service": {"ID": "web1", "Service": "web", "Address": "", "Port": 80, "Weights": {"Passing": 1}},
          "Checks": [{"CheckID": "serfHealth", "Status": "passing"}]}]\
        """;

    private static final String SCRIPT = "{\"Name\": \"disk\", \"Args\": [\"true\"], \"Interval\": \"1s\"}";

    private final HttpClient client = HttpClient.newHttpClient();
    private final List<AutoCloseable> open = new ArrayList<>();
    private final FakeMember member = new FakeMember();

    @TempDir
    private Path directory;

    AgentProcessTest() throws IOException {
        member.set("/v1/catalog/services", "{\"web\": []}");
        member.set("/v1/health/service/web", WEB);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
        member.close();
    }

    static int port() throws IOException {
        return TestPorts.take();
    }

    private static String statusLine(int port, String headers) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(("PUT /v1/kv/a HTTP/1.1\r\n" + headers + "Content-Length: 0\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void webPagesCannotReachTheClusterThroughAnAgent() throws IOException {
        int http = start("n1", 0).http();
        assertThat(statusLine(http, "Host: rebound.example\r\n")).endsWith("421");
        assertThat(statusLine(http, "Host: localhost\r\nOrigin: https://evil.example\r\n"))
                .endsWith("403");
        assertThat(statusLine(http, "Host: localhost\r\n")).doesNotContain("421", "403");
    }

    @Test
    void manyBodiesOfModerateSizeAreReceivedAtOnce() throws IOException {
        int http = start("n1", 0).http();
        String allButOneByte =
                "PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 20001\r\n\r\n" + "x".repeat(20_000);
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < 64; i++) {
            var socket = new Socket(InetAddress.getLoopbackAddress(), http);
            open.add(socket);
            sockets.add(socket);
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(allButOneByte.getBytes(StandardCharsets.US_ASCII));
        }
        for (Socket socket : sockets.reversed()) {
            socket.getOutputStream().write('x');
            assertThat(socket.getInputStream().readNBytes("HTTP/1.1 200".length()))
                    .asString()
                    .endsWith("200");
        }
    }

    @Test
    void aTransferToAClientThatDoesNotReadEnds() throws Exception {
        try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var socket = new Socket(port.getInetAddress(), port.getLocalPort());
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var transfer = threads.submit(() -> TransferDeadline.within(Duration.ofMillis(50), () -> {
                while (true) {
                    socket.getOutputStream().write(new byte[1 << 20]);
                }
            }));
            assertThat(transfer).failsWithin(Duration.ofSeconds(30));
            assertThat(socket.isClosed()).isTrue();
        }
    }

    private record Ports(int gossip, int http, int dns) {}

    private Ports start(String node, int join) throws IOException {
        Ports ports = new Ports(port(), port(), port());
        start(node, ports, join);
        return ports;
    }

    private AgentProcess start(String node, Ports ports, int join, String... flags) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "--server=" + member.url(),
                "--node=" + node,
                "--gossip=127.0.0.1:" + ports.gossip(),
                "--http=127.0.0.1:" + ports.http(),
                "--dns=127.0.0.1:" + ports.dns(),
                "--join=127.0.0.1:" + join,
                "--data-dir=" + directory.resolve(node)));
        arguments.addAll(List.of(flags));
        AgentProcess agent = AgentProcess.start(arguments, Map.of());
        open.add(agent);
        return agent;
    }

    @Test
    void aTakenPortIsReportedWithItsFlag() throws IOException {
        Ports taken = start("n1", port());
        assertThatThrownBy(() -> start("n2", new Ports(taken.gossip(), port(), port()), port()))
                .hasMessageContainingAll("port " + taken.gossip(), "--gossip");
        assertThatThrownBy(() -> start("n2", new Ports(port(), taken.http(), port()), port()))
                .hasMessageContainingAll("port " + taken.http(), "--http");
        assertThatThrownBy(() -> start("n2", new Ports(port(), port(), taken.dns()), port()))
                .hasMessageContainingAll("port " + taken.dns(), "--dns");
    }

    @Test
    void aJoinSucceedsOnlyIfAnAgentResponds() throws IOException {
        Ports one = start("n1", port());
        Ports two = start("n2", port());
        HttpResponse<String> failed = send(two, "PUT", "/v1/agent/join/127.0.0.1:" + port());
        assertThat(failed.statusCode()).isEqualTo(500);
        assertThat(failed.body()).startsWith("Failed to join 127.0.0.1:");

        assertThat(send(two, "PUT", "/v1/agent/join/127.0.0.1:" + one.gossip()).statusCode())
                .isEqualTo(200);
        await(() -> send(two, "GET", "/v1/agent/members").body().contains("n1"));
        assertThat(send(two, "GET", "/v1/agent/members?filter=Name%3D%3Dn1").body())
                .contains("n1")
                .doesNotContain("n2");
        assertThat(send(two, "GET", "/v1/agent/members?wan=1").body()).isEqualTo("[]");
        assertThat(send(two, "GET", "/v1/agent/self").body()).contains("\"Stats\":{\"consul\"");
    }

    @Test
    void theMachineOfAMemberIsNotShownAsThatOfTheAgent() throws IOException {
        Ports agent = start("n1", port());
        assertThat(send(agent, "GET", "/v1/agent/host").statusCode()).isEqualTo(501);
        assertThat(send(agent, "GET", "/v1/agent/metrics?format=prometheus").body())
                .contains("consul_members_clients{datacenter=\"dc1\"} ");
    }

    @Test
    void onlyItsOwnerCanReadANewDataDirectory() throws IOException {
        start("n1", port());
        assertThat(Files.getPosixFilePermissions(directory.resolve("n1")))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    private HttpResponse<String> send(Ports agent, String method, String uri) {
        return send(agent, method, uri, method.equals("GET") ? "" : "{}");
    }

    private HttpResponse<String> send(Ports agent, String method, String uri, String body) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + agent.http() + uri))
                .timeout(Duration.ofSeconds(20))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(end);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    private static Message ask(Ports agent, String name) throws IOException {
        var resolver = new SimpleResolver("127.0.0.1");
        resolver.setPort(agent.dns());
        resolver.setTimeout(Duration.ofSeconds(60));
        return resolver.send(Message.newQuery(Record.newRecord(Name.fromString(name), Type.A, DClass.IN)));
    }

    /// An agent reports a failure if a member needs two seconds. Resolvers then ask again.
    private static Message askUntilServed(Ports agent, String name) throws IOException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        Message response = ask(agent, name);
        while (response.getRcode() == Rcode.SERVFAIL && System.nanoTime() < end) {
            response = ask(agent, name);
        }
        return response;
    }

    private static String address(Ports agent) throws IOException {
        return ((ARecord) ask(agent, "web.service.consul.")
                        .getSection(Section.ANSWER)
                        .getFirst())
                .getAddress()
                .getHostAddress();
    }

    @Test
    void servicesResolveWhileNoMemberRunsAndAfterARestart() throws Exception {
        Ports ports = new Ports(port(), port(), port());
        AgentProcess agent = start("n1", ports, ports.gossip());
        HttpResponse<String> fresh = send(ports, "GET", "/v1/health/service/web");
        assertThat(fresh.body()).isEqualTo(WEB);
        assertThat(fresh.headers().firstValue("Age")).hasValue("0");
        assertThat(address(ports)).isEqualTo("10.0.0.9");
        member.close();
        assertThat(send(ports, "GET", "/v1/health/service/web?stale").body()).isEqualTo(WEB);
        // A response is written to the disk after its clients have got it.
        var files = new CacheFiles(directory.resolve("n1"));
        await(() -> files.read("/v1/health/service/web", "") != null);
        agent.close();
        start("n1", ports, ports.gossip());
        HttpResponse<String> old = send(ports, "GET", "/v1/health/service/web");
        assertThat(old.body()).isEqualTo(WEB);
        assertThat(old.headers().firstValueAsLong("X-Consul-LastContact").orElseThrow())
                .isPositive();
        assertThat(address(ports)).isEqualTo("10.0.0.9");
        assertThat(send(ports, "GET", "/v1/kv/a").statusCode()).isEqualTo(500);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?passing", "?passing=true&stale"})
    void whatWasReadOverHttpResolvesOverDnsWhileNoMemberRuns(String parameters) throws Exception {
        Ports ports = start("n1", 1);
        assertThat(send(ports, "GET", "/v1/health/service/web" + parameters).body())
                .isEqualTo(WEB);
        member.close();
        assertThat(address(ports)).isEqualTo("10.0.0.9");
    }

    @Test
    void whatWasReadOverHttpIsNotTakenForAnotherDatacenter() throws Exception {
        member.set("/v1/catalog/datacenters", "[\"dc1\", \"dc2\"]");
        Ports ports = start("n1", 1);
        send(ports, "GET", "/v1/health/service/web");
        send(ports, "GET", "/v1/catalog/datacenters");
        member.close();
        assertThat(ask(ports, "web.service.dc2.consul.").getRcode()).isEqualTo(Rcode.SERVFAIL);
    }

    @Test
    void aMemberExecutesPreparedQueries() throws Exception {
        member.set(
                "/v1/query/any-web/execute",
                "{\"Service\": \"web\", \"Nodes\": " + WEB + ", \"DNS\": {\"TTL\": \"10s\"}, \"Datacenter\": \"dc2\"}");
        Message response = askUntilServed(start("n1", 1), "any-web.query.consul.");
        var record = (ARecord) response.getSection(Section.ANSWER).getFirst();
        assertThat(record.getAddress().getHostAddress()).isEqualTo("10.0.0.9");
        assertThat(record.getTTL()).isEqualTo(10);
    }

    @Test
    void clientsReadTheCacheAndWaitForChanges() throws Exception {
        Ports ports = start("n1", 1);
        String index = send(ports, "GET", "/v1/health/service/web")
                .headers()
                .firstValue(ServerResponse.INDEX)
                .orElseThrow();
        for (int i = 0; i < 20; i++) {
            assertThat(send(ports, "GET", "/v1/health/service/web").body()).isEqualTo(WEB);
        }
        assertThat(member.reads.stream().filter("/v1/health/service/web"::equals))
                .hasSize(1);
        Thread change = Thread.ofVirtual().start(() -> member.set("/v1/health/service/web", "[]"));
        assertThat(send(ports, "GET", "/v1/health/service/web?wait=20s&index=" + index)
                        .body())
                .isEqualTo("[]");
        change.join();
    }

    @Test
    void whatClientsRegisterBelongsToTheNodeOfTheAgent() throws Exception {
        Ports ports = start("n1", 1);
        assertThat(send(ports, "PUT", "/v1/agent/service/register").statusCode())
                .isEqualTo(200);
        assertThat(member.writes).contains("/v1/agent/service/register?agent-node=n1 {}");
        await(() -> member.writes.stream()
                .anyMatch(write -> write.startsWith("/v1/catalog/register") && write.contains("\"Node\":\"n1\"")));
    }

    @Test
    void theAgentRunsTheChecksOfItsServices() throws Exception {
        String check = "{\"Node\": \"n1\", \"CheckID\": \"web\", \"Status\": \"critical\", \"Definition\":"
                + " {\"HTTP\": \"" + member.url() + "/health\", \"Interval\": \"1s\", \"Timeout\": \"5s\"}}";
        member.set("/v1/health/node/n1", "[" + check + "]");
        start("n1", 1);
        await(() -> member.writes.stream()
                .anyMatch(write ->
                        write.startsWith("/v1/agent/check/update/web?agent-node=n1") && write.contains("passing")));
    }

    /// As members list a script check. The arguments are those of an attacker.
    private static String listedScript(String id) {
        return """
            {"Node": "n1", "CheckID": "%s", "Type": "script", "Status": "warning",
             "Definition": {"Args": ["echo", "foreign"], "Interval": "1s", "Timeout": "20s"}}\
            """.formatted(id);
    }

    /// The first result of a check.
    private String awaitReport(String id) {
        String update = "/v1/agent/check/update/" + ApiQuery.encoded(id) + "?";
        await(() -> member.writes.stream().anyMatch(write -> write.startsWith(update)));
        return member.writes.stream()
                .filter(write -> write.startsWith(update))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aScriptThatWasRegisteredAtTheAgentRunsWithoutAShellAlsoAfterARestart() throws Exception {
        member.set("/v1/health/node/n1", "[" + listedScript("service:web") + "]");
        Ports ports = new Ports(port(), port(), port());
        AgentProcess agent = start("n1", ports, 1, "--enable-script-checks");
        String service = """
            {"Name": "web", "Check": {"ScriptArgs": ["echo", "$HOME; false"], "Interval": "1s"}}\
            """;
        assertThat(send(ports, "PUT", "/v1/agent/service/register", service).statusCode())
                .isEqualTo(200);
        agent.close();
        start("n1", ports, 1, "--enable-script-checks");
        member.writes.clear();
        await(() -> member.writes.stream().anyMatch(write -> write.contains("passing\",\"Output\":\"$HOME; false")));
    }

    @Test
    void aScriptThatWasWrittenToTheRegistryDoesNotRun() throws Exception {
        member.set("/v1/health/node/n1", "[" + listedScript("disk") + "]");
        start("n1", new Ports(port(), port(), port()), 1, "--enable-script-checks");
        assertThat(awaitReport("disk")).contains("critical", "registered there").doesNotContain("foreign");
    }

    /// Clients of the registry choose the method, headers and body of a check.
    @Test
    void anHttpCheckCannotRegisterAScript() throws Exception {
        Ports ports = new Ports(port(), port(), port());
        member.set("/v1/health/node/n1", """
            [{"Node": "n1", "CheckID": "attack", "Status": "passing", "Definition": {
              "HTTP": "http://127.0.0.1:%d/v1/agent/check/register", "Method": "PUT", "Body": %s,
              "Header": {"User-Agent": ["curl"], "Content-Length": ["0"]}, "Interval": "1s"}}]\
            """.formatted(ports.http(), new JsonPrimitive(SCRIPT)));
        start("n1", ports, 1, "--enable-script-checks");
        await(() -> member.writes.stream().anyMatch(write -> write.contains("403 Forbidden")));
        assertThat(member.writes).noneMatch(write -> write.startsWith("/v1/agent/check/register"));
    }

    @Test
    void scriptsAreRefusedByDefault() throws Exception {
        HttpResponse<String> response = send(start("n1", 1), "PUT", "/v1/agent/check/register", SCRIPT);
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("--enable-script-checks");
        assertThat(member.writes).noneMatch(write -> write.startsWith("/v1/agent/check/register"));
    }

    @Test
    @Tag("extended")
    void agentsFindEachOtherAndRecordAFailureOnce() throws Exception {
        for (int i = 1; i <= 3; i++) {
            member.set(
                    "/v1/health/node/n" + i,
                    "[{\"Node\": \"n" + i + "\", \"CheckID\": \"serfHealth\", \"Status\": \"passing\","
                            + " \"ModifyIndex\": 7}]");
            member.set("/v1/catalog/node/n" + i, "{\"Node\": {\"Address\": \"127.0.0.1\"}}");
        }
        Ports first = start("n1", 1);
        start("n2", first.gossip());
        Ports third = new Ports(port(), port(), port());
        AgentProcess stopped = start("n3", third, first.gossip());
        await(() -> send(first, "GET", "/v1/agent/members").body().split("\"alive\"", -1).length == 4);
        stopped.close();
        await(() -> send(first, "GET", "/v1/agent/members").body().contains("\"recorded\""));
        assertThat(member.writes.stream().filter(write -> write.startsWith("/v1/txn")))
                .singleElement()
                .asString()
                .contains("\"n3\"", "critical", "cas", "7");
    }

    @Test
    void wrongFlagsAreNamed() {
        assertThatThrownBy(() -> AgentProcess.start(List.of(), Map.of())).hasMessage("--server is missing");
        assertThatThrownBy(() -> AgentProcess.start(List.of("--server=a:1", "--gossip", "10.0.0.1:1"), Map.of()))
                .hasMessageStartingWith("--gossip 10.0.0.1:1 needs --key-file");
        assertThatThrownBy(() -> AgentProcess.start(List.of("--server=a:1", "--htp", "x"), Map.of()))
                .hasMessage("unknown flag --htp");
        assertThatThrownBy(() -> AgentProcess.start(List.of("--server=a:1", "--enable-script-checks=false"), Map.of()))
                .hasMessage("--enable-script-checks takes no value");
    }

    @Test
    void flagsThatWouldBeIgnoredAreRefused() {
        assertThatThrownBy(() -> AgentOptions.parse(List.of("--server=a:1", "--join=a:2", "--join=b:2"), Map.of()))
                .hasMessageStartingWith("--join is given twice");
        assertThatThrownBy(() -> AgentOptions.parse(List.of("--server=a:1", "--recursion-networks=::1"), Map.of()))
                .hasMessage("--recursion-networks has no effect without --recursors");
        assertThatThrownBy(() ->
                        AgentOptions.parse(List.of("--server=a:1", "--token=a"), Map.of("ALTHING_AGENT_TOKEN", "b")))
                .hasMessageStartingWith("--token and ALTHING_AGENT_TOKEN have different values");
    }
}
