package io.althing.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner;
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
}
