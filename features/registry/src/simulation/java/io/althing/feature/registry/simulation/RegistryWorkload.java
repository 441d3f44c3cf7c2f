package io.althing.feature.registry.simulation;

import io.althing.feature.registry.service.healthcheck.CheckMetrics;
import io.althing.feature.registry.service.nativeapi.Subscribers;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.node.Outcome;
import io.althing.node.membership.FeatureGate;
import io.althing.platform.feature.Features;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.check.Checks;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.script.SimConditions;
import io.althing.simulation.workload.RecordedRenewals;
import io.althing.simulation.workload.RequestRecorder;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.module.StateMachineModules;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Simulates owners of service instances. Each owner registers some instances on its own lease,
/// renews the lease, reports their health, changes them, and finally leaves or fails. Once in each
/// run, all owners are cut off from the cluster for a while, so that many instances expire at once.
/// Some runs also have [SimulatedTargets] and a [SimulatedDatacenter], which exercise the
/// controllers.
public final class RegistryWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final long THINK_NANOS = SECOND / 5;
    private static final int FIRST_CLIENT = 201;

    /// How long the controllers of a healed cluster may take to bring checks and copies up to date.
    private static final long SETTLING_NANOS = 90 * SECOND;

    private final WorkloadContext context;
    private final SimScheduler scheduler;
    private final RequestRecorder recorder;
    private final SimConditions simConditions;
    private final StateMachineModules modules = Features.stateMachines();
    private final RegistryObservations observations = new RegistryObservations();
    private final SimulatedTargets targets;
    private final SimulatedDatacenter datacenter;
    private long calmNanos;
    private boolean isSettled;
    private int nodesToClear;
    private long lastLease = 1L << 41;
    private long faultNanos;

    RegistryWorkload(WorkloadContext context) {
        this.context = context;
        this.scheduler = context.scheduler();
        this.recorder = context.recorder();
        this.simConditions = context.conditions();
        RandomGenerator random = scheduler.randomness().of("registry", 2);
        this.targets = new SimulatedTargets(
                context, random, (request, then) -> send(FIRST_CLIENT, request, random, _ -> then.run()));
        this.datacenter = new SimulatedDatacenter(context);
    }

    @Override
    public long check() {
        var registry =
                new RegistryCheck(context.history(RegistryModule.NUMBER), simConditions.clockDrift(), observations);
        registry.check(recorder.calls());
        return registry.checked();
    }

    /// Allows a long time for the run to end, because the registry removes some instances only
    /// minutes after their leases have expired.
    @Override
    public long endNanos() {
        return simConditions.registryClients() == 0 ? 0 : 1_200 * SECOND;
    }

    @Override
    public void start() {
        RandomGenerator random = scheduler.randomness().of("registry", 0);
        faultNanos = random.nextLong(Math.max(1, simConditions.safetyNanos()));
        for (int client = FIRST_CLIENT; client < FIRST_CLIENT + simConditions.registryClients(); client++) {
            open(client, scheduler.randomness().of("registry", client));
        }
        targets.start();
        datacenter.start();
    }

    /// Provides the simulated dependencies of the controllers. Simulated members have no
    /// subscribers, so they confirm each drain at once.
    @Override
    public <T> @Nullable T provide(Class<T> type, SimMember member) {
        return Stream.of(new Subscribers(), new CheckMetrics(), targets, targets.registrationAt(member), datacenter)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElse(null);
    }

    private boolean isCutOff() {
        long sinceNanos = recorder.nowNanos() - faultNanos;
        return sinceNanos >= 0 && sinceNanos < 5 * SECOND;
    }

    /// In most runs, deletes all nodes when the faults stop, so that the run need not wait for the
    /// last timers. The other runs do wait for them.
    @Override
    public void calm() {
        calmNanos = recorder.nowNanos();
        RandomGenerator random = scheduler.randomness().of("registry", 1);
        if (simConditions.registryClients() > 0 && random.nextInt(8) > 0) {
            observations.clears(recorder.nowNanos());
            RegistryRequests.NODES.forEach(node -> clear(node, random));
        }
    }

    /// Returns whether the run can end. It first waits until the controllers have caught up, and
    /// then deletes the nodes with their checks.
    @Override
    public boolean isOver() {
        SimMember leader = isSettled ? null : context.cluster().leader().orElse(null);
        if (leader != null) {
            List<String> faults = new ArrayList<>(targets.faults(leader.member()));
            faults.addAll(datacenter.faults(leader.member()));
            isSettled = faults.isEmpty();
            Checks.require(
                    isSettled || recorder.nowNanos() - calmNanos < SETTLING_NANOS,
                    () -> "the controllers of the registry do not catch up: " + faults);
            if (isSettled) {
                RandomGenerator random = scheduler.randomness().of("registry", 3);
                targets.nodes().forEach(node -> clear(node, random));
            }
        }
        return isSettled && nodesToClear == 0;
    }

    private void clear(String node, RandomGenerator random) {
        nodesToClear++;
        var delete = RegistryRequest.of(new RegistryOperation.DeleteNode(node, RegistryOperation.ANY));
        send(FIRST_CLIENT, delete, random, response -> {
            if (response == null) {
                clear(node, random);
            }
            nodesToClear--;
        });
    }

    /// Grants a lease after a random delay, and starts a new owner with it.
    private void open(int client, RandomGenerator random) {
        recorder.after(client, random.nextLong(SECOND), () -> {
            SimMember member = recorder.anyMember(random).orElse(null);
            if (recorder.isClosed()) {
                return;
            }
            if (member == null) {
                open(client, random);
                return;
            }
            long lease = ++lastLease;
            long ttlSeconds = random.nextLong(1, 4);
            RecordedRenewals renewals = new RecordedRenewals(ttlSeconds * SECOND);
            observations.leases().put(lease, renewals);
            long sentNanos = recorder.nowNanos();
            recorder.write(client, member, Command.GrantLease.ofSeconds(lease, ttlSeconds), List.of(), call -> {
                if (call.result() instanceof CommandResult.LeaseGranted) {
                    renewals.renewed(sentNanos, recorder.nowNanos());
                    new Owner(client, random, lease, ttlSeconds * SECOND, renewals).begin();
                } else {
                    open(client, random);
                }
            });
        });
    }

    /// Sends a request through a random member.
    ///
    /// @param then the callback for the response; it receives null if the outcome is unknown or the
    ///     request was not executed
    private void send(
            int client, RegistryRequest request, RandomGenerator random, Consumer<@Nullable RegistryResponse> then) {
        Command command = request.command();
        SimMember member = recorder.anyMember(random).orElse(null);
        if (member == null
                || FeatureGate.refusal(command, member.member().store().membership(), modules) != null) {
            recorder.after(client, THINK_NANOS, () -> then.accept(null));
            return;
        }
        observations.requests().put(command, request);
        recorder.write(
                client,
                member,
                command,
                List.of(),
                call -> then.accept(
                        call.result() instanceof CommandResult.ModuleResult result
                                        && result.response() instanceof RegistryResponse response
                                ? response
                                : null));
    }

    /// Simulates one owner, from the grant of its lease until it leaves or fails.
    private final class Owner {
        private final int client;
        private final RandomGenerator random;
        private final long lease;
        private final long ttlNanos;
        private final RecordedRenewals renewals;
        private final RegistryRequests requests;
        private boolean isOver;

        Owner(int client, RandomGenerator random, long lease, long ttlNanos, RecordedRenewals renewals) {
            this.client = client;
            this.random = random;
            this.lease = lease;
            this.ttlNanos = ttlNanos;
            this.renewals = renewals;
            this.requests = new RegistryRequests(client, lease, random);
        }

        private void later(long nanos, Runnable task) {
            recorder.after(client, nanos, () -> {
                if (!isOver && !recorder.isClosed()) {
                    task.run();
                }
            });
        }

        private void over() {
            if (!isOver) {
                isOver = true;
                open(client, random);
            }
        }

        void begin() {
            keepAlive();
            requests.checks().forEach(this::heartbeat);
            register();
        }

        private void register() {
            long sentNanos = recorder.nowNanos();
            send(client, requests.register(), random, response -> {
                if (response instanceof RegistryResponse.Done) {
                    requests.checks().forEach(check -> reports(check).renewed(sentNanos, recorder.nowNanos()));
                    act();
                } else {
                    over();
                }
            });
        }

        private RecordedRenewals reports(String check) {
            return observations
                    .checks()
                    .computeIfAbsent(check, any -> new RecordedRenewals(RegistryRequests.CHECK_INTERVAL.toNanos()));
        }

        private void keepAlive() {
            later(ttlNanos / 3, () -> {
                renew(lease, renewals, this::over);
                keepAlive();
            });
        }

        /// Renews a lease. Runs `ended` if the leader responds that the lease no longer exists.
        private void renew(long id, RecordedRenewals recorded, Runnable ended) {
            long sentNanos = recorder.nowNanos();
            SimMember member = isCutOff() ? null : recorder.anyMember(random).orElse(null);
            if (member != null) {
                member.attempt(() -> member.member().keepAlive(id, outcome -> {
                    if (outcome instanceof Outcome.Answered<Long>(var seconds)) {
                        if (seconds > 0) {
                            recorded.renewed(sentNanos, recorder.nowNanos());
                        } else {
                            recorder.after(client, 0, ended);
                        }
                    }
                }));
            }
        }

        /// Keeps a TTL check alive as the real protocols do: it periodically renews the check's
        /// timer, or reports the health if the check has no timer.
        private void heartbeat(String check) {
            later(RegistryRequests.CHECK_INTERVAL.toNanos() / 3, () -> {
                SimMember member = recorder.anyMember(random).orElse(null);
                if (member != null && member.isUp() && !isCutOff()) {
                    RegistryView view = new RegistryView(member.member().store().keys(RegistryModule.NUMBER));
                    long timer = view.ttlLease(requests.check(check));
                    if (timer == 0) {
                        report(check, Health.PASSING);
                    } else {
                        renew(timer, reports(check), () -> {});
                    }
                }
                heartbeat(check);
            });
        }

        private void report(String check, Health health) {
            long sentNanos = recorder.nowNanos();
            send(client, requests.report(check, health), random, response -> {
                if (response instanceof RegistryResponse.Done && health != Health.CRITICAL) {
                    reports(check).renewed(sentNanos, recorder.nowNanos());
                }
            });
        }

        /// Creates a session that is linked to one of the checks. The session is never renewed, so
        /// it ends with the check or expires.
        private void link() {
            SimMember member = recorder.anyMember(random).orElse(null);
            if (member == null) {
                act();
                return;
            }
            long session = ++lastLease;
            recorder.write(
                    client,
                    member,
                    Command.GrantLease.ofSeconds(session, 3),
                    List.of(),
                    call -> send(client, requests.link(session), random, response -> act()));
        }

        private void act() {
            later(random.nextLong(THINK_NANOS), () -> {
                if (isCutOff()) {
                    act();
                    return;
                }
                switch (random.nextInt(40)) {
                    case 0 -> over();
                    case 1 -> {
                        renewals.released(recorder.nowNanos());
                        send(client, requests.leave(), random, response -> over());
                    }
                    case 2, 3, 4, 5 -> {
                        report(requests.checks().getFirst(), Health.values()[random.nextInt(3)]);
                        act();
                    }
                    case 6 -> register();
                    case 7 -> link();
                    case 8, 9, 10 -> {
                        InstanceState state = InstanceState.values()[random.nextInt(4)];
                        send(client, requests.drain(state), random, response -> act());
                    }
                    default -> send(client, requests.change(), random, response -> act());
                }
            });
        }
    }
}
