package io.althing.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner;
import io.althing.client.Waiting;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class DoctorAddressesTest {
    @Test
    void doctorNamesOnlyTheAdvertisedAddressesThatFail() throws Exception {
        String closed = "127.0.0.1:" + FreePorts.take(1).getFirst();
        try (var cluster = TestCluster.inJvm(1, "--advertise=redis@" + closed + ",10.0.0.0/8=seata@" + closed)
                .withProtocols("redis", "seata", "zookeeper")
                .startAll()) {
            assertThat(CliRunner.of(cluster).run("doctor").out().lines().filter(line -> line.contains(" addresses ")))
                    .singleElement()
                    .asString()
                    .contains("warning", " redis@" + closed, "10.0.0.0/8=seata@" + closed)
                    .doesNotContain(" seata@", "zookeeper@", "etcd@");
        }
    }

    @Test
    void aHealthyMemberWithAWrongAddressIsNotReportedAsLost() throws Exception {
        String closed = "etcd@127.0.0.1:" + FreePorts.take(1).getFirst();
        try (var cluster = TestCluster.start(1, "--advertise=" + closed)) {
            assertThat(CliRunner.of(cluster).run("doctor", "--all").out())
                    .contains(closed, "m0 is the leader", "correct --advertise")
                    .doesNotContain("member replace");
        }
    }

    /// The name does not resolve, so `ctl` takes it for another machine, and sends no password there.
    @Test
    void aWrongAddressIsNamedAlthoughThePasswordMayNotBeSentThere() {
        try (var cluster = TestCluster.start(1)) {
            cluster.enableAuthentication("secret");
            cluster.stop(0);
            cluster.withFlags("--advertise=etcd@wrong.invalid").restart(0);
            var ctl = CliRunner.of(cluster).with("ALTHING_PASSWORD", "secret").as("root");
            Waiting.until(() -> cluster.member(0)
                    .members()
                    .getFirst()
                    .clientUrls()
                    .toString()
                    .contains("wrong"));
            assertThat(ctl.run("doctor", "--all").out()).contains("etcd@wrong.invalid:", "m0 is the leader");
        }
    }
}
