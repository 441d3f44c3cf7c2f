package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceView;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AuthenticationException;
import io.althing.client.error.NotFoundException;
import io.althing.client.kv.Keys;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchReader;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.auth.Permission;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@AlthingTest(flags = {"--auth-token-ttl=1", "--bcrypt-cost=4"})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class LoginTest {
    private static final AlthingOptions ROOT = AlthingOptions.defaults().login("root", "r00t");
    private static final AlthingOptions READER = AlthingOptions.defaults().login("reader", "secret");

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    @BeforeAll
    void enableAuth(TestCluster cluster) throws Exception {
        try (Client client = Client.builder().endpoints(cluster.endpoints()).build()) {
            Auth auth = client.getAuthClient();
            auth.userAdd(bytes("root"), bytes("r00t")).get();
            auth.roleAdd(bytes("root")).get();
            auth.userGrantRole(bytes("root"), bytes("root")).get();
            auth.userAdd(bytes("reader"), bytes("secret")).get();
            auth.roleAdd(bytes("readers")).get();
            auth.roleGrantPermission(bytes("readers"), bytes("a"), bytes("b"), Permission.Type.READ)
                    .get();
            auth.userGrantRole(bytes("reader"), bytes("readers")).get();
            auth.authEnable().get();
        }
    }

    @Test
    void rolesGrantPermissions(TestCluster cluster) {
        try (Althing root = cluster.connect(ROOT);
                Althing reader = cluster.connect(READER)) {
            root.kv().put("a1", "seen").await();
            assertThat(reader.kv().get("a1").await()).isPresent();
            assertThatThrownBy(() -> reader.kv().put("a1", "x").await())
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("permission denied");
            try (WatchReader denied = reader.watches().read(Watch.key("z"))) {
                assertThatThrownBy(denied::next).isInstanceOf(AccessDeniedException.class);
            }
        }
    }

    @Test
    void aSubscriptionSurvivesThatItsPermissionIsRevokedForAWhile(TestCluster cluster) {
        var shop = new io.althing.client.admin.Permission(
                io.althing.client.admin.Permission.Kind.READ, Keys.one("service/shop"));
        try (Althing root = cluster.connect(ROOT);
                Althing reader = cluster.connect(READER)) {
            root.services()
                    .register(InstanceOptions.of("shop", "10.0.0.1", 1))
                    .started()
                    .await();
            ServiceView view = reader.services().subscribe("shop");
            assertThatThrownBy(() -> view.started().await()).isInstanceOf(AccessDeniedException.class);

            root.access().grant("readers", shop).await();
            Waiting.until(() -> view.instances().size() == 1);
            assertThat(view.failure()).isEmpty();

            root.access().revoke("readers", shop.keys()).await();
            cluster.stop(0);
            cluster.restart(0);
            Waiting.until(() -> view.failure().orElse(null) instanceof AccessDeniedException);
            assertThat(view.pick().port()).isEqualTo(1);

            root.access().grant("readers", shop).await();
            Waiting.until(() -> view.failure().isEmpty());
        }
    }

    @Test
    void theFirstRefusalOfASubscriptionIsForgottenOnceItIsAccepted(TestCluster cluster) {
        try (Althing root = cluster.connect(ROOT);
                Althing reader = cluster.connect(READER)) {
            ServiceView view = reader.services().subscribe("empty");
            assertThatThrownBy(() -> view.started().await()).isInstanceOf(AccessDeniedException.class);
            root.access()
                    .grant(
                            "readers",
                            new io.althing.client.admin.Permission(
                                    io.althing.client.admin.Permission.Kind.READ, Keys.one("service/empty")))
                    .await();
            Waiting.until(() -> view.revision() > 0);
            assertThatThrownBy(view::pick).isInstanceOf(NotFoundException.class);
        }
    }

    @Test
    void aWrongPasswordIsReportedWhenConnecting(TestCluster cluster) {
        assertThatThrownBy(() -> cluster.connect(AlthingOptions.defaults().login("reader", "wrong")))
                .isInstanceOf(AuthenticationException.class)
                .hasMessageContaining("authentication failed")
                .hasMessageNotContaining("wrong");
        assertThat(READER.settings(cluster.endpoints()).toString()).doesNotContain("secret");
    }

    @Test
    void aClientWithoutLoginIsRefused(TestCluster cluster) {
        assertThatThrownBy(cluster::connect).isInstanceOf(AuthenticationException.class);
    }

    @Test
    void expiredTokensAreRenewedAutomatically(TestCluster cluster) {
        try (Althing root = cluster.connect(ROOT)) {
            long untilNanos = System.nanoTime() + Duration.ofSeconds(3).toNanos();
            while (System.nanoTime() - untilNanos < 0) {
                root.kv().put("a2", "x").await();
            }
        }
    }

    @Test
    void watchesStartAfterTheTokenHasExpired(TestCluster cluster) {
        try (Althing root = cluster.connect(ROOT)) {
            long untilNanos = System.nanoTime() + Duration.ofSeconds(3).toNanos();
            while (System.nanoTime() - untilNanos < 0) {
                try (WatchReader watch = root.watches().read(Watch.key("a3"))) {
                    assertThat(watch.started()).isPositive();
                }
            }
        }
    }

    @Test
    void passwordsAreNotSentUnencrypted() {
        assertThatThrownBy(() -> Althing.connect(List.of("http://192.0.2.1:2379"), ROOT))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("unencrypted");
        try (Althing lazy =
                Althing.connect(List.of("192.0.2.1"), ROOT.allowPlaintextLogin().lazily())) {
            assertThat(lazy.members().get(0).endpoint()).hasToString("http://192.0.2.1:2379");
        }
    }

    @Test
    void aLoginIsAcceptedWithoutAuthentication() {
        try (TestCluster open = TestCluster.start(1);
                Althing althing = open.connect(READER)) {
            althing.kv().put("k", "v").await();
            assertThat(althing.kv().get("k").await()).isPresent();
        }
    }
}
