package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.Node;
import org.junit.jupiter.api.Test;

class SharedNodeTest {
    private static final String NODE = "nacos-web";
    private static final InstanceId FIRST = new InstanceId(NODE, "first");
    private static final InstanceId SECOND = new InstanceId(NODE, "second");
    private static final RegistryOperation SHARED =
            new RegistryOperation.PutNode(Node.shared(NODE), RegistryOperation.ANY);
    private static final RegistryOperation DELETE_FIRST =
            new RegistryOperation.DeleteInstance(FIRST, RegistryOperation.ANY);

    private final RegistryFixture registry = new RegistryFixture();

    @Test
    void itIsRemovedWithItsLastInstance() {
        registry.done(SHARED, put("web", FIRST, 0), put("web", SECOND, registry.grantLease(7)));
        registry.done(DELETE_FIRST);
        assertThat(registry.view().node(NODE)).isNotNull();
        registry.expire(7);
        assertThat(registry.view().node(NODE)).isNull();
        registry.done(SHARED, put("web", FIRST, 0));
        registry.done(DELETE_FIRST);
        assertThat(registry.view().node(NODE)).isNull();
        registry.checkInvariants();
    }

    @Test
    void theCleanUpAfterARefusalKeepsANodeThatAnotherInstanceUses() {
        registry.done(SHARED, put("web", FIRST, 0));
        registry.done(new RegistryOperation.DeleteNode(NODE, RegistryOperation.DeleteNode.IF_EMPTY_SHARED));
        assertThat(registry.find(FIRST)).isNotNull();
    }

    @Test
    void oneRequestCanReplaceItsOnlyInstance() {
        registry.done(SHARED, put("web", FIRST, 0));
        registry.done(DELETE_FIRST, put("web", SECOND, 0));
        assertThat(registry.find(SECOND)).isNotNull();
    }

    @Test
    void aNodeWithAnAddressOrACheckStays() {
        registry.done(RegistryFixture.putNode(NODE), put("web", FIRST, 0));
        registry.done(DELETE_FIRST);
        assertThat(registry.view().node(NODE)).isNotNull();
        registry.done(SHARED, put("web", FIRST, 0), put(new CheckId(NODE, "disk"), "", Health.PASSING));
        registry.done(DELETE_FIRST);
        assertThat(registry.view().node(NODE)).isNotNull();
    }
}
