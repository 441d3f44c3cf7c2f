package io.althing.protocol.nacos.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import com.alibaba.nacos.api.config.remote.request.ConfigBatchListenRequest;
import com.alibaba.nacos.api.config.remote.response.ConfigChangeBatchListenResponse;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.api.naming.remote.NamingRemoteConstants;
import com.alibaba.nacos.api.naming.remote.request.BatchInstanceRequest;
import com.alibaba.nacos.api.naming.remote.request.InstanceRequest;
import com.alibaba.nacos.api.naming.remote.request.NotifySubscriberRequest;
import com.alibaba.nacos.api.naming.remote.request.ServiceListRequest;
import com.alibaba.nacos.api.naming.remote.request.SubscribeServiceRequest;
import com.alibaba.nacos.api.naming.remote.response.ServiceListResponse;
import com.alibaba.nacos.api.naming.remote.response.SubscribeServiceResponse;
import com.alibaba.nacos.api.remote.request.Request;
import com.alibaba.nacos.api.remote.response.Response;
import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.service.SentReleases;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.protocol.nacos.config.ConfigRequests;
import io.althing.protocol.nacos.config.NacosConfigs;
import io.althing.protocol.nacos.config.Publication;
import io.althing.protocol.nacos.naming.Naming;
import io.althing.protocol.nacos.naming.NamingRequests;
import io.althing.protocol.nacos.naming.ServiceId;
import io.althing.protocol.nacos.wire.Messages;
import io.althing.protocol.nacos.wire.NacosError;
import io.althing.protocol.nacos.wire.Payload;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Requests that Nacos' Java clients send seldom, or only in trouble.
class RequestsTest {
    private static final Caller ROOT = Caller.of("root");

    private final SoloMember member = new SoloMember();
    private final ProtocolContext context = new ProtocolContext(member, TestOptions.DEFAULT);
    private final ConfigAccess access = new ConfigAccess(context);
    private final NacosConfigs configs = new NacosConfigs(access, SentReleases.of(context), "default");
    private final ConfigRequests configRequests = new ConfigRequests(context, configs);
    private final NamingRequests naming = new NamingRequests(context, InstantSource.system());
    private final Connection connection = new Connection("1", CertificateUser.NONE, context.timers());

    @AfterEach
    void close() {
        naming.close();
        context.close();
        member.close();
    }

    private static <T> T await(CompletableFuture<T> result) throws Exception {
        return result.get(60, TimeUnit.SECONDS);
    }

    private <Q extends Request> Response send(List<RequestHandler<?, ?>> handlers, Caller caller, Q request)
            throws Exception {
        return send(connection, handlers, caller, request);
    }

    private static Response send(
            Connection connection, List<RequestHandler<?, ?>> handlers, Caller caller, Request request)
            throws Exception {
        var handler = handler(handlers, request.getClass());
        return await(
                handler.respond().apply(new RequestHandler.Call<>(connection, caller, request, RequestActivity.NONE)));
    }

    @SuppressWarnings("unchecked") // the handler of this type
    private static RequestHandler<Request, ?> handler(List<RequestHandler<?, ?>> handlers, Class<?> type) {
        return (RequestHandler<Request, ?>) handlers.stream()
                .filter(each -> each.type().equals(type))
                .findFirst()
                .orElseThrow();
    }

    private Response sendInstance(String type, Instance instance) throws Exception {
        return send(naming.handlers(), ROOT, new InstanceRequest("", "web", "DEFAULT_GROUP", type, instance));
    }

    private List<Instance> instances() throws Exception {
        return await(new Naming(context, InstantSource.system())
                        .instances(ROOT, ClientRoute.ANY, ServiceId.of("", "", "web"), "", false))
                .getHosts();
    }

    private static Instance instance() {
        var instance = new Instance();
        instance.setIp("10.0.0.1");
        instance.setPort(80);
        return instance;
    }

    @Test
    void anInstanceIsRemovedByTheNextAttemptIfTheFirstFails() throws Exception {
        sendInstance(NamingRemoteConstants.REGISTER_INSTANCE, instance());
        assertThat(instances()).hasSize(1);
        member.trouble = Outcome.Reason.NO_LEADER;
        assertThatThrownBy(() -> sendInstance(NamingRemoteConstants.DE_REGISTER_INSTANCE, instance()))
                .isInstanceOf(ExecutionException.class);
        member.trouble = null;
        sendInstance(NamingRemoteConstants.DE_REGISTER_INSTANCE, instance());
        assertThat(instances()).isEmpty();
    }

    @Test
    void aLabelThatIsNoWeightDoesNotHideAService() throws Exception {
        sendInstance(NamingRemoteConstants.REGISTER_INSTANCE, instance());
        // As a client of another protocol can label it.
        var labelled = new io.althing.feature.registry.state.model.Instance(
                new InstanceId("nacos-web", "10.0.0.1:80"),
                "web",
                "10.0.0.1",
                80,
                List.of(),
                new TreeMap<>(Map.of("nacos.weight", "heavy")),
                new TreeMap<>(),
                1,
                1,
                false);
        var put = new RegistryOperation.PutInstance(labelled, InstanceState.UP, 0, RegistryOperation.ANY);
        var applied = new CompletableFuture<Object>();
        member.write(new RegistryRequest(List.of(put)).command(), applied::complete);
        assertThat(await(applied)).asString().contains("Done");
        assertThat(instances()).extracting(Instance::getWeight).containsExactly(1.0);
    }

    @Test
    void aRequestThatListensToTooManyFilesIsRefusedWithTheErrorOfNacos() {
        var request = new ConfigBatchListenRequest();
        for (int i = 0; i <= Subscriptions.MAX; i++) {
            request.addConfigListenContext("a", "x" + i, "", "");
        }
        assertThatThrownBy(() -> send(configRequests.handlers(), ROOT, request))
                .satisfies(error -> assertThat(NacosError.of(error).code()).isEqualTo(NacosException.OVER_THRESHOLD));
        assertThat(configRequests.listenerCount()).isZero();
    }

    @Test
    void aClientHearsOnlyOfTheFilesThatItMayRead() throws Exception {
        var file = configs.namespace("", "a", "x");
        await(configs.publish(ROOT, file, new Publication("1", "", "", "", "", "", "", "")));
        var permission = KeyRange.single(ConfigPermission.RELEASES.key(file));
        for (AuthChange change : List.of(
                new AuthChange.AddUser("root", "hash"),
                new AuthChange.GrantRole("root", "root"),
                new AuthChange.AddUser("ann", "hash"),
                new AuthChange.AddRole("reader"),
                new AuthChange.GrantPermission("reader", new RangePermission(RangePermission.Access.READ, permission)),
                new AuthChange.GrantRole("ann", "reader"),
                new AuthChange.Enable(Bytes.utf8("key")))) {
            var applied = new CompletableFuture<Object>();
            member.write(change, applied::complete);
            assertThat(await(applied)).asString().doesNotContain("Failed");
        }
        var request = new ConfigBatchListenRequest();
        request.addConfigListenContext("b", "x", "", "");
        request.addConfigListenContext("a", "x", "", "");
        var response = (ConfigChangeBatchListenResponse) send(configRequests.handlers(), Caller.of("ann"), request);
        assertThat(response.getChangedConfigs()).hasSize(1);
        assertThat(response.getChangedConfigs().getFirst().getGroup()).isEqualTo("a");
        assertThat(configRequests.listenerCount()).isEqualTo(1);

        member.write(new AuthChange.RevokeRole("ann", "reader").onBehalfOf(ROOT), _ -> {});
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (configRequests.listenerCount() > 0) {
            assertThat(System.nanoTime()).isLessThan(end);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    /// The push can arrive first. A client then logs "out of date data received" for an older response.
    @Test
    void theResponseToASubscriptionIsNotOlderThanItsFirstPush() throws Exception {
        var pushed = new CompletableFuture<Payload>();
        connection.open(new Connection.Description("", Map.of()), new StreamObserver<>() {
            @Override
            public void onNext(Payload push) {
                pushed.complete(push);
            }

            @Override
            public void onError(Throwable cause) {}

            @Override
            public void onCompleted() {}
        });
        var millis = new AtomicLong();
        try (var ticking = new NamingRequests(context, () -> Instant.ofEpochMilli(millis.incrementAndGet()))) {
            var response = (SubscribeServiceResponse)
                    send(ticking.handlers(), ROOT, new SubscribeServiceRequest("", "", "web", "", true));

            var push = Messages.read(await(pushed), NotifySubscriberRequest.class);
            assertThat(push.getServiceInfo().getLastRefTime())
                    .isEqualTo(response.getServiceInfo().getLastRefTime());
        }
    }

    @Test
    void instancesAreReadAsTheyWereRegistered() throws Exception {
        var one = instance();
        one.setIp("::1");
        one.setClusterName("90");
        one.setInstanceId("own");
        var other = instance();
        other.setIp("::1:80");
        other.setPort(90);
        other.setClusterName("DEFAULT");
        other.setMetadata(Map.of("nacos.cluster", "a", "nacos.weight", "7", "nacos.metadata.nacos.weight", "8"));
        var batch = new BatchInstanceRequest(
                "", "web", "DEFAULT_GROUP", NamingRemoteConstants.BATCH_REGISTER_INSTANCE, List.of(one, other));
        send(naming.handlers(), ROOT, batch);
        assertThat(instances())
                .usingRecursiveFieldByFieldElementComparatorOnFields("ip", "port", "clusterName", "weight", "metadata")
                .containsExactlyInAnyOrder(one, other);
        assertThat(instances()).extracting(Instance::getInstanceId).contains("own");
    }

    @Test
    void aPageOfServicesHasTheSizeThatTheClientAsksFor() throws Exception {
        for (int i = 0; i < 1_001; i++) {
            var request = new InstanceRequest(
                    "", "web" + i, "DEFAULT_GROUP", NamingRemoteConstants.REGISTER_INSTANCE, instance());
            send(naming.handlers(), ROOT, request);
        }
        var all = new ServiceListRequest("", "DEFAULT_GROUP", 1, Integer.MAX_VALUE);
        assertThat(((ServiceListResponse) send(naming.handlers(), ROOT, all)).getServiceNames())
                .hasSize(1_001);
    }

    @Test
    void aProcessThatStopsDoesNotRemoveItsSuccessorAtTheSameAddress() throws Exception {
        sendInstance(NamingRemoteConstants.REGISTER_INSTANCE, instance());
        var request =
                new InstanceRequest("", "web", "DEFAULT_GROUP", NamingRemoteConstants.REGISTER_INSTANCE, instance());
        send(new Connection("2", CertificateUser.NONE, context.timers()), naming.handlers(), ROOT, request);
        sendInstance(NamingRemoteConstants.DE_REGISTER_INSTANCE, instance());
        assertThat(instances()).hasSize(1);
    }

    private void sendBatch(Connection from, int firstPort, int count) throws Exception {
        send(from, naming.handlers(), ROOT, batch("web", firstPort, count));
    }

    private static Request batch(String service, int firstPort, int count) {
        List<Instance> batch = IntStream.range(firstPort, firstPort + count)
                .mapToObj(port -> {
                    var instance = instance();
                    instance.setPort(port);
                    return instance;
                })
                .toList();
        String type = NamingRemoteConstants.BATCH_REGISTER_INSTANCE;
        return new BatchInstanceRequest("", service, "DEFAULT_GROUP", type, batch);
    }

    @Test
    void aFullBatchReplacesAnotherOne() throws Exception {
        sendBatch(connection, 1, 1_000);
        sendBatch(connection, 2_001, 1_000);
        assertThat(instances()).hasSize(1_000).allMatch(each -> each.getPort() > 2_000);
    }

    @Test
    void aBatchThatIsTooLargeDoesNotBlockLaterChanges() throws Exception {
        sendBatch(connection, 1, 1);
        assertThatThrownBy(() -> sendBatch(connection, 2, 1_001)).hasMessageContaining("1000 instances");
        sendInstance(NamingRemoteConstants.DE_REGISTER_INSTANCE, instance());
        assertThat(instances()).isEmpty();
    }

    @Test
    void instancesThatAnotherConnectionHasTakenOverAreSkippedTogether() throws Exception {
        sendBatch(connection, 1, 100);
        sendBatch(new Connection("2", CertificateUser.NONE, context.timers()), 1, 90);
        long before = member.logged.get();
        sendInstance(NamingRemoteConstants.DE_REGISTER_INSTANCE, instance());
        assertThat(member.logged.get() - before).as("entries in the log").isEqualTo(2);
        assertThat(instances()).hasSize(90);
    }

    @Test
    @Tag("extended")
    void onlyFailedBatchesOfEverNewInstancesEndAConnection() throws Exception {
        var ended = new CompletableFuture<Void>();
        connection.onEnd(() -> ended.complete(null));
        for (int i = 0; i < 12; i++) {
            sendBatch(connection, 1 + i % 2 * 1_000, 1_000);
        }
        member.trouble = Outcome.Reason.NO_LEADER;
        for (int i = 0; i < 20; i++) {
            int firstPort = 10_000 + i / 2 * 1_000;
            assertThatThrownBy(() -> sendBatch(connection, firstPort, 1_000)).isInstanceOf(ExecutionException.class);
        }
        assertThat(ended).isNotDone();
        assertThatThrownBy(() -> sendBatch(connection, 30_000, 1)).hasMessageContaining("connect again");
        assertThat(ended).isDone();
    }

    @Test
    void anInvalidAddressDoesNotBlockLaterChanges() throws Exception {
        var invalid = instance();
        invalid.setIp("x".repeat(513));
        assertThatThrownBy(() -> sendInstance(NamingRemoteConstants.REGISTER_INSTANCE, invalid))
                .hasMessageContaining("512 characters");
        sendInstance(NamingRemoteConstants.REGISTER_INSTANCE, instance());
        assertThat(instances()).hasSize(1);
    }

    @Test
    @Tag("extended")
    void aConnectionCanRegisterMoreServicesThanItCanFollow() throws Exception {
        var handler = handler(naming.handlers(), InstanceRequest.class);
        List<CompletableFuture<?>> running = new ArrayList<>();
        for (int i = 0; i <= Subscriptions.MAX; i++) {
            var request = new InstanceRequest("", "web" + i, "", NamingRemoteConstants.REGISTER_INSTANCE, instance());
            running.add(handler.respond()
                    .apply(new RequestHandler.Call<>(connection, ROOT, request, RequestActivity.NONE)));
            if (i % 500 == 0) {
                await(CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new)));
                running.clear();
            }
        }
        assertThat(await(new Naming(context, InstantSource.system())
                                .instances(
                                        ROOT,
                                        ClientRoute.ANY,
                                        ServiceId.of("", "", "web" + Subscriptions.MAX),
                                        "",
                                        false))
                        .getHosts())
                .hasSize(1);
    }

    /// The requests that leave something in the member's memory, each with a large part that the
    /// registry or the configuration would not store.
    static Stream<Named<IntFunction<Request>>> keptRequests() {
        String large = " ".repeat(100_000);
        return Stream.of(
                named("a subscription with many clusters", i -> {
                    return new SubscribeServiceRequest("", "", "web" + i, "a," + large, true);
                }),
                named("a subscription to a long name", i -> new SubscribeServiceRequest("", "", i + large, "", true)),
                named("a listener with a padded tenant", i -> {
                    var request = new ConfigBatchListenRequest();
                    request.addConfigListenContext("a", "x" + i, "shop" + large, "");
                    return request;
                }),
                named("a batch that another connection can take over", i -> batch("web" + i, 1, 1_000)));
    }

    @ParameterizedTest
    @MethodSource("keptRequests")
    void whatAConnectionKeepsIsLimitedByItsSizeAndIsFreedAtItsEnd(IntFunction<Request> requests) {
        MemoryPool pool = member.memory(HeapShare.WATCHES).limit(4 << 20, Long.MAX_VALUE);
        List<RequestHandler<?, ?>> handlers = new ArrayList<>(naming.handlers());
        handlers.addAll(configRequests.handlers());

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 40; i++) {
                        send(handlers, ROOT, requests.apply(i));
                    }
                })
                .cause()
                .satisfies(error -> assertThat(NacosError.of(error).code()).isEqualTo(NacosException.OVER_THRESHOLD));
        assertThat(pool.heldBytes()).isPositive();
        connection.end();
        assertThat(pool.heldBytes()).isZero();
    }

    @Test
    void aClientCanDeregisterAndUnsubscribeWhileTheMemoryIsFull() throws Exception {
        sendBatch(connection, 1, 10);
        send(naming.handlers(), ROOT, new SubscribeServiceRequest("", "", "web", "", true));
        MemoryPool pool = member.memory(HeapShare.WATCHES).limit(1, 1);

        sendInstance(NamingRemoteConstants.DE_REGISTER_INSTANCE, instance());
        sendInstance(NamingRemoteConstants.DE_REGISTER_INSTANCE, instance());
        send(naming.handlers(), ROOT, new SubscribeServiceRequest("", "", "web", "", false));

        assertThat(instances()).isEmpty();
        assertThat(pool.heldBytes()).isZero();
    }
}
