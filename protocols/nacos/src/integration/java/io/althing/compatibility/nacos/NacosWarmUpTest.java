package io.althing.compatibility.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.condition.Warmth;
import io.althing.testkit.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class NacosWarmUpTest {
    @Test
    void aClientThatKnowsOnlyAMemberThatWarmsUpIsSentAwayOnceAndThenServed() throws Exception {
        try (TestCluster cluster = TestCluster.inJvm(1).withProtocols("nacos").startAll()) {
            Warmth warmth = cluster.member(0).condition().warmth();
            warmth.set(Warmth.State.WARMING_UP);

            ClientVersion.NACOS_3.run(
                    FirstRequestProgram.class, "127.0.0.1:" + cluster.protocolPort(0, "nacos"), () -> {});

            assertThat(warmth.sendsAway("nacos", "127.0.0.1"))
                    .as("whether this is the first refusal")
                    .isFalse();
        }
    }
}
