package io.althing.feature.registry.simulation;

import io.althing.feature.registry.service.healthcheck.CheckProbes;
import io.althing.feature.registry.service.healthcheck.NodeRegistration;
import io.althing.feature.registry.service.healthcheck.probe.CheckResult;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.Node;
import io.althing.node.Member;
import io.althing.platform.concurrent.Background;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Simulates the targets of the health checks that members run; the targets fail and recover. It
/// also simulates a client that registers these checks and the checks of the members themselves. At
/// the end, each check must show the real state of its target.
final class SimulatedTargets implements CheckProbes {
    private static final long MILLI = 1_000_000;
    private static final int TARGETS = 6;
    private static final String NODE = "probed";

    /// The node of a member that was removed from the cluster.
    private static final String FORMER_MEMBER = "former";

    /// The labels of the members' nodes. Only [MemberNode] registers them, so they show that it has
    /// written the node.
    private static final SortedMap<String, String> LABELS = new TreeMap<>(Map.of("rack", "a"));

    private final WorkloadContext context;
    private final SimScheduler scheduler;
    private final RandomGenerator random;
    private final BiConsumer<RegistryRequest, Runnable> client;
    private final Set<String> failedPorts = new TreeSet<>();
    private final Set<String> nodes = new TreeSet<>();
    private boolean isActive;
    private boolean isChanging;

    /// The time after which the set of checks to run no longer changes. Each change makes all
    /// members reassign the checks, which would hide a missed takeover.
    private long lastRegistrationNanos;

    /// @param client sends a request, and then runs a task regardless of the outcome
    SimulatedTargets(WorkloadContext context, RandomGenerator random, BiConsumer<RegistryRequest, Runnable> client) {
        this.context = context;
        this.scheduler = context.scheduler();
        this.random = random;
        this.client = client;
    }

    void start() {
        isActive = context.conditions().registryClients() > 0 && random.nextBoolean();
        isChanging = isActive;
        if (isChanging) {
            lastRegistrationNanos =
                    random.nextLong(Math.max(1, context.conditions().safetyNanos()));
            change();
        }
    }

    /// Returns the node registration of a member. Only some members serve Consul's API, and only
    /// the first member has clients.
    NodeRegistration registrationAt(SimMember member) {
        var registration = new NodeRegistration(() -> true);
        if (hasNode(member)) {
            registration.enable("", LABELS);
        }
        if (member.equals(context.cluster().members().getFirst())) {
            Background.logFailure(registration.request());
        }
        return registration;
    }

    private boolean hasNode(SimMember member) {
        return isActive && member.id.value() % 2 == 1;
    }

    private void change() {
        if (context.recorder().isClosed()) {
            // Change all targets once more, so that each check is correct only if a member still runs it.
            for (int i = 0; i < TARGETS; i++) {
                toggle(i);
            }
            isChanging = false;
        } else {
            toggle(random.nextInt(TARGETS));
            client.accept(request(), () -> scheduler.after(random.nextLong(800 * MILLI), this::change));
        }
    }

    private void toggle(int number) {
        String port = Integer.toString(number + 1);
        if (!failedPorts.remove(port)) {
            failedPorts.add(port);
        }
    }

    private RegistryRequest request() {
        int port = random.nextInt(TARGETS) + 1;
        var id = new CheckId(NODE, "tcp" + port);
        String member = "m" + (random.nextInt(context.cluster().size()) + 1);
        return switch (scheduler.nowNanos() < lastRegistrationNanos ? random.nextInt(10) : random.nextInt(2, 4)) {
            case 0 -> RegistryRequest.of(new RegistryOperation.DeleteCheck(id, RegistryOperation.ANY));
            case 1 -> register(tcp(new CheckId(member, "loopback"), "127.0.0.1:" + port));
            case 2 -> registerMember(random.nextBoolean() ? FORMER_MEMBER : member);
            // Report a failed member, as the leader would. Most runs are too short for that to happen.
            case 3 -> {
                var failed = new RegistryOperation.ReportHealth(
                        new CheckId(member, MemberCheck.NAME), Health.CRITICAL, MemberCheck.FAILED);
                yield registerMember(member, failed);
            }
            default -> register(tcp(id, "10.1.0.1:" + port));
        };
    }

    private Check tcp(CheckId id, String target) {
        Duration second = Duration.ofSeconds(1);
        int failures = random.nextInt(1, 3);
        var definition = new CheckDefinition(
                CheckKind.TCP, target, Collections.emptySortedMap(), second, second, 1, 1, failures, Duration.ZERO, "");
        return new Check(id, "", "", random.nextBoolean() ? Health.PASSING : Health.CRITICAL, "", "", definition);
    }

    private RegistryRequest registerMember(String name, RegistryOperation... more) {
        var instance = new Instance(
                new InstanceId(name, MemberCheck.INSTANCE),
                MemberCheck.INSTANCE,
                "",
                1,
                List.of(),
                Collections.emptySortedMap(),
                Collections.emptySortedMap(),
                1,
                1,
                false);
        List<RegistryOperation> operations =
                new ArrayList<>(register(MemberCheck.passing(name)).operations());
        operations.add(new RegistryOperation.PutInstance(instance, InstanceState.UP, 0, RegistryOperation.ANY));
        Collections.addAll(operations, more);
        return new RegistryRequest(operations);
    }

    private RegistryRequest register(Check check) {
        String name = check.id().node();
        nodes.add(name);
        var node = new Node(name, "", "10.1.0.1", Collections.emptySortedMap(), Collections.emptySortedMap());
        return RegistryRequest.of(
                new RegistryOperation.PutNode(node, RegistryOperation.ANY),
                new RegistryOperation.PutCheck(check, RegistryOperation.ANY));
    }

    @Override
    public void run(String owner, CheckDefinition definition, Consumer<CheckResult> reply) {
        var result = new CheckResult(healthOf(definition), "TCP connect " + definition.target());
        scheduler.after(
                random.nextLong(random.nextInt(10) == 0 ? 1_000 * MILLI : 20 * MILLI), () -> reply.accept(result));
    }

    private Health healthOf(CheckDefinition definition) {
        String port = definition.target().substring(definition.target().indexOf(':') + 1);
        return failedPorts.contains(port) ? Health.CRITICAL : Health.PASSING;
    }

    /// Returns the nodes that may have checks. Members keep renewing their leases for running
    /// checks until these nodes are deleted.
    Set<String> nodes() {
        return nodes;
    }

    /// Returns the problems that the checks still have in a member's state, or an empty list if
    /// there are none.
    List<String> faults(Member member) {
        if (isChanging) {
            return List.of("a client still waits for a response");
        }
        var view = new RegistryView(member.store().keys(RegistryModule.NUMBER));
        var ofChecks = nodes.stream()
                .flatMap(node -> view.checks(node).stream())
                .map(Registered::value)
                .filter(check -> !view.isFlapping(check.id()) && check.health() != expected(check, member))
                .map(check -> check.id() + " is " + check.health() + ": " + check.output());
        return Stream.concat(ofChecks, faultsOfNodes(view, member)).toList();
    }

    /// Returns the problems with the members' nodes. Once any member is registered, every running
    /// member that serves Consul's API must be registered, and no former member may be.
    private Stream<String> faultsOfNodes(RegistryView view, Member leader) {
        List<String> listed = view.instances(MemberCheck.INSTANCE).stream()
                .map(each -> each.value().definition().id().node())
                .toList();
        var missing = context.cluster().currentMembers().stream()
                .filter(each -> each.isUp() && hasNode(each) && !listed.isEmpty())
                .map(each -> each.member().status().name())
                .filter(name -> !listed.contains(name) || !hasLabels(view.node(name)))
                .map(name -> "the node of " + name + " is not as its member registers it");
        var former = listed.stream()
                .filter(name ->
                        leader.members().stream().noneMatch(each -> each.name().equals(name)))
                .map(name -> name + " is listed, but is no member");
        return Stream.concat(missing, former);
    }

    private static boolean hasLabels(@Nullable Registered<Node> node) {
        return node != null && node.value().labels().equals(LABELS);
    }

    private Health expected(Check check, Member member) {
        String node = check.id().node();
        boolean isNamed = member.members().stream().anyMatch(each -> each.name().equals(node));
        boolean isUp = context.cluster().currentMembers().stream()
                .anyMatch(each -> each.isUp() && each.member().status().name().equals(node));
        if (MemberCheck.is(check)) {
            return isNamed && isUp ? Health.PASSING : Health.CRITICAL;
        }
        // A check of a loopback address can be run only by the member of its node.
        return isNamed && !isUp ? Health.CRITICAL : healthOf(check.definition());
    }
}
