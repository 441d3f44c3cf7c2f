package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.node.ClusterHealth;
import io.althing.node.Member;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/// Reports the [MemberCheck] of each member by whether that member responds to the messages of consensus,
/// and takes members that were removed from the cluster out of the registry.
///
/// A lease that each member renews would not do: a renewal waits for the apply thread and an expiry
/// does not, so a stall would end the sessions of members that run.
public final class MemberLiveness implements Controller {
    public static final ControllerSpec SPEC =
            new ControllerSpec("member-liveness", ControllerSpec.Placement.LEADER_PROPOSING, MemberLiveness::new);

    private static final long ROUND_MILLIS = 1_000;

    /// About the time in which Consul's gossip declares a server failed. It is counted in rounds of
    /// one term, so a time in which this member was paused or did not lead counts against no member.
    private static final int SILENT_ROUNDS_MAX = 10;

    private final ControllerContext context;
    private final MemberCheckRegistry registry;

    /// By node: in how many rounds in a row its member was silent.
    private Map<String, Integer> silentRounds = Map.of();

    private MemberLiveness(ControllerContext context) {
        this.context = context;
        this.registry = new MemberCheckRegistry(context);
    }

    /// Nothing is watched, as each pass counts as a round.
    @Override
    public long waitMillis(long nowMillis) {
        return registry.read(this::memberChecks).isEmpty() ? ROUND_MILLIS : 0;
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        registry.read(this::removals)
                .forEach(removal -> Background.logFailure(context.write(RegistryModule.MACHINE, removal)));
        return context.health().thenCompose(health -> {
            List<RegistryOperation> reports = registry.read(view -> reports(view, health));
            return reports.isEmpty()
                    ? Controller.next(ROUND_MILLIS)
                    : context.write(RegistryModule.MACHINE, new RegistryRequest(reports))
                            .handle((_, _) -> ROUND_MILLIS);
        });
    }

    /// A member that was removed from the cluster would stay critical for ever. Its node stays while
    /// clients' instances are on it.
    private List<RegistryRequest> removals(RegistryView view) {
        List<String> members =
                context.member().members().stream().map(Member.MemberView::name).toList();
        List<RegistryRequest> removals = new ArrayList<>();
        for (var instance : view.instances(MemberCheck.INSTANCE)) {
            InstanceId id = instance.value().definition().id();
            var check = members.contains(id.node()) ? null : view.check(new CheckId(id.node(), MemberCheck.NAME));
            if (check != null && MemberCheck.is(check.value()) && check.value().health() == Health.CRITICAL) {
                removals.add(RegistryRequest.of(
                        new RegistryOperation.DeleteCheck(check.value().id(), check.changeRevision()),
                        view.instanceCountOn(id.node()) == 1
                                ? new RegistryOperation.DeleteNode(id.node(), RegistryOperation.ANY)
                                : new RegistryOperation.DeleteInstance(id, RegistryOperation.ANY)));
            }
        }
        return removals;
    }

    private List<Check> memberChecks(RegistryView view) {
        // The instances name the members that were removed from the cluster, too.
        Set<String> nodes = new TreeSet<>();
        view.instances(MemberCheck.INSTANCE)
                .forEach(each -> nodes.add(each.value().definition().id().node()));
        context.member().members().forEach(each -> nodes.add(each.name()));
        return nodes.stream()
                .map(node -> view.check(new CheckId(node, MemberCheck.NAME)))
                .filter(Objects::nonNull)
                .map(Registered::value)
                .filter(MemberCheck::is)
                .toList();
    }

    private List<RegistryOperation> reports(RegistryView view, ClusterHealth health) {
        List<String> alive = context.member().members().stream()
                .filter(each -> health.isAlive(each.id()))
                .map(Member.MemberView::name)
                .toList();
        Map<String, Integer> silent = new HashMap<>();
        List<RegistryOperation> reports = new ArrayList<>();
        for (Check check : memberChecks(view)) {
            CheckId id = check.id();
            if (alive.contains(id.node())) {
                if (check.health() != Health.PASSING && !view.isFlapping(id)) {
                    reports.add(new RegistryOperation.ReportHealth(id, Health.PASSING, MemberCheck.ALIVE));
                }
            } else if (check.health() != Health.CRITICAL) {
                int rounds = silentRounds.getOrDefault(id.node(), 0) + 1;
                silent.put(id.node(), rounds);
                if (rounds >= SILENT_ROUNDS_MAX) {
                    reports.add(new RegistryOperation.ReportHealth(id, Health.CRITICAL, MemberCheck.FAILED));
                }
            }
        }
        silentRounds = silent;
        return reports;
    }
}
