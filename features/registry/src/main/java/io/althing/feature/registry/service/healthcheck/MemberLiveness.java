package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.node.ClusterHealth;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// While this member leads, it reports the [MemberCheck] of each member by whether that one responds
/// to the messages of consensus. Belongs to the timer thread.
///
/// A lease that each member renews would not do: a renewal waits for the apply thread and an expiry
/// does not, so a stall would end the sessions of members that run.
public final class MemberLiveness {
    private static final long ROUND_MILLIS = 1_000;

    /// About the time in which Consul's gossip declares a server failed. It is counted in rounds of
    /// one term, so a time in which this member was paused or did not lead counts against no member.
    private static final int SILENT_ROUNDS_MAX = 10;

    private final ProtocolContext context;
    private final Member member;

    /// By node: in how many rounds in a row its member was silent.
    private Map<String, Integer> silentRounds = Map.of();

    private long term;

    private MemberLiveness(ProtocolContext context) {
        this.context = context;
        this.member = context.member();
    }

    /// Runs until the context is closed.
    public static void start(ProtocolContext context) {
        new MemberLiveness(context).nextRound();
    }

    private void nextRound() {
        schedule(this::round, ROUND_MILLIS);
    }

    private void schedule(Runnable task, long delayMillis) {
        try {
            context.timers().schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The member stops.
        }
    }

    private void round() {
        Member.MemberStatus status = member.status();
        if (status.leaderId() != status.memberId()) {
            nextRound();
            return;
        }
        member.health(health -> schedule(() -> write(reports(health, status.memberId())), 0));
    }

    private void write(List<RegistryOperation> reports) {
        if (reports.isEmpty()) {
            nextRound();
        } else {
            member.write(new RegistryRequest(reports).command().onBehalfOf(Caller.of(User.ROOT)), _ -> nextRound());
        }
    }

    private List<RegistryOperation> reports(ClusterHealth health, long self) {
        if (health.leaderId() != self) {
            return List.of();
        }
        Map<String, Integer> before = health.term() == term ? silentRounds : Map.of();
        term = health.term();
        silentRounds = new HashMap<>();
        var view = new RegistryView(member.store().keys(RegistryModule.NUMBER));
        // The instances name the members that were removed from the cluster, too.
        Set<String> nodes = new TreeSet<>();
        view.instances(MemberCheck.INSTANCE)
                .forEach(each -> nodes.add(each.value().definition().id().node()));
        Set<String> alive = new TreeSet<>();
        for (Member.MemberView each : member.members()) {
            nodes.add(each.name());
            if (health.isAlive(each.id())) {
                alive.add(each.name());
            }
        }
        List<RegistryOperation> reports = new ArrayList<>();
        for (String node : nodes) {
            var id = new CheckId(node, MemberCheck.NAME);
            var check = view.check(id);
            if (check == null || !MemberCheck.is(check.value())) {
                continue;
            }
            if (alive.contains(node)) {
                if (check.value().health() != Health.PASSING && !view.isFlapping(id)) {
                    reports.add(new RegistryOperation.ReportHealth(id, Health.PASSING, MemberCheck.ALIVE));
                }
            } else if (check.value().health() != Health.CRITICAL) {
                int rounds = before.getOrDefault(node, 0) + 1;
                silentRounds.put(node, rounds);
                if (rounds >= SILENT_ROUNDS_MAX) {
                    reports.add(new RegistryOperation.ReportHealth(id, Health.CRITICAL, MemberCheck.FAILED));
                }
            }
        }
        return reports;
    }
}
