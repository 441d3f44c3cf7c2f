package io.althing.cli.migrate.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.api.v1.Instance;
import io.althing.api.v1.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConsulServicesTest {
    @Test
    void aServiceThatConsulCouldNotListIsNotCopied() {
        var scope = new BridgeScope("mark", "", Duration.ofSeconds(120));
        List<String> omitted = new ArrayList<>();
        for (String name : List.of("web", "team/web", "team//web", "team/..")) {
            var listed = ServiceInstance.newBuilder()
                    .setInstance(Instance.newBuilder().setService(name))
                    .build();
            var found = new ConsulServices().fromCluster(listed, false, scope, (_, example) -> omitted.add(example));
            assertThat(found.isEmpty()).as(name).isEqualTo(omitted.contains(name));
        }
        assertThat(omitted).containsExactly("team//web", "team/..");
    }
}
