package io.althing.client.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Tls;
import io.althing.client.admin.Permission;
import io.althing.client.error.AuthenticationException;
import io.althing.client.kv.Keys;
import io.althing.server.tls.TestAuthority;
import io.althing.testkit.TestCluster;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three members with TLS and logins, and a standby with one member that starts when it is needed.
final class SuiteCluster implements AutoCloseable {
    private static final String PASSWORD = "secret";

    final TestCluster primary;
    private final TestCluster standby;
    private final Path authority;
    private final AlthingOptions anonymous;

    SuiteCluster(Path folder) throws IOException {
        var signer = TestAuthority.in(folder.resolve("ours"), "ours");
        var issued = signer.issue("member", TestAuthority.Wanted.of("member", "127.0.0.1"));
        authority = signer.certificate();
        anonymous = AlthingOptions.defaults().tls(Tls.trusting(authority)).timeout(Driver.LIMIT);
        String[] flags = {
            "--cert-file=" + issued.certificate(),
            "--key-file=" + issued.key(),
            "--bcrypt-cost=4",
            "--auth-token-ttl=10"
        };
        primary = TestCluster.inJvm(3, flags).withFlags("--election-timeout=3000");
        standby = TestCluster.inJvm(1, flags)
                .withFlags(
                        "--standby-of=" + String.join(",", primary.urls()),
                        "--standby-trusted-ca-file=" + authority,
                        "--standby-user=root",
                        "--standby-password-file=" + Files.writeString(folder.resolve("password"), PASSWORD));
    }

    void start() {
        try (Althing althing = primary.startAll().connect(anonymous)) {
            var access = althing.access();
            access.addRole("program").await();
            access.grant("program", new Permission(Permission.Kind.READWRITE, Keys.prefix("")))
                    .await();
            for (String user : List.of("root", "program")) {
                access.addUser(user, PASSWORD).await();
                access.grantRole(user, user).await();
            }
            access.enable().await();
        }
    }

    /// Returns the addresses of the primary's members, and then that of the standby.
    List<URI> endpoints() {
        return Stream.concat(primary.endpoints().stream(), standby.endpoints().stream())
                .toList();
    }

    /// Returns the indexes of all [#endpoints()], with the leader first.
    IntStream leaderFirst() {
        return IntStream.of(primary.leader(), 0, 1, 2, 3).distinct();
    }

    IntStream oneFollower() {
        return IntStream.of((primary.leader() + 1) % 3);
    }

    /// Returns the options of a driver's command `connect`.
    String options(int timeoutSeconds, int ttlSeconds) {
        return "ca=%s user=program password=%s timeout=%d ttl=%d"
                .formatted(authority, PASSWORD, timeoutSeconds, ttlSeconds);
    }

    Althing connectAsRoot() {
        return (standby.isRunning(0) ? standby : primary).connect(anonymous.login("root", PASSWORD));
    }

    /// Waits until all tokens that were issued before this call have expired.
    void awaitExpiryOfTokens() {
        var login = AuthenticateRequest.newBuilder()
                .setName("root")
                .setPassword(PASSWORD)
                .build();
        String token;
        try (Althing althing = primary.connect(anonymous.lazily())) {
            token = althing.call(AuthGrpc.getAuthenticateMethod(), login)
                    .await()
                    .getToken();
        }
        try (Althing althing = primary.connect(anonymous.bearerToken(() -> token))) {
            Driver.await("the token has expired", () -> {
                try {
                    althing.kv().get("any").await();
                    return false;
                } catch (AuthenticationException _) {
                    return true;
                }
            });
        }
    }

    void startStandby() {
        standby.startAll();
        Driver.await(
                "the standby has the users",
                () -> standby.member(0).store().auth().isEnabled());
    }

    void switchToStandby() {
        try (Althing althing = connectAsRoot()) {
            assertThat(althing.standbys().switchOver().await().hasLostNothing()).isTrue();
        }
    }

    @Override
    public void close() {
        try (primary) {
            standby.close();
        }
    }
}
