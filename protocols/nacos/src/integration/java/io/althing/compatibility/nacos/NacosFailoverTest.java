package io.althing.compatibility.nacos;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("extended")
class NacosFailoverTest {
    @ParameterizedTest
    @EnumSource(names = {"NACOS_2", "NACOS_3"})
    void clientsGoOnAtAnotherMember(ClientVersion version) throws Exception {
        try (var cluster = new NacosCluster(3)) {
            version.run(FailoverProgram.class, cluster.addresses(), cluster::stopLeader);
        }
    }
}
