package io.althing.compatibility.nacos;

import io.althing.testkit.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("extended")
class NacosFailoverTest {
    @ParameterizedTest
    @EnumSource(names = {"NACOS_2", "NACOS_3"})
    void clientsGoOnAtAnotherMember(ClientVersion version) throws Exception {
        try (var cluster = TestCluster.inJvm(3).withProtocols("nacos").startAll()) {
            version.run(FailoverProgram.class, NacosSetup.addresses(cluster), () -> cluster.stop(cluster.leader()));
        }
    }
}
