package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryFixture.node;
import static io.althing.feature.registry.state.RegistryFixture.put;
import static io.althing.feature.registry.state.RegistryFixture.report;
import static io.althing.feature.registry.state.RegistryOperation.ANY;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Random operations on few names, so that they meet in all ways.
class RandomOperationsTest {
    private static final int RUNS = 20 * Integer.getInteger("althing.effort", 1);

    private Random random = new Random(1);

    @Test
    void invariantsHoldAfterEachRequest() {
        for (int i = 0; i < RUNS; i++) {
            long seed = random.nextLong();
            assertThatCode(() -> run(seed)).as("seed " + seed).doesNotThrowAnyException();
        }
    }

    @Test
    void anOverdueCheckGetsATimerWhenItsInstanceMovesToAnotherService() {
        run(-4466218465093922794L);
    }

    private void run(long seed) {
        random = new Random(seed);
        var registry = new RegistryFixture();
        for (int i = 0; i < 300; i++) {
            if (i == 150) {
                registry.apply(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST));
            }
            if (random.nextInt(5) == 0) {
                endLease(registry);
            } else {
                registry.grantLease(1 + random.nextInt(20));
                var operations = new ArrayList<RegistryOperation>();
                for (int j = random.nextInt(4); j >= 0; j--) {
                    operations.add(operation());
                }
                registry.send(operations.toArray(RegistryOperation[]::new));
            }
            registry.checkInvariants();
        }
    }

    private void endLease(RegistryFixture registry) {
        var leases = new TreeSet<Long>();
        for (var pair : registry.store.keys(RegistryModule.NUMBER).range(RegistryFixture.ALL_KEYS, 10_000)) {
            leases.add(pair.lease());
        }
        leases.remove(0L);
        if (!leases.isEmpty()) {
            long lease = List.copyOf(leases).get(random.nextInt(leases.size()));
            registry.apply(
                    random.nextInt(4) == 0
                            ? new Command.RevokeLease(lease)
                            : new Command.ExpireLeases(1, List.of(lease)));
        }
    }

    private RegistryOperation operation() {
        var instance = new InstanceId(nodeName(), name("i", 12, MemberCheck.INSTANCE));
        var check = new CheckId(nodeName(), name("c", 6, MemberCheck.NAME));
        long lease = random.nextInt(3) == 0 ? 0 : 1 + random.nextInt(20);
        return switch (random.nextInt(20)) {
            case 0, 1, 2 -> new RegistryOperation.PutNode(node(nodeName(), "10.0.0." + random.nextInt(3)), ANY);
            case 3 -> random.nextInt(8) == 0 ? new RegistryOperation.DeleteNode(nodeName(), ANY) : operation();
            case 4, 5, 6, 7, 8 -> put(one(new String[] {"s", "S"}), instance, lease, "t" + random.nextInt(3));
            case 9 ->
                random.nextInt(4) == 0
                        ? new RegistryOperation.LoseOwner(lease)
                        : new RegistryOperation.DeleteInstance(instance, ANY);
            case 10 ->
                random.nextBoolean()
                        ? new RegistryOperation.SetState(instance, one(InstanceState.values()))
                        : new RegistryOperation.OverrideState(instance, one(InstanceState.values()));
            case 11, 12, 13 -> put(check, random.nextInt(3) == 0 ? "" : instance.name(), health(), definition());
            case 14 -> new RegistryOperation.DeleteCheck(check, ANY);
            case 15, 16, 17 -> report(check, health());
            case 18 -> new RegistryOperation.LinkLease(lease, check.node(), List.of(check.name()));
            default -> new RegistryOperation.ConfirmDrain(instance, random.nextInt(3));
        };
    }

    private CheckDefinition definition() {
        if (random.nextInt(8) == 0) {
            return MemberCheck.passing("").definition();
        }
        return RegistryFixture.definition(one(CheckKind.values()), Duration.ofMinutes(random.nextInt(2)));
    }

    /// One of `count` names, of which one has a meaning for the registry.
    private String name(String prefix, int count, String special) {
        int number = random.nextInt(count);
        return number == 0 ? special : (number % 2 == 0 ? prefix : prefix.toUpperCase(Locale.ROOT)) + number;
    }

    private String nodeName() {
        return one(new String[] {"n", "N"});
    }

    private Health health() {
        return one(Health.values());
    }

    private <T> T one(T[] all) {
        return all[random.nextInt(all.length)];
    }
}
