package io.althing.feature.registry.simulation;

import io.althing.feature.registry.state.InstanceChange;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.simulation.check.Checks;
import io.althing.simulation.check.HistoryRecorder;
import io.althing.simulation.check.KeyspaceReplay;
import io.althing.simulation.workload.RecordedCall;
import io.althing.simulation.workload.RecordedRenewals;
import io.althing.store.command.CommandResult;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Replays the history of the service registry and checks that:
///
/// - the invariants of the state machine hold at each revision;
/// - each confirmed request took effect, and each rejected request did not;
/// - no instance is lost while its owner renews its lease and reports its health;
/// - all expired instances are gone at the end.
public final class RegistryCheck {
    /// The tolerance that the check of expiry times allows in addition to the clock drift.
    private static final long SLACK_NANOS = 1_000_000L;

    private static final String NOTHING_REPORTED = "nothing was reported in time";

    private final HistoryRecorder history;
    private final double clockDrift;
    private final RegistryObservations observations;
    private final RegistryModule module = RegistryModule.MACHINE;
    private final KeyspaceReplay keys = new KeyspaceReplay();
    private final RegistryView view = new RegistryView(keys);

    /// Confirmed requests, by the revision of the state that shows their effect.
    private final SortedMap<Long, List<RegistryRequest>> confirmed = new TreeMap<>();

    private long checked;

    public RegistryCheck(HistoryRecorder history, double clockDrift, RegistryObservations observations) {
        this.history = history;
        this.clockDrift = clockDrift;
        this.observations = observations;
    }

    /// Returns the number of facts that were checked.
    public long checked() {
        return checked;
    }

    /// Checks the recorded calls against the history.
    ///
    /// @throws AssertionError if a guarantee is violated
    public void check(List<RecordedCall> calls) {
        for (RecordedCall call : calls) {
            RegistryRequest request = observations.requests().get(call.command);
            if (request != null
                    && call.result() instanceof CommandResult.ModuleResult result
                    && result.response() instanceof RegistryResponse.Done(var revision)) {
                confirmed.computeIfAbsent(revision, none -> new ArrayList<>()).add(request);
            }
        }
        for (var revision : history.history().entrySet()) {
            confirmBefore(revision.getKey());
            follow(revision.getValue(), history.firstObservedNanos(revision.getKey()));
        }
        confirmBefore(Long.MAX_VALUE);
        // The services of Kubernetes have no lease, and remain as long as their pods do.
        Checks.require(
                view.services().keySet().stream()
                        .allMatch(name -> name.equals(MemberCheck.INSTANCE) || name.endsWith(".svc")),
                () -> "all leases have ended, but not these services: " + view.services());
    }

    /// Checks the requests that were confirmed before `revision`. The current state must show their
    /// effect.
    private void confirmBefore(long revision) {
        SortedMap<Long, List<RegistryRequest>> due = confirmed.headMap(revision);
        due.values().forEach(requests -> requests.forEach(this::checkEffect));
        due.clear();
    }

    /// Checks that a request took effect. Only its last operation is checked, because later
    /// operations can hide the effect of earlier ones.
    private void checkEffect(RegistryRequest request) {
        checked++;
        boolean isDone = switch (request.operations().getLast()) {
            case RegistryOperation.PutNode put -> {
                var node = view.node(put.node().name());
                yield node != null && node.value().equals(put.node());
            }
            case RegistryOperation.DeleteNode delete -> view.node(delete.node()) == null;
            case RegistryOperation.PutInstance put -> {
                ServiceInstance instance = instance(put.instance().id());
                yield instance != null
                        && instance.definition().equals(put.instance())
                        && hasOwnersState(instance, put.state())
                        && instance.lease() == put.lease();
            }
            case RegistryOperation.DeleteInstance delete -> instance(delete.instance()) == null;
            case RegistryOperation.SetState set -> {
                ServiceInstance instance = instance(set.instance());
                yield instance != null && hasOwnersState(instance, set.state());
            }
            case RegistryOperation.OverrideState(var id, var state) -> {
                ServiceInstance instance = instance(id);
                InstanceState kept = state == InstanceState.STARTING ? InstanceState.UP : state;
                yield instance != null && instance.state() == state && view.stateWhenUp(instance.definition()) == kept;
            }
            case RegistryOperation.DeleteOwnInstance delete -> instance(delete.instance()) == null;
            case RegistryOperation.LoseOwner(var lease) ->
                instances().stream().noneMatch(each -> each.lease() == lease);
            case RegistryOperation.ReportHealth report -> {
                Registered<Check> check = view.check(report.check());
                Health expected = view.isFlapping(report.check()) ? Health.CRITICAL : report.health();
                yield check != null
                        && check.value().output().equals(report.output())
                        && check.value().health() == expected;
            }
            default -> true;
        };
        Checks.require(isDone, () -> "was confirmed and has no effect: " + request);
    }

    /// Returns whether the instance has the state that its owner has set. An operator's override
    /// must replace each such state except `DRAINING`.
    private boolean hasOwnersState(ServiceInstance instance, InstanceState state) {
        InstanceState ofOperator = view.stateWhenUp(instance.definition());
        boolean isReplaced = ofOperator != InstanceState.UP && state != InstanceState.DRAINING;
        return instance.state() == (isReplaced ? ofOperator : state);
    }

    private @Nullable ServiceInstance instance(InstanceId id) {
        Registered<ServiceInstance> registered = view.instance(id);
        return registered == null ? null : registered.value();
    }

    private List<ServiceInstance> instances() {
        return keys.range(InstanceChange.range(), Integer.MAX_VALUE).stream()
                .map(pair -> InstanceChange.of(new KeyEvent(false, pair, null)).instance())
                .filter(Objects::nonNull)
                .toList();
    }

    private void follow(List<KeyEvent> keyEvents, long atNanos) {
        List<ServiceInstance> before = instances();
        keys.follow(keyEvents);
        module.checkInvariants(keys);
        checked++;
        List<Check> checks = view.checks().stream().map(Registered::value).toList();
        instances().forEach(instance -> checkInstance(instance, checks));
        if (atNanos < observations.clearedNanos()) {
            long revision = keyEvents.getFirst().pair().modRevision();
            before.stream()
                    .filter(instance -> !isDeletedByRequest(instance, revision))
                    .forEach(instance -> checkOwner(instance, atNanos));
            view.checks().stream().filter(each -> isNew(keyEvents, each)).forEach(each -> checkTime(each, atNanos));
        }
    }

    /// Returns whether a client's unconditional deletion of the instance was confirmed at this revision.
    /// Such a request can arrive late, when the client has registered the name again with a new lease.
    private boolean isDeletedByRequest(ServiceInstance instance, long revision) {
        var deletion =
                new RegistryOperation.DeleteInstance(instance.definition().id(), RegistryOperation.ANY);
        return confirmed.getOrDefault(revision, List.of()).stream()
                .anyMatch(request -> request.operations().contains(deletion));
    }

    private static void checkInstance(ServiceInstance instance, List<Check> checks) {
        InstanceId id = instance.definition().id();
        Health worst = checks.stream()
                .filter(check -> check.id().node().equals(id.node()))
                .filter(check -> check.instance().isEmpty() || check.instance().equals(id.name()))
                .map(Check::health)
                .max(Comparator.naturalOrder())
                .orElse(Health.PASSING);
        Checks.require(instance.health() == worst, () -> id + " is " + instance.health() + " and not " + worst);
        Checks.require(
                !id.name().equals(RegistryObservations.REFUSED),
                () -> "is registered by a request that was refused: " + instance);
    }

    /// Checks that a TTL check expired only if its health was not reported in time.
    private void checkTime(Registered<Check> registered, long atNanos) {
        Check check = registered.value();
        RecordedRenewals reports = observations.checks().get(check.id().name());
        if (reports != null && check.output().equals(NOTHING_REPORTED)) {
            Checks.require(
                    reports.mayEnd(atNanos, clockDrift, SLACK_NANOS),
                    () -> check.id() + " is critical at " + atNanos + " although its health was reported: " + reports);
        }
    }

    private static boolean isNew(List<KeyEvent> keyEvents, Registered<Check> check) {
        return keyEvents.getFirst().pair().modRevision() == check.changeRevision();
    }

    /// Checks that an instance was removed, or detached from its lease, only if its owner had
    /// released the lease or stopped renewing it.
    private void checkOwner(ServiceInstance before, long atNanos) {
        ServiceInstance after = instance(before.definition().id());
        boolean isLost = after == null || after.lease() == 0;
        RecordedRenewals renewals = observations.leases().get(before.lease());
        if (isLost && renewals != null) {
            checked++;
            Checks.require(
                    renewals.mayEnd(atNanos, clockDrift, SLACK_NANOS),
                    () -> before.definition().id() + " is lost at " + atNanos + " although its owner renews: "
                            + renewals);
        }
    }
}
