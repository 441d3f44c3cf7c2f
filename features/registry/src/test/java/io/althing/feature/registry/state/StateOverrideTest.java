package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryFixture.put;
import static io.althing.feature.registry.state.RegistryFixture.putNode;
import static io.althing.feature.registry.state.RegistryOperation.ANY;
import static io.althing.feature.registry.state.model.InstanceState.DOWN;
import static io.althing.feature.registry.state.model.InstanceState.DRAINING;
import static io.althing.feature.registry.state.model.InstanceState.UP;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.store.command.Command;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// How long an instance stays out of use after an operator has drained it.
class StateOverrideTest {
    private static final InstanceId WEB = new InstanceId("n1", "web-1");
    private static final long LEASE = 7;

    private final RegistryFixture registry = new RegistryFixture();

    @BeforeEach
    void drain() {
        registry.done(putNode("n1"), put("web", WEB, registry.grantLease(LEASE)));
        registry.done(new RegistryOperation.OverrideState(WEB, DRAINING));
    }

    @AfterEach
    void invariantsHold() {
        registry.checkInvariants();
    }

    private InstanceState registerAgain() {
        registry.done(put("web", WEB, 0));
        return registry.instance(WEB).state();
    }

    private long timer() {
        var keys = registry.store.keys(RegistryModule.NUMBER);
        return Objects.requireNonNull(RegistryTables.OVERRIDES.row(keys, new RegistryTables.InstanceKey("web", WEB)))
                .lease();
    }

    @Test
    void onlyAnOperatorTakesTheInstanceBack() {
        registry.done(new RegistryOperation.ConfirmDrain(WEB, 3), new RegistryOperation.SetState(WEB, UP));
        assertThat(registerAgain()).isEqualTo(DRAINING);
        assertThat(registry.view().drainConfirmations(WEB)).containsExactly(3L);

        registry.done(new RegistryOperation.OverrideState(WEB, UP));
        assertThat(registerAgain()).isEqualTo(UP);
    }

    @Test
    void theOwnerCanDrainAnInstanceThatIsDown() {
        registry.done(new RegistryOperation.OverrideState(WEB, DOWN), new RegistryOperation.SetState(WEB, DRAINING));

        assertThat(registry.instance(WEB).state()).isEqualTo(DRAINING);
        assertThat(registerAgain()).isEqualTo(DOWN);
    }

    @Test
    void theDrainOutlastsAnExpiry() {
        registry.expire(LEASE);
        long timer = timer();

        assertThat(registerAgain()).isEqualTo(DRAINING);
        assertThat(registry.hasLease(timer)).isFalse();
    }

    @Test
    void theDrainOutlastsALostConnection() {
        registry.done(new RegistryOperation.LoseOwner(LEASE));

        assertThat(registry.find(WEB)).isNull();
        assertThat(registry.hasLease(LEASE)).isFalse();
        assertThat(registerAgain()).isEqualTo(DRAINING);
    }

    @Test
    void theDrainOfALostInstanceIsForgottenInTheEnd() {
        registry.expire(LEASE);
        registry.expire(timer());

        assertThat(registerAgain()).isEqualTo(UP);
    }

    @Test
    void theDrainEndsWithADeregistration() {
        registry.done(new RegistryOperation.DeleteInstance(WEB, ANY));

        assertThat(registerAgain()).isEqualTo(UP);
    }

    @Test
    void theDrainEndsWhenTheOwnerRevokesItsLease() {
        registry.apply(new Command.RevokeLease(LEASE));

        assertThat(registerAgain()).isEqualTo(UP);
    }
}
