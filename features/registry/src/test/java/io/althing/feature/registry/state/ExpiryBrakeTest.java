package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryFixture.definition;
import static io.althing.feature.registry.state.RegistryFixture.put;
import static io.althing.feature.registry.state.RegistryFixture.putNode;
import static io.althing.feature.registry.state.RegistryFixture.report;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.store.command.Command;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ExpiryBrakeTest {
    private final RegistryFixture registry = new RegistryFixture();

    @AfterEach
    void invariantsHold() {
        registry.checkInvariants();
    }

    private static InstanceId id(int number) {
        return new InstanceId("n1", "web-" + number);
    }

    private static CheckId check(int number) {
        return new CheckId("n1", "web-" + number);
    }

    /// Each with a lease of its own, from 1 on.
    private void register(int instances) {
        registry.done(putNode("n1"));
        for (int i = 1; i <= instances; i++) {
            registry.done(put("web", id(i), registry.grantLease(i)));
        }
    }

    private List<ServiceInstance> instances() {
        return registry.view().instances("web").stream().map(Registered::value).toList();
    }

    private long overdue() {
        return instances().stream().filter(ServiceInstance::isOverdue).count();
    }

    private void endWindow() {
        var pair = RegistryTables.LOSSES.row(registry.store.keys(RegistryModule.NUMBER), "web");
        assertThat(pair).isNotNull();
        registry.expire(pair.lease());
    }

    @Test
    void aSmallServiceLosesAllThatExpire() {
        register(5);
        for (int i = 1; i <= 5; i++) {
            registry.expire(i);
        }
        assertThat(instances()).isEmpty();
    }

    @Test
    void aServiceLosesAThirdAtOnceAndTheOthersSlowly() {
        register(30);
        for (int i = 1; i <= 30; i++) {
            registry.expire(i);
        }
        assertThat(instances()).hasSize(20).allMatch(ServiceInstance::isOverdue).allMatch(ServiceInstance::isAvailable);

        endWindow();
        assertThat(instances()).hasSize(17);

        registry.done(put("web", id(30), registry.grantLease(100)));
        assertThat(registry.instance(id(30)).isOverdue()).isFalse();
        for (int i = 0; i < 6; i++) {
            endWindow();
        }
        assertThat(instances()).containsExactly(registry.instance(id(30)));
        endWindow();
        registry.expire(100);
        assertThat(instances()).isEmpty();
    }

    @Test
    void aRevokedLeaseIsNoExpiry() {
        register(30);
        for (int i = 1; i <= 30; i++) {
            registry.apply(new Command.RevokeLease(i));
        }
        assertThat(instances()).isEmpty();
    }

    @Test
    void checksStayGoodWhenTooManyMissTheirTime() {
        register(9);
        for (int i = 1; i <= 9; i++) {
            registry.done(put(check(i), "web-" + i, Health.PASSING, definition(CheckKind.TTL, Duration.ZERO)));
        }
        for (int i = 1; i <= 9; i++) {
            registry.expire(registry.view().ttlLease(check(i)));
        }
        assertThat(overdue()).isEqualTo(4);
        assertThat(instances()).filteredOn(ServiceInstance::isAvailable).hasSize(4);
        assertThat(registry.view().ttlLease(check(9))).isZero();

        registry.done(report(check(9), Health.PASSING));
        assertThat(registry.instance(id(9)).isOverdue()).isFalse();
        assertThat(registry.view().ttlLease(check(9))).isNotZero();

        for (int i = 0; i < 3; i++) {
            endWindow();
        }
        assertThat(instances()).filteredOn(ServiceInstance::isAvailable).containsExactly(registry.instance(id(9)));
    }
}
