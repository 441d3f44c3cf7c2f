package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.Registration;
import io.althing.client.discovery.ServiceInstance;
import io.althing.client.discovery.ServiceNameResolvers;
import io.althing.client.discovery.ServiceView;
import io.althing.client.discovery.SubscriptionOptions;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@AlthingTest(members = 3)
@Tag("extended")
class ServicesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String HOST = "10.0.0.1";

    @BeforeEach
    void everyMemberRuns(TestCluster cluster) {
        for (int member = 0; member < cluster.size(); member++) {
            cluster.restart(member);
        }
        cluster.leader();
    }

    private static Althing connect(TestCluster cluster, int member) {
        return Althing.connect(cluster.endpoint(member).toString());
    }

    private static List<Integer> ports(ServiceView view) {
        return view.instances().stream().map(ServiceInstance::port).sorted().toList();
    }

    @Test
    void aSubscriberSeesAllChangesWhenTheLeaderFailsAndWhenItsMemberRestarts(TestCluster cluster) {
        try (Althing owner = cluster.connect();
                Althing caller = cluster.connect()) {
            ServiceView view = caller.services().subscribe("failover");
            List<Registration> registrations = new ArrayList<>();
            for (int port = 1; port <= 6; port++) {
                registrations.add(owner.services().register(InstanceOptions.of("failover", HOST, port)));
                if (port == 2) {
                    cluster.stop(cluster.leader());
                } else if (port == 4) {
                    everyMemberRuns(cluster);
                    int mine = Clients.preferred(caller);
                    cluster.stop(mine);
                    registrations.getFirst().close();
                    cluster.restart(mine);
                }
            }
            Waiting.until(() -> ports(view).equals(List.of(2, 3, 4, 5, 6)));
            assertThat(view.pick().host()).isEqualTo(HOST);
        }
    }

    @Test
    void aDrainedInstanceGetsNoCallFromClientsOfAnyMember(TestCluster cluster) throws Exception {
        Set<Integer> stopped = ConcurrentHashMap.newKeySet();
        AtomicBoolean isOver = new AtomicBoolean();
        try (Althing one = connect(cluster, 0);
                Althing two = connect(cluster, 1);
                Althing three = connect(cluster, 2);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            one.services()
                    .register(InstanceOptions.of("drained", HOST, 1))
                    .started()
                    .await();
            List<Future<Long>> callers = new ArrayList<>();
            for (Althing each : List.of(one, two, three)) {
                ServiceView view =
                        each.services().subscribe("drained").started().await();
                callers.add(threads.submit(() -> {
                    long failed = 0;
                    while (!isOver.get()) {
                        failed += stopped.contains(view.pick().port()) ? 1 : 0;
                        LockSupport.parkNanos(1_000_000);
                    }
                    return failed;
                }));
            }
            for (int port = 2; port < 12; port++) {
                Registration next = two.services().register(InstanceOptions.of("drained", HOST, port));
                next.started().await();
                assertThat(next.drain(TIMEOUT).await()).isTrue();
                stopped.add(port);
                next.close();
            }
            isOver.set(true);
            for (Future<Long> caller : callers) {
                assertThat(caller.get()).isZero();
            }
        }
    }

    @Test
    void whileTheClusterIsAwayInstancesStayAndTellTheirAge(TestCluster cluster, @TempDir Path folder) {
        SubscriptionOptions saved = SubscriptionOptions.defaults().snapshots(folder);
        try (Althing althing = cluster.connect()) {
            Registration registration = althing.services()
                    .register(InstanceOptions.of("away", HOST, 1).ttl(Duration.ofSeconds(10)));
            registration.started().await();
            ServiceView view =
                    althing.services().subscribe("away", saved).started().await();
            Waiting.until(() -> Files.exists(folder.resolve("away.instances")));
            for (int member = 0; member < cluster.size(); member++) {
                cluster.stop(member);
            }
            Waiting.until(() -> !registration.isRegistered());
            assertThat(view.pick().port()).isEqualTo(1);
            assertThat(view.age()).isPositive();
            List<String> endpoints =
                    cluster.endpoints().stream().map(Object::toString).toList();
            try (Althing restarted =
                    Althing.connect(endpoints, AlthingOptions.defaults().lazily())) {
                assertThat(restarted.services().subscribe("away", saved).pick().port())
                        .isEqualTo(1);
            }
            everyMemberRuns(cluster);
            Waiting.until(registration::isRegistered);
            Waiting.until(() -> view.all().size() == 1);
        }
    }

    @Test
    void theLastInstancesStayWhenAllDisappear(TestCluster cluster) {
        try (Althing althing = cluster.connect()) {
            Registration registration = althing.services().register(InstanceOptions.of("gone", HOST, 1));
            registration.started().await();
            ServiceView view = althing.services().subscribe("gone").started().await();
            registration.close();
            Waiting.until(() -> view.all().isEmpty());
            assertThat(view.pick().port()).isEqualTo(1);
            Duration age = view.age();
            Waiting.until(() -> view.age().compareTo(age) > 0);
        }
    }

    @Test
    void anInstanceIsRegisteredAgainWithItsStateAndHealthWhenItsLeaseWasLost(TestCluster cluster) {
        try (Althing althing = cluster.connect()) {
            Registration registration = althing.services().register(InstanceOptions.of("lost", HOST, 1));
            registration.report(ServiceInstance.Health.WARNING, "slow").await();
            long lease = lease(cluster, "lost");
            cluster.expire(lease);
            Waiting.until(() -> lease(cluster, "lost") != lease && lease(cluster, "lost") != 0);
            Waiting.until(() -> althing.services().instances("lost").await().stream()
                    .anyMatch(each -> each.health() == ServiceInstance.Health.WARNING));
        }
    }

    /// Returns the lease of the only instance of a service; 0 if there is none.
    private static long lease(TestCluster cluster, String service) {
        var keys = cluster.member(cluster.leader()).store().keys(RegistryModule.NUMBER);
        return new RegistryView(keys)
                .instances(service).stream()
                        .mapToLong(each -> each.value().lease())
                        .findFirst()
                        .orElse(0);
    }

    @Test
    void theDrainOfAnOperatorHoldsUntilTheProgramRemovesItsInstance(TestCluster cluster) {
        var options = InstanceOptions.of("held", HOST, 1);
        try (Althing althing = cluster.connect()) {
            Supplier<ServiceInstance> instance = () ->
                    althing.serviceAdmin().report("held").await().instances().getFirst();
            althing.services().register(options).started().await();
            althing.serviceAdmin().drain(instance.get(), Duration.ZERO).await();

            Registration again = althing.services().register(options);
            again.setState(ServiceInstance.State.UP).await();
            assertThat(instance.get().state()).isEqualTo(ServiceInstance.State.DRAINING);

            again.close();
            Registration restarted = althing.services().register(options);
            restarted.started().await();
            assertThat(instance.get().state()).isEqualTo(ServiceInstance.State.UP);

            // The program's own drain ends with its next start, also after a crash.
            restarted.drain(Duration.ZERO).await();
            althing.services().register(options).started().await();
            assertThat(instance.get().state()).isEqualTo(ServiceInstance.State.UP);
        }
    }

    /// The members themselves are the instances, and their key-value service is called.
    @Test
    void aChannelOfGrpcCallsAllInstancesOfAService(TestCluster cluster) throws Exception {
        try (Althing althing = cluster.connect();
                ServiceNameResolvers _ = ServiceNameResolvers.install(althing.services())) {
            for (URI each : cluster.endpoints()) {
                althing.services()
                        .register(InstanceOptions.of("members", each.getHost(), each.getPort()))
                        .started()
                        .await();
            }
            ManagedChannel channel = Grpc.newChannelBuilder("althing:///members", InsecureChannelCredentials.create())
                    .build();
            try {
                Set<Long> responded = new HashSet<>();
                Waiting.until(() -> {
                    responded.add(KVGrpc.newBlockingStub(channel)
                            .range(RangeRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("k"))
                                    .build())
                            .getHeader()
                            .getMemberId());
                    return responded.size() == cluster.size();
                });
            } finally {
                channel.shutdownNow().awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }
}
