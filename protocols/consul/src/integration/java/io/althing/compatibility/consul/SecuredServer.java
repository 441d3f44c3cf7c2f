package io.althing.compatibility.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.ForeignServer;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A real Consul or a member, with the node `m0` and with ACLs that deny by default.
///
/// @param owner ends the server
public record SecuredServer(int http, int dns, AutoCloseable owner) implements AutoCloseable {
    public static final String MANAGEMENT = "5ec2e700-1111-4222-8333-444444444444";
    public static final String ROOT = "root:secret";

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public static SecuredServer consul(Path folder) throws IOException {
        List<Integer> ports = FreePorts.take(4);
        String settings = """
                ports { http = %d, dns = %d, server = %d, serf_lan = %d, serf_wan = -1, grpc = -1 }
                connect { enabled = false }
                acl { enabled = true, default_policy = "deny", tokens { master = "%s", agent = "%<s" } }
                """.formatted(ports.get(0), ports.get(1), ports.get(2), ports.get(3), MANAGEMENT);
        var process =
                ForeignServer.start(folder, ports.getFirst(), "consul", "agent", "-dev", "-node=m0", "-hcl", settings);
        var server = new SecuredServer(ports.get(0), ports.get(1), process);
        if (!Polling.isTrueWithin(
                Duration.ofSeconds(60),
                () -> server.send(MANAGEMENT, "GET acl/policies").statusCode() == 200
                        && server.send(MANAGEMENT, "GET health/node/m0").body().contains("serfHealth"))) {
            process.close();
            throw new AssertionError("Consul does not accept its management token");
        }
        return server;
    }

    /// Has no token yet.
    public static SecuredServer member(String... flags) throws IOException {
        var cluster = TestCluster.inJvm(1, flags)
                .withFlags("--bcrypt-cost=4")
                .withProtocols("consul", "dns")
                .startAll()
                .enableAuthentication("secret");
        return new SecuredServer(cluster.protocolPort(0, "consul"), cluster.protocolPort(0, "dns"), cluster);
    }

    public SecuredServer bootstrapped() {
        ok(ROOT, "PUT acl/bootstrap {'BootstrapSecret':'" + MANAGEMENT + "'}");
        return this;
    }

    public TestCluster cluster() {
        return (TestCluster) owner;
    }

    /// @param request the method, the path after `/v1/`, and perhaps a body with `'` for each quote
    public HttpResponse<String> send(String token, String request) {
        String[] parts = request.split(" ", 3);
        var builder = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http + "/v1/" + parts[1]))
                .timeout(Duration.ofSeconds(60))
                // Vault reads this header, too.
                .header("Authorization", "Bearer " + token)
                .method(
                        parts[0],
                        parts.length < 3
                                ? BodyPublishers.noBody()
                                : BodyPublishers.ofString(parts[2].replace('\'', '"')));
        return CLIENT.sendAsync(builder.build(), BodyHandlers.ofString()).join();
    }

    /// Returns the body of a successful response.
    public String ok(String token, String request) {
        HttpResponse<String> response = send(token, request);
        assertThat(response.statusCode()).as("%s: %s", request, response.body()).isEqualTo(200);
        return response.body();
    }

    public static String field(String json, String name) {
        return JsonParser.parseString(json).getAsJsonObject().get(name).getAsString();
    }

    /// Returns the request that creates a policy.
    public static String policy(String name, String rules) {
        return "PUT acl/policy {'Name':'" + name + "','Rules':" + new JsonPrimitive(rules.replace('\'', '"')) + "}";
    }

    /// Runs Consul's command line against this server, and returns its output.
    public String command(Path folder, String... arguments) throws IOException {
        var run = ChildProgram.of(
                        Stream.concat(Stream.of(ForeignPrograms.find("consul").toString()), Stream.of(arguments))
                                .toList())
                .in(folder)
                .environment(Map.of("CONSUL_HTTP_ADDR", "127.0.0.1:" + http, "CONSUL_HTTP_TOKEN", MANAGEMENT))
                .start();
        assertThat(run.killAfter(Duration.ofSeconds(60)).exitCode())
                .as(run.output())
                .isZero();
        return run.output();
    }

    @Override
    public void close() {
        try {
            owner.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
