package io.althing.feature.coordination;

import io.althing.feature.coordination.service.CountersService;
import io.althing.feature.coordination.service.LocksService;
import io.althing.feature.coordination.service.RateLimitsService;
import io.althing.feature.coordination.service.SessionsService;
import io.althing.feature.coordination.service.WorkerNumbersService;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.util.List;

/// Sessions, locks, elections, counters, worker numbers and rate limits.
public final class CoordinationFeature implements Feature {
    @Override
    public String name() {
        return "coordination";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(CoordinationModule.MACHINE);
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        Member member = context.member();
        context.waitingCalls().register("claim", member.metrics().claimWaits);
        context.waitingCalls().register("condition", member.metrics().conditionWaits);
        return new Running(context);
    }

    private record Running(ProtocolContext context) implements RunningFeature {
        @Override
        public List<BindableService> nativeServices() {
            return List.of(
                    new SessionsService(context),
                    new LocksService(context),
                    new CountersService(context),
                    new WorkerNumbersService(context),
                    new RateLimitsService(context));
        }

        @Override
        public void writeMetrics(PrometheusText out) {
            var totals =
                    context.access(CoordinationModule.MACHINE).readNow(keys -> new CoordinationQueries(keys).totals());
            out.gauge("althing_sessions", "Current sessions.").sample(totals.sessions());
            out.gauge("althing_claimants", "Claimants, counted once for each resource that they hold or wait for.")
                    .sample(totals.holds(), "state", "holding")
                    .sample(totals.waiting(), "state", "waiting");
            out.gauge("althing_counters", "Current counters.").sample(totals.counters());
            out.gauge("althing_worker_numbers", "Worker numbers that were ever taken.")
                    .sample(totals.workers());
        }
    }
}
