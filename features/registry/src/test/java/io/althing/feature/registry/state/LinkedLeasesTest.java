package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryFixture.put;
import static io.althing.feature.registry.state.RegistryFixture.putNode;
import static io.althing.feature.registry.state.RegistryFixture.report;
import static io.althing.feature.registry.state.RegistryOperation.ANY;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.store.command.Command;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LinkedLeasesTest {
    private static final InstanceId WEB = new InstanceId("n1", "web-1");
    private static final CheckId CHECK = new CheckId("n1", "web-1-http");

    private final RegistryFixture registry = new RegistryFixture();
    private final long lease = registry.grantLease(7);

    @BeforeEach
    void registerCheck() {
        registry.done(putNode("n1"), put("web", WEB, 0), put(CHECK, "web-1", Health.PASSING));
    }

    @AfterEach
    void invariantsHold() {
        registry.checkInvariants();
    }

    private static RegistryOperation link(long lease, String... checks) {
        return new RegistryOperation.LinkLease(lease, "n1", List.of(checks));
    }

    @Test
    void aLeaseEndsWithItsCheck() {
        registry.done(link(lease, CHECK.name()), report(CHECK, Health.WARNING));
        assertThat(registry.hasLease(lease)).isTrue();

        registry.done(report(CHECK, Health.CRITICAL));
        assertThat(registry.hasLease(lease)).isFalse();
        assertThat(registry.refusal(link(lease, CHECK.name()))).isEqualTo(RegistryResponse.Reason.NO_SUCH_LEASE);
        assertThat(registry.refusal(link(registry.grantLease(8), CHECK.name())))
                .isEqualTo(RegistryResponse.Reason.CHECK_IS_CRITICAL);
    }

    @Test
    void aLeaseEndsWhenItsCheckIsRemoved() {
        registry.done(link(lease, CHECK.name()));
        registry.done(new RegistryOperation.DeleteInstance(WEB, ANY));
        assertThat(registry.hasLease(lease)).isFalse();
    }

    @Test
    void aDeletedNodeTakesInstancesChecksAndLeasesWithIt() {
        registry.done(link(lease));
        registry.done(new RegistryOperation.DeleteNode("n1", ANY));

        assertThat(registry.hasLease(lease)).isFalse();
        assertThat(registry.view().nodes()).isEmpty();
        assertThat(registry.view().instances("web")).isEmpty();
        assertThat(registry.view().checks()).isEmpty();
    }

    @Test
    void aChainOfLeasesEnds() {
        int length = 3_000;
        for (int i = 0; i < length; i++) {
            var id = new InstanceId("n1", "chain-" + i);
            var check = new CheckId("n1", id.name());
            long owner = i == 0 ? lease : 1_000 + i;
            long next = registry.grantLease(1_001 + i);
            registry.done(put("chain", id, owner), put(check, id.name(), Health.PASSING), link(next, check.name()));
        }
        registry.apply(new Command.RevokeLease(lease));

        assertThat(registry.view().instances("chain")).isEmpty();
        assertThat(registry.hasLease(1_000 + length)).isFalse();
    }
}
