package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.cluster.FeatureLevel;
import io.althing.testkit.TestCluster;
import org.junit.jupiter.api.Test;

/// What `ctl` tells an operator about limits .
class LimitErrorsTest {
    @Test
    void theAdviceFitsTheLimit() {
        try (TestCluster cluster = TestCluster.start(1, "--bcrypt-cost=4")) {
            CliRunner ctl = CliRunner.of(cluster);
            for (String command : new String[] {
                "user add root:r00t",
                "user grant-role root root",
                "role add small",
                "role grant-permission small readwrite a",
                "auth allow-anonymous etcd small",
                "limit set role small --stored-bytes 10"
            }) {
                assertThat(ctl.run(command.split(" ", -1)).code()).as(command).isZero();
            }
            assertThat(ctl.run("doctor", "--all").out()).contains("it uses feature level " + FeatureLevel.NEWEST);
            assertThat(ctl.run("limit", "set", "role", "smal", "--watches", "1").err())
                    .contains("there is no role smal: `ctl role list`");
            assertThat(ctl.run("auth", "enable").code()).isZero();

            assertThat(ctl.run("put", "a", "x".repeat(100)).err())
                    .contains("ctl limit set")
                    .doesNotContain("--quota-backend-bytes");

            ctl.with("ALTHING_PASSWORD", "r00t");
            assertThat(ctl.run("protocols", "--user", "root").out())
                    .containsPattern("etcd +\\d+ +[\\d.]+ +[1-9]\\d* +1 +http://127.0.0.1:")
                    .containsPattern("nacos .* off; start members with --protocols nacos");
            assertThat(ctl.run("protocols", "--clients", "--user", "root").out())
                    .contains("PROTOCOL", "SINCE");
            assertThat(ctl.run("protocols", "--clients").err()).contains("the role root");
            assertThat(ctl.run("doctor", "--user", "root").out()).containsPattern("warning +limits +anonymous@etcd");
        }
    }
}
