package io.althing.feature.registry.service;

import io.althing.feature.registry.state.FailingInstances;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.node.Member;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The metrics of the registry and of the copies of other data centres.
public record RegistryMetrics(Member member, StateAccess<RegistryRequest> access) implements MetricsSource {
    /// The maximum number of failing instances that the metrics count. More time series would burden
    /// the monitoring system and add little information.
    private static final int FAILING_INSTANCES_MAX = 500;

    private static final double MILLIS_PER_SECOND = 1e3;
    private static final double MICROS_PER_SECOND = 1e6;

    @Override
    public void writeMetrics(PrometheusText out) {
        var registry = new RegistryView(member.store().keys(RegistryModule.NUMBER));
        var totals = registry.totals();
        out.gauge("althing_registry_entries", "Entries of the service registry, by kind.")
                .sample(totals.services(), "kind", "service")
                .sample(totals.instances(), "kind", "instance")
                .sample(totals.nodes(), "kind", "node")
                .sample(totals.checks(), "kind", "check");
        writeFailing(FailingInstances.byService(registry.keys(), _ -> true, FAILING_INSTANCES_MAX), out);
        writeMetrics(out, new DatacentersView(member.store()).nearestFirst());
    }

    @Override
    public void writeMetricsFor(Caller caller, PrometheusText out) {
        Predicate<String> mayRead =
                service -> access.mayRead(caller, ReadPermission.of(RegistryView.serviceName(service)));
        writeFailing(access.readNow(keys -> FailingInstances.byService(keys, mayRead, FAILING_INSTANCES_MAX)), out);
    }

    private static void writeFailing(Map<String, Integer> instancesByService, PrometheusText out) {
        out.gauge("althing_service_failing_instances", "Instances of a service that have a failing health check.");
        instancesByService.forEach((service, count) -> out.sample(count, "service", service));
    }

    private void writeMetrics(PrometheusText out, List<Datacenter> datacenters) {
        long now = member.clusterClock().millis();
        out.gauge(
                "althing_datacenter_age_seconds",
                "Time since the copy of another data centre's services was last known to equal its source.");
        datacenters.forEach(each -> out.sample(each.ageMillis(now) / MILLIS_PER_SECOND, "datacenter", each.name()));
        out.gauge("althing_datacenter_stopped", "Whether a copy has stopped, because its source has another history.");
        datacenters.forEach(each -> out.sample(each.isStopped() ? 1 : 0, "datacenter", each.name()));
        out.gauge("althing_datacenter_round_trip_seconds", "Time that a request to another data centre takes.");
        datacenters.forEach(each -> out.sample(each.roundTripMicros() / MICROS_PER_SECOND, "datacenter", each.name()));
        out.gauge("althing_datacenter_instances", "Service instances in the copy of another data centre.");
        datacenters.forEach(each -> out.sample(
                RegistryLocation.copyOf(each.name())
                        .view(member.store())
                        .totals()
                        .instances(),
                "datacenter",
                each.name()));
    }
}
