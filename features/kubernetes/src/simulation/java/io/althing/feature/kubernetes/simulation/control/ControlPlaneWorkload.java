package io.althing.feature.kubernetes.simulation.control;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.controller.ControllerSettings;
import io.althing.feature.kubernetes.controller.RootCertificate;
import io.althing.feature.kubernetes.simulation.member.SimulatedServices;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.cluster.SimMember;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A simulator workload that runs the real controllers and the real scheduler with simulated users
/// and nodes. One node may be down until the faults are healed. A run ends only when the
/// controllers have done all their work.
public final class ControlPlaneWorkload implements Workload {
    private static final long STEP_NANOS_MAX = 500_000_000;
    private static final long CONVERGENCE_NANOS = TimeUnit.SECONDS.toNanos(100);

    /// The cache holds only about three objects, so that most reads go to the store.
    private static final ControllerSettings SETTINGS = new ControllerSettings(
            Set.copyOf(ControllerSettings.NAMES),
            Duration.ofSeconds(SimulatedNodes.LEASE_SECONDS),
            64,
            32 << 10,
            16 << 20);

    private final WorkloadContext context;
    private final RandomGenerator random;
    private final SimulatedServices services;
    private final SimulatedOperators operators;
    private final LeaderTerms terms;
    private final List<String> nodes;
    private final long nodeFailureNanos;
    private long calmNanos = Long.MAX_VALUE;
    private boolean isOver;

    public ControlPlaneWorkload(WorkloadContext context) {
        this.context = context;
        this.random = context.scheduler().randomness().of("kubernetes-control-plane", 0);
        this.services = new SimulatedServices(context.scheduler());
        this.operators = new SimulatedOperators(random);
        this.terms = new LeaderTerms(context.scheduler());
        this.nodes = IntStream.range(0, context.conditions().kubernetesNodes())
                .mapToObj(number -> "node-" + number)
                .toList();
        this.nodeFailureNanos = random.nextLong(context.conditions().safetyNanos());
    }

    @Override
    public <T> @Nullable T provide(Class<T> type, SimMember member) {
        if (type == ObjectApis.class) {
            return type.cast(terms.observe(services.of(member)));
        } else if (type == RootCertificate.class) {
            return type.cast((RootCertificate) () -> completedFuture("certificate"));
        }
        return type == ControllerSettings.class ? type.cast(SETTINGS) : services.provide(type, member);
    }

    @Override
    public void start() {
        context.scheduler().after(random.nextLong(STEP_NANOS_MAX), () -> {
            context.recorder().anyMember(random).ifPresent(this::step);
            if (!isOver) {
                start();
            }
        });
    }

    private void step(SimMember member) {
        var view = new ClientView(services.of(member).local(), services.client(member));
        long nowNanos = context.scheduler().nowNanos();
        long nowMillis = member.member().clusterClock().millis();
        boolean isCalm = calmNanos != Long.MAX_VALUE;
        SimulatedNodes.step(
                view, !isCalm && nowNanos > nodeFailureNanos ? nodes.subList(1, nodes.size()) : nodes, nowMillis);
        if (!isCalm) {
            operators.step(view, nowMillis);
        } else if (context.cluster().leader().orElse(null) instanceof SimMember leader) {
            Optional<String> open =
                    Convergence.openWork(new ClientView(services.of(leader).local(), services.client(leader)));
            isOver = open.isEmpty();
            if (open.isPresent() && nowNanos - calmNanos > CONVERGENCE_NANOS) {
                throw new AssertionError("the controllers do not converge: " + open.get());
            }
        }
    }

    @Override
    public void calm() {
        calmNanos = context.scheduler().nowNanos();
    }

    @Override
    public boolean isOver() {
        return isOver || !context.conditions().controllers();
    }

    @Override
    public long check() {
        return new ControllerCheck(context.history(ObjectState.NUMBER), terms, operators.deleted).run();
    }
}
