package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryFixture.put;
import static io.althing.feature.registry.state.RegistryFixture.putNode;
import static io.althing.feature.registry.state.RegistryFixture.report;
import static io.althing.feature.registry.state.RegistryOperation.ANY;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class InstancesTest {
    private static final InstanceId WEB = new InstanceId("n1", "web-1");
    private static final InstanceId OTHER_WEB = new InstanceId("n2", "web-1");
    private static final CheckId CHECK = new CheckId("n1", "web-1-http");
    private static final CheckId NODE_CHECK = new CheckId("n1", "disk");

    private final RegistryFixture registry = new RegistryFixture();

    @AfterEach
    void invariantsHold() {
        registry.checkInvariants();
    }

    @Test
    void healthIsTheWorstOfItsOwnAndItsNodesChecks() {
        registry.done(putNode("n1"), putNode("n2"), put("web", WEB, 0), put("web", OTHER_WEB, 0));
        registry.done(put(CHECK, "web-1", Health.PASSING), put(NODE_CHECK, "", Health.PASSING));
        assertThat(registry.instance(WEB).health()).isEqualTo(Health.PASSING);

        registry.done(report(CHECK, Health.WARNING));
        assertThat(registry.instance(WEB).health()).isEqualTo(Health.WARNING);

        long revision = registry.done(report(NODE_CHECK, Health.CRITICAL));
        assertThat(registry.instance(WEB).health()).isEqualTo(Health.CRITICAL);
        assertThat(registry.instance(WEB).isAvailable()).isFalse();
        assertThat(registry.instance(OTHER_WEB).health()).isEqualTo(Health.PASSING);
        assertThat(registry.view().revisionOfService("web")).isEqualTo(revision);
        assertThat(registry.view().revisionOfChecks()).isEqualTo(revision);

        registry.done(new RegistryOperation.DeleteCheck(NODE_CHECK, ANY));
        assertThat(registry.instance(WEB).health()).isEqualTo(Health.WARNING);
        registry.done(new RegistryOperation.DeleteCheck(CHECK, ANY));
        assertThat(registry.instance(WEB).health()).isEqualTo(Health.PASSING);
    }

    @Test
    void anInstanceWithoutAnAddressFollowsThatOfItsNode() {
        registry.done(putNode("n1"), put("web", WEB, 0));
        assertThat(registry.instance(WEB).host()).isEqualTo("10.0.0.1");

        registry.done(new RegistryOperation.PutNode(RegistryFixture.node("n1", "10.0.0.2"), ANY));
        assertThat(registry.instance(WEB).host()).isEqualTo("10.0.0.2");
    }

    @Test
    void anEqualRegistrationChangesNothing() {
        var check = put(CHECK, "web-1", Health.WARNING);
        long revision = registry.done(putNode("n1"), put("web", WEB, 0, "a", "b"), check);

        assertThat(registry.done(putNode("n1"), put("web", WEB, 0, "a", "b"), check))
                .isEqualTo(revision);
        assertThat(registry.done(new RegistryOperation.SetState(WEB, InstanceState.UP)))
                .isEqualTo(revision);
        assertThat(registry.store.keys(RegistryModule.NUMBER).revision()).isEqualTo(revision);
    }

    @Test
    void theRevisionOfAServiceKeepsGrowingWhenItsLastInstanceIsRemoved() {
        registry.done(putNode("n1"), putNode("n2"), put("web", WEB, 0, "a"), put("web", OTHER_WEB, 0, "a", "b"));
        assertThat(registry.view().services()).containsEntry("web", new TreeSet<>(Set.of("a", "b")));

        registry.done(new RegistryOperation.DeleteInstance(OTHER_WEB, ANY));
        assertThat(registry.view().services()).containsEntry("web", new TreeSet<>(Set.of("a")));

        long revision = registry.done(new RegistryOperation.DeleteNode("n1", ANY));
        assertThat(registry.view().services()).isEmpty();
        assertThat(registry.view().revisionOfService("web")).isEqualTo(revision);
        assertThat(registry.view().revisionOfServices()).isEqualTo(revision);
        assertThat(registry.view().revisionOfNode("n1")).isEqualTo(revision);
    }

    @Test
    void anInstanceLeavesWithItsOwnersLease() {
        registry.done(putNode("n1"));
        long lease = registry.grantLease(7);
        registry.done(put("web", WEB, lease), put(CHECK, "web-1", Health.PASSING));
        assertThat(registry.instance(WEB).lease()).isEqualTo(lease);

        registry.expire(lease);

        assertThat(registry.find(WEB)).isNull();
        assertThat(registry.view().checks()).isEmpty();
        assertThat(registry.view().instancesOn("n1")).isEmpty();
    }
}
