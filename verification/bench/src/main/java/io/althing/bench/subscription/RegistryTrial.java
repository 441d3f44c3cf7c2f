package io.althing.bench.subscription;

import io.althing.api.v1.Instance;
import io.althing.api.v1.InstanceId;
import io.althing.api.v1.RegisterInstanceRequest;
import io.althing.api.v1.RegisterInstanceResponse;
import io.althing.api.v1.ServicesGrpc;
import io.althing.bench.client.ClosedLoop;
import io.althing.bench.client.ConsensusStatus;
import io.althing.bench.client.EtcdClients;
import io.althing.bench.client.SdkClients;
import io.althing.bench.client.TimedWait;
import io.althing.bench.client.UnaryResponse;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.ProcessUsage;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceAdmin;
import io.althing.client.discovery.ServiceInstance;
import io.althing.client.discovery.ServiceView;
import io.althing.client.lease.Lease;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Tests the service registry with many instances and subscribers. It measures how soon subscribers
/// learn of a change, the members' CPU and memory usage, and whether instances disappear when the
/// leader is killed.
public final class RegistryTrial implements Trial {
    private static final int INSTANCES_OF_SERVICE = 100;

    /// The number of instances that share one lease, as the instances of one machine do when an
    /// agent renews it.
    private static final int INSTANCES_OF_LEASE = 100;

    private static final Duration TTL = Duration.ofSeconds(15);
    private static final String CHANGING = "changing";
    private static final double LIMIT_SECONDS = 600;
    private static final double PAUSE_SECONDS = 0.1;
    private static final double MIB = 1 << 20;

    @Override
    public String label() {
        return "registry";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "%,d instances in services of %d, %,d subscribers",
                scale.loadProfile().keys(),
                INSTANCES_OF_SERVICE,
                scale.watchers());
    }

    @Override
    public Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ALTHING);
    }

    @Override
    public int membersMin() {
        return 3;
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        int services = Math.max(1, Math.toIntExact(scale.loadProfile().keys()) / INSTANCES_OF_SERVICE);
        int connections = scale.loadProfile().connections();
        try (SdkClients clients = new SdkClients()) {
            for (int i = 0; i < connections; i++) {
                clients.connect(benchCluster.endpoints(), SdkClients.options());
            }
            clients.awaitServed(client -> client.services().names());
            double registerSeconds = register(benchCluster, clients, services, scale);
            ChangeRounds rounds = new ChangeRounds(PAUSE_SECONDS);
            int subscribersOfService = Math.max(1, scale.watchers() / services);
            subscribe(clients, rounds, services, subscribersOfService);
            ProcessUsage before = benchCluster.usage();
            List<Measurement> measurements = new ArrayList<>();
            measurements.add(Measurement.higher("registrations/s", services * INSTANCES_OF_SERVICE / registerSeconds));
            ServiceAdmin admin = clients.of(0).serviceAdmin();
            long fromNanos = System.nanoTime();
            measurements.addAll(rounds.run(
                    scale.loadProfile(),
                    subscribersOfService,
                    number -> admin.register(
                            InstanceOptions.of(service(number % services), "10.0.0.2", Math.toIntExact(number))
                                    .id(CHANGING))));
            ProcessUsage used = benchCluster.usage().since(before);
            measurements.add(Measurement.lower(
                    "processors that all members use", (double) used.cpuNanos() / (System.nanoTime() - fromNanos)));
            measurements.add(Measurement.lower("resident memory of all members, MiB", used.residentBytes() / MIB));
            long beforeKill = count(admin, services);
            measurements.add(Measurement.lower("instances that disappear before the kill", (double)
                    ((long) services * INSTANCES_OF_SERVICE - beforeKill)));
            killLeader(benchCluster);
            measurements.add(Measurement.lower("instances that disappear when the leader is killed", (double)
                    (beforeKill - count(admin, services))));
            return measurements;
        }
    }

    private static double register(BenchCluster benchCluster, SdkClients clients, int services, Scale scale)
            throws IOException {
        int instances = services * INSTANCES_OF_SERVICE;
        List<Lease> leases = new ArrayList<>();
        for (int i = 0; i < Math.ceilDiv(instances, INSTANCES_OF_LEASE); i++) {
            leases.add(TimedWait.get(
                            "a lease",
                            LIMIT_SECONDS,
                            clients.of(i).leases().grant(TTL).future())
                    .keepAlive());
        }
        try (EtcdClients connections =
                EtcdClients.connect(benchCluster, scale.loadProfile().connections())) {
            return ClosedLoop.run(
                    "registering instances", instances, scale.loadProfile().outstanding(), LIMIT_SECONDS, number -> {
                        RegisterInstanceRequest request = RegisterInstanceRequest.newBuilder()
                                .setInstance(Instance.newBuilder()
                                        .setId(InstanceId.newBuilder().setName("instance-" + number))
                                        .setService(service(number % services))
                                        .setHost("10.0.0.1")
                                        .setPort(1 + number % 65_535))
                                .setLease(
                                        leases.get(number / INSTANCES_OF_LEASE).id())
                                .build();
                        return UnaryResponse.<RegisterInstanceResponse>to(answer -> ServicesGrpc.newStub(
                                        connections.of(number).channel())
                                .withWaitForReady()
                                .register(request, answer));
                    });
        }
    }

    private static String service(long number) {
        return "service-" + number;
    }

    private static void subscribe(SdkClients clients, ChangeRounds rounds, int services, int subscribersOfService)
            throws IOException {
        List<ServiceView> views = new ArrayList<>();
        for (int i = 0; i < services * subscribersOfService; i++) {
            ChangeRounds.Subscriber subscriber = rounds.new Subscriber();
            ServiceView view = clients.of(i).services().subscribe(service(i % services));
            view.onChange(instances -> subscriber.receive(newest(instances)));
            views.add(view);
        }
        for (ServiceView view : views) {
            TimedWait.get(
                    "the instances of a service", LIMIT_SECONDS, view.started().future());
        }
    }

    /// Returns the number of the latest change, which is encoded as the port of the changing
    /// instance.
    private static long newest(List<ServiceInstance> instances) {
        return instances.stream()
                .filter(instance -> instance.id().equals(CHANGING))
                .mapToLong(ServiceInstance::port)
                .findAny()
                .orElse(0);
    }

    /// Kills and restarts the leader, and returns after twice the TTL. The new leader must not
    /// remove instances whose heartbeats went to the old one.
    private static void killLeader(BenchCluster benchCluster) throws IOException {
        int leader = ConsensusStatus.leader(benchCluster.endpoints());
        benchCluster.kill(leader);
        TimedWait.pause((double) TTL.toSeconds());
        benchCluster.start(leader);
        TimedWait.pause((double) TTL.toSeconds());
    }

    /// Counts the instances that are still registered, except those that the trial keeps
    /// registering again.
    private static long count(ServiceAdmin admin, int services) throws IOException {
        long count = 0;
        for (int i = 0; i < services; i++) {
            count +=
                    TimedWait.get(
                                    "listing instances",
                                    LIMIT_SECONDS,
                                    admin.report(service(i)).future())
                            .instances()
                            .stream()
                            .filter(instance -> !instance.id().equals(CHANGING))
                            .count();
        }
        return count;
    }
}
