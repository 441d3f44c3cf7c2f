package io.althing.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.AlthingException;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The setting `--root-password` turns authentication on before any client is served.
class RootPasswordTest {
    @TempDir
    Path folder;

    private static AlthingOptions root(String password) {
        return AlthingOptions.defaults().login("root", password).allowPlaintextLogin();
    }

    private static boolean accepts(TestCluster cluster, AlthingOptions options) {
        try (Althing client = cluster.connect(options)) {
            client.kv().put("a", "b").await();
            return true;
        } catch (AlthingException _) {
            return false;
        }
    }

    /// The high cost of the hash leaves the clients a long time in which authentication is off.
    @Test
    void noClientIsServedBeforeAuthenticationIsOn() throws Exception {
        Set<String> served = ConcurrentHashMap.newKeySet();
        try (TestCluster cluster = TestCluster.inJvm(1, "--root-password=secret", "--bcrypt-cost=12")
                        .withProtocols("redis", "terraform");
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.restart(0);
            var clients = List.<Callable<Object>>of(
                    () -> served.add("etcd " + post(cluster, "/v3/kv/put", "{\"key\":\"YQ==\"}")),
                    () -> served.add("terraform " + post(cluster, "/terraform/state/a", "{}")),
                    () -> {
                        try (var redis = new RespClient(cluster.protocolPort(0, "redis"))) {
                            return served.add("redis " + redis.run("GET a").contains("NOAUTH"));
                        }
                    },
                    () -> {
                        Polling.await("readiness", () -> post(cluster, "/readyz", "") == 200);
                        return served.add(
                                "ready " + cluster.member(0).store().auth().isEnabled());
                    });
            for (var result : threads.invokeAll(clients)) {
                result.get();
            }

            assertThat(served).contains("redis true", "ready true");
            assertThat(served).allMatch(each -> each.matches("\\w+ true|etcd (400|401|503)|terraform (401|503)"));
            assertThat(accepts(cluster, root("secret"))).isTrue();
        }
    }

    /// Sends a POST, or a GET if the body is empty, and returns the status.
    private static int post(TestCluster cluster, String path, String body) {
        try {
            var http = (HttpURLConnection)
                    URI.create(cluster.url(0) + path).toURL().openConnection();
            if (!body.isEmpty()) {
                http.setDoOutput(true);
                http.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            }
            int status = http.getResponseCode();
            http.disconnect();
            return status;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void membersThatStartTogetherAgreeOnOnePassword() {
        try (TestCluster cluster = TestCluster.start(3, i -> List.of("--bcrypt-cost=4", "--root-password=p" + i))) {
            assertThat(IntStream.range(0, 3).filter(i -> accepts(cluster, root("p" + i))))
                    .hasSize(1);
            assertThat(accepts(cluster, AlthingOptions.defaults())).isFalse();
        }
    }

    @Test
    void theValueAppliesOnlyWhileAuthenticationIsOff() throws IOException {
        Path file = Files.writeString(folder.resolve("password"), "first\n");
        try (TestCluster cluster = TestCluster.start(1, "--bcrypt-cost=4", "--root-password-file=" + file)) {
            long revision = cluster.member(0).store().auth().revision();
            restart(cluster);
            Files.writeString(file, "second");
            restart(cluster);
            assertThat(cluster.member(0).store().auth().revision()).isEqualTo(revision);

            try (Althing client = cluster.connect(root("first"))) {
                client.access().disable().await();
            }
            restart(cluster);

            assertThat(accepts(cluster, AlthingOptions.defaults())).isFalse();
            assertThat(accepts(cluster, root("first"))).isFalse();
            assertThat(accepts(cluster, root("second"))).isTrue();
        }
    }

    private static void restart(TestCluster cluster) {
        cluster.stop(0);
        cluster.startAll();
    }

    @Test
    void aPasswordThatCannotApplyRefusesTheStartAndIsNeverShown() throws Exception {
        String empty = "--root-password-file=" + Files.writeString(folder.resolve("empty"), "\n");
        for (List<String> flags : List.of(
                List.of(empty),
                List.of(empty, "--root-password=secret"),
                List.of("--root-password-file=" + folder.resolve("missing")),
                List.of("--root-password=" + "secret".repeat(13)),
                List.of("--root-password=secret", "--standby-of=" + folder))) {
            assertThatThrownBy(() -> ServerConfig.of(flags))
                    .isInstanceOf(UsageException.class)
                    .hasMessageContaining("--root-password")
                    .hasMessageNotContaining("secret");
        }
        assertThat(ServerConfig.of(List.of("--root-password=secret")).logins().toString())
                .doesNotContain("secret");
    }
}
