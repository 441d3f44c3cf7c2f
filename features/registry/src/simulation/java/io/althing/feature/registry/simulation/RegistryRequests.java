package io.althing.feature.registry.simulation;

import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/// Generates the requests of one owner of service instances.
final class RegistryRequests {
    static final List<String> NODES = List.of("n0", "n1");
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(3);

    private static final int INSTANCES = 3;

    /// No owner has this lease.
    private static final long OTHER_LEASE = 1;

    private final RandomGenerator random;
    private final long lease;
    private final String node;
    private final List<String> names = new ArrayList<>();
    private long lastOutput;

    RegistryRequests(int client, long lease, RandomGenerator random) {
        this.random = random;
        this.lease = lease;
        this.node = NODES.get(client % NODES.size());
        for (int i = 0; i < INSTANCES; i++) {
            names.add(client + "-" + i);
        }
    }

    /// Returns the names of the checks. Each instance has one check, which has the same name as the
    /// instance.
    List<String> checks() {
        return Collections.unmodifiableList(names);
    }

    CheckId check(String name) {
        return new CheckId(node, name);
    }

    private InstanceId instance(String name) {
        return new InstanceId(node, name);
    }

    private String one() {
        return names.get(random.nextInt(names.size()));
    }

    /// Returns the request that registers the node with all instances and checks. The last instance
    /// has no lease, and is removed when its check stays critical.
    RegistryRequest register() {
        List<RegistryOperation> operations = new ArrayList<>();
        operations.add(putNode());
        for (String name : names) {
            boolean isPermanent = name.equals(names.getLast());
            operations.add(put(name, isPermanent ? 0 : lease));
            operations.add(putCheck(name, isPermanent ? Duration.ofSeconds(1) : Duration.ZERO));
            operations.add(new RegistryOperation.ReportHealth(check(name), Health.PASSING, output()));
        }
        return new RegistryRequest(operations);
    }

    private RegistryOperation putNode() {
        String address = "10.0.0." + random.nextInt(3);
        return new RegistryOperation.PutNode(
                new Node(node, "", address, Collections.emptySortedMap(), Collections.emptySortedMap()),
                RegistryOperation.ANY);
    }

    private RegistryOperation put(String name, long owner) {
        Instance instance = new Instance(
                instance(name),
                random.nextInt(8) == 0 ? "db" : "web",
                "",
                80,
                List.of("t" + random.nextInt(3)),
                Collections.emptySortedMap(),
                Collections.emptySortedMap(),
                1,
                1,
                false);
        return new RegistryOperation.PutInstance(instance, InstanceState.UP, owner, RegistryOperation.ANY);
    }

    private RegistryOperation putCheck(String name, Duration deregisterAfter) {
        CheckDefinition definition = new CheckDefinition(
                CheckKind.TTL,
                "",
                Collections.emptySortedMap(),
                CHECK_INTERVAL,
                Duration.ZERO,
                1,
                1,
                1,
                deregisterAfter,
                "");
        return new RegistryOperation.PutCheck(
                new Check(check(name), "", name, Health.PASSING, "", "", definition), RegistryOperation.ANY);
    }

    private String output() {
        return node + " " + lease + " " + ++lastOutput;
    }

    RegistryRequest report(String name, Health health) {
        return RegistryRequest.of(new RegistryOperation.ReportHealth(check(name), health, output()));
    }

    RegistryRequest link(long session) {
        return RegistryRequest.of(new RegistryOperation.LinkLease(session, node, List.of(names.getFirst())));
    }

    RegistryRequest change() {
        return switch (random.nextInt(6)) {
            case 0 -> RegistryRequest.of(putNode());
            case 1 -> RegistryRequest.of(put(names.getFirst(), lease));
            case 2 ->
                RegistryRequest.of(
                        put(RegistryObservations.REFUSED, lease),
                        new RegistryOperation.DeleteCheck(check("unknown"), RegistryOperation.ANY));
            case 3 -> RegistryRequest.of(new RegistryOperation.SetState(instance(one()), InstanceState.DRAINING));
            // Act as another owner, who must not be able to remove the instance.
            case 4 -> RegistryRequest.of(new RegistryOperation.DeleteOwnInstance(instance(one()), OTHER_LEASE));
            default -> RegistryRequest.of(new RegistryOperation.ConfirmDrain(instance(one()), random.nextInt(3)));
        };
    }

    RegistryRequest drain(InstanceState state) {
        return RegistryRequest.of(
                random.nextInt(3) == 0
                        ? new RegistryOperation.OverrideState(instance(one()), state)
                        : new RegistryOperation.SetState(instance(one()), state));
    }

    RegistryRequest leave() {
        return switch (random.nextInt(3)) {
            case 0 -> RegistryRequest.of(new RegistryOperation.LoseOwner(lease));
            case 1 -> RegistryRequest.of(new RegistryOperation.DeleteOwnInstance(instance(names.getFirst()), lease));
            default ->
                new RegistryRequest(names.stream()
                        .<RegistryOperation>map(
                                name -> new RegistryOperation.DeleteInstance(instance(name), RegistryOperation.ANY))
                        .toList());
        };
    }
}
