package io.althing.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.althing.node.Outcome;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A member with all protocols, authentication, and a user for each [Client].
final class SecuredCluster implements AutoCloseable {
    /// What roles put in front of the names of each kind.
    private static final List<String> KINDS = List.of(
            "",
            "/",
            "service/",
            "node/",
            "key/",
            "session/",
            "event/",
            "query/",
            "config/default/",
            "config-draft/default/",
            "config-review/default/",
            "config-settings/default/",
            "kubernetes/",
            "shards/keys/",
            "redis/keys/",
            "redis/channels/",
            "stacks/state/",
            "stacks/admin/",
            "stacks/approve/",
            "topic/",
            "topic-settings/",
            "consumer-group/",
            "transaction/",
            "transaction-worker/");

    final int nacosGrpcPort;
    final int dnsPort;
    final TestCluster members;
    private final Map<Client, String> tokens = new EnumMap<>(Client.class);

    /// The access tokens that clients send instead of their passwords and signing keys.
    final Map<Client, String> secrets = new EnumMap<>(Client.class);

    SecuredCluster(String... flags) throws IOException {
        members = TestCluster.inJvm(
                        1,
                        "--bcrypt-cost=4",
                        "--zookeeper-four-letter-words=*",
                        // Their writes would look like those of a refused request.
                        "--kubernetes-controllers=none")
                .withFlags(flags)
                .withProtocols("zookeeper,consul,dns,kubernetes,apollo,nacos,seata,redis,rocketmq,terraform".split(","))
                .startAll();
        nacosGrpcPort = members.protocolPort(0, "nacos-grpc-listen-urls");
        dnsPort = members.protocolPort(0, "dns");
        try (var althing = members.connect()) {
            for (String user : List.of("root", "idle", "other", Client.VICTIM.user)) {
                althing.access().addUser(user, Client.PASSWORD).await();
            }
        }
        for (String user : List.of("idle", "other")) {
            change(new AuthChange.AddRole(user));
            change(new AuthChange.GrantRole(user, user));
        }
        grantOtherTeam();
        change(new AuthChange.GrantRole("root", "root"));
        change(new AuthChange.GrantRole(Client.VICTIM.user, "root"));
        change(new AuthChange.Enable(Bytes.utf8("the key of tokens")));
    }

    void grantOtherTeam() {
        KINDS.forEach(kind -> change(new AuthChange.GrantPermission(
                "other",
                new RangePermission(RangePermission.Access.READ_WRITE, KeyRange.prefix(Bytes.utf8(kind + "other"))))));
    }

    void revokeOtherTeam() {
        KINDS.forEach(
                kind -> change(new AuthChange.RevokePermission("other", KeyRange.prefix(Bytes.utf8(kind + "other")))));
    }

    StoreView store() {
        return members.member(0).store();
    }

    int port(String protocol) {
        return members.server(0).protocolAddresses(protocol).getFirst().getPort();
    }

    int grpcPort(String protocol) {
        return members.server(0).protocolAddresses(protocol).getLast().getPort();
    }

    int clientPort() {
        return members.endpoint(0).getPort();
    }

    User user(Client client) {
        return store().auth().user(client.user);
    }

    void change(AuthChange change) {
        var outcome = new CompletableFuture<Outcome<CommandResult>>();
        members.member(0).write(change.onBehalfOf(Caller.of("root")), outcome::complete);
        assertThat(outcome.join() instanceof Outcome.Answered<CommandResult>(CommandResult.Done _))
                .as("%s", outcome.join())
                .isTrue();
    }

    /// Gives the anonymous clients of a protocol a role, or none if it is empty.
    void admit(String protocol, String role) {
        String name = User.ANONYMOUS_PREFIX + protocol;
        User user = store().auth().user(name);
        if (user != null && user.roles().contains(role)) {
            return;
        }
        if (user != null) {
            change(new AuthChange.DeleteUser(name));
        }
        if (!role.isEmpty()) {
            change(new AuthChange.AddUser(name, ""));
            change(new AuthChange.GrantRole(name, role));
        }
    }

    /// Returns the token of a login; empty for the anonymous client.
    String token(Client client) throws IOException {
        if (secrets.containsKey(client)) {
            return secrets.get(client);
        }
        if (client != Client.ANONYMOUS && !tokens.containsKey(client)) {
            String login = "{\"name\":\"" + client.user + "\",\"password\":\"" + Client.PASSWORD + "\"}";
            String reply = http(clientPort(), "POST", "/v3/auth/authenticate", Map.of(), login)
                    .text();
            var body =
                    JsonParser.parseString(reply.substring(reply.indexOf('\n'))).getAsJsonObject();
            tokens.put(client, body.get("token").getAsString());
        }
        return tokens.getOrDefault(client, "");
    }

    /// @return its text has the headers in the first line
    static Wire.Reply http(int port, String method, String target, Map<String, String> headers, String body)
            throws IOException {
        var http = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + target).toURL().openConnection();
        http.setRequestMethod(method);
        http.setReadTimeout(60_000);
        http.setInstanceFollowRedirects(false);
        http.setRequestProperty("Content-Type", "application/json");
        headers.forEach(http::setRequestProperty);
        if (!body.isEmpty()) {
            http.setDoOutput(true);
            http.getOutputStream().write(body.getBytes(UTF_8));
        }
        boolean isOk = http.getResponseCode() < 400;
        // As UTF-8, the length of an archive would depend on the bytes of its timestamps.
        var charset = "application/zip".equals(http.getContentType()) ? ISO_8859_1 : UTF_8;
        try (InputStream in = isOk ? http.getInputStream() : http.getErrorStream()) {
            return new Wire.Reply(
                    isOk, http.getHeaderFields() + "\n" + (in == null ? "" : new String(in.readAllBytes(), charset)));
        }
    }

    @Override
    public void close() {
        members.close();
    }
}
