package io.althing.platform.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.DeregisterInstanceRequest;
import io.althing.api.v1.DrainInstanceRequest;
import io.althing.api.v1.DrainInstanceResponse;
import io.althing.api.v1.Instance;
import io.althing.api.v1.InstanceHealth;
import io.althing.api.v1.InstanceId;
import io.althing.api.v1.InstanceState;
import io.althing.api.v1.ListInstancesRequest;
import io.althing.api.v1.ListNodesRequest;
import io.althing.api.v1.ListServicesRequest;
import io.althing.api.v1.RegisterInstanceRequest;
import io.althing.api.v1.RegisterInstanceResponse;
import io.althing.api.v1.ReportHealthRequest;
import io.althing.api.v1.ServicesGrpc;
import io.althing.api.v1.SubscribeRequest;
import io.althing.api.v1.SubscribeResponse;
import io.althing.feature.registry.service.nativeapi.ServicesService;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolOptions;
import io.althing.platform.SoloMember;
import io.althing.store.command.Command;
import io.grpc.Channel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ServicesServiceTest {
    private static final long WAIT_SECONDS = 20;

    @RegisterExtension
    final NativeFixture fixture = new NativeFixture();

    /// A client's side of a subscription.
    private final class Subscriber implements StreamObserver<SubscribeResponse> {
        final BlockingQueue<SubscribeResponse> received = new LinkedBlockingQueue<>();
        final StreamObserver<SubscribeRequest> out;

        Subscriber(String service, long known) {
            this(fixture.channel(), service, known);
        }

        Subscriber(Channel channel, String service, long known) {
            out = ServicesGrpc.newStub(channel).subscribe(this);
            out.onNext(SubscribeRequest.newBuilder()
                    .setService(service)
                    .setKnownRevision(known)
                    .setKnownCluster(SoloMember.CLUSTER_ID)
                    .build());
        }

        SubscribeResponse next() throws InterruptedException {
            SubscribeResponse response = received.poll(WAIT_SECONDS, TimeUnit.SECONDS);
            assertThat(response).isNotNull();
            return response;
        }

        /// Returns the next response that is not only progress.
        SubscribeResponse change() throws InterruptedException {
            while (true) {
                SubscribeResponse response = next();
                if (response.getInstancesCount() + response.getRemovedCount() > 0) {
                    return response;
                }
            }
        }

        void confirm(SubscribeResponse response) {
            out.onNext(SubscribeRequest.newBuilder()
                    .setConfirmedRevision(response.getRevision())
                    .build());
        }

        @Override
        public void onNext(SubscribeResponse response) {
            received.add(response);
        }

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
    }

    private ServicesGrpc.ServicesBlockingStub services() {
        return ServicesGrpc.newBlockingStub(fixture.channel());
    }

    private RegisterInstanceResponse register(String service, String name) {
        return services()
                .register(RegisterInstanceRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setId(InstanceId.newBuilder().setName(name))
                                .setService(service)
                                .setHost("10.0.0.1")
                                .setPort(80))
                        .build());
    }

    /// The node is charged to no user, so a user could otherwise fill the registry beyond its
    /// limit.
    @Test
    void aRefusedRegistrationLeavesNoSharedNode() {
        var request = RegisterInstanceRequest.newBuilder()
                .setInstance(Instance.newBuilder()
                        .setId(InstanceId.newBuilder().setName("a"))
                        .setService("orders")
                        .setHost("10.0.0.1"))
                .setLease(4711)
                .build();
        assertThatThrownBy(() -> services().register(request)).hasMessageContaining("lease");
        assertThat(services().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList())
                .isEmpty();
    }

    @Test
    void aSubscriberReceivesTheListAndThenChanges() throws Exception {
        RegisterInstanceResponse first = register("orders", "a");
        register("other", "x");
        Subscriber subscriber = new Subscriber("orders", 0);
        SubscribeResponse list = subscriber.next();
        assertThat(list.getComplete()).isTrue();
        assertThat(list.getInstancesList()).singleElement().satisfies(each -> {
            assertThat(each.getInstance().getId()).isEqualTo(first.getId());
            assertThat(each.getInstance().getHost()).isEqualTo("10.0.0.1");
            assertThat(each.getState()).isEqualTo(InstanceState.UP);
        });

        RegisterInstanceResponse second = register("orders", "b");
        SubscribeResponse added = subscriber.change();
        assertThat(added.getComplete()).isFalse();
        assertThat(added.getRevision()).isEqualTo(second.getRevision());
        assertThat(added.getInstancesList()).hasSize(1);

        services()
                .deregister(DeregisterInstanceRequest.newBuilder()
                        .setId(first.getId())
                        .build());
        assertThat(subscriber.change().getRemovedList()).containsExactly(first.getId());
    }

    @Test
    void aSubscriberThatKnowsARevisionReceivesOnlyLaterChanges() throws Exception {
        RegisterInstanceResponse first = register("orders", "a");
        register("orders", "b");
        Subscriber subscriber = new Subscriber("orders", first.getRevision());
        SubscribeResponse change = subscriber.change();
        assertThat(change.getComplete()).isFalse();
        assertThat(change.getInstancesList())
                .singleElement()
                .matches(each -> each.getInstance().getId().getName().equals("b"));
    }

    /// Only the threads for reads have a budget. The one for watches serves all subscribers.
    @Test
    void theListAfterACompactionIsReadLikeEveryOther() throws Exception {
        long known = register("orders", "a").getRevision();
        register("orders", "b");
        var compacted = new CompletableFuture<Object>();
        fixture.member()
                .write(
                        new Command.Compact(register("orders", "c").getRevision(), Command.Compact.ALL_KEYSPACES),
                        compacted::complete);
        compacted.join();
        var threads = new CopyOnWriteArrayList<String>();
        try (var context = new ProtocolContext(fixture.member(), ProtocolOptions.DEFAULT);
                var service = new ServicesService(
                        context, _ -> threads.add(Thread.currentThread().getName()) ? 0 : 1)) {
            String name = InProcessServerBuilder.generateName();
            var server = InProcessServerBuilder.forName(name)
                    .addService(service)
                    .build()
                    .start();
            var channel = InProcessChannelBuilder.forName(name).build();
            try {
                SubscribeResponse list = new Subscriber(channel, "orders", known).change();

                assertThat(list.getComplete()).isTrue();
                assertThat(threads).hasSize(3).allMatch(thread -> thread.contains("state-reads"));
            } finally {
                channel.shutdownNow();
                server.shutdownNow();
            }
        }
    }

    @Test
    void aDrainEndsWhenAllSubscribersHaveConfirmedIt() throws Exception {
        InstanceId id = register("orders", "a").getId();
        Subscriber one = new Subscriber("orders", 0);
        Subscriber other = new Subscriber("orders", 0);
        one.confirm(one.next());
        other.confirm(other.next());
        CompletableFuture<DrainInstanceResponse> drained = CompletableFuture.supplyAsync(() -> services()
                .drain(DrainInstanceRequest.newBuilder()
                        .setId(id)
                        .setWaitMillis(TimeUnit.SECONDS.toMillis(WAIT_SECONDS))
                        .build()));
        SubscribeResponse change = one.change();
        assertThat(change.getInstances(0).getState()).isEqualTo(InstanceState.DRAINING);
        one.confirm(change);
        SubscribeResponse same = other.change();
        assertThat(drained).isNotDone();
        other.confirm(same);
        assertThat(drained.get(WAIT_SECONDS, TimeUnit.SECONDS).getConfirmed()).isTrue();
    }

    @Test
    void aDrainReturnsAtItsTimeoutIfASubscriberDoesNotConfirm() throws Exception {
        InstanceId id = register("orders", "a").getId();
        Subscriber silent = new Subscriber("orders", 0);
        silent.next();
        DrainInstanceResponse response = services()
                .drain(DrainInstanceRequest.newBuilder()
                        .setId(id)
                        .setWaitMillis(50)
                        .build());
        assertThat(response.getConfirmed()).isFalse();
        assertThat(response.getMissingMembersCount()).isEqualTo(1);
    }

    @Test
    void aListNamesTheReasonWhyAnInstanceIsNotAvailable() {
        InstanceId id = register("orders", "a").getId();
        register("orders", "b");
        services()
                .reportHealth(ReportHealthRequest.newBuilder()
                        .setId(id)
                        .setHealth(InstanceHealth.CRITICAL)
                        .setOutput("the disk is full")
                        .build());
        assertThat(services()
                        .listInstances(ListInstancesRequest.newBuilder()
                                .setService("orders")
                                .build())
                        .getFailingList())
                .singleElement()
                .matches(each ->
                        each.getInstance().equals("a") && each.getOutput().equals("the disk is full"));
        assertThat(services().list(ListServicesRequest.getDefaultInstance()).getServicesList())
                .singleElement()
                .matches(each -> each.getInstances() == 2 && each.getAvailable() == 1);
    }

    @Test
    void invalidRequestsAreRefused() {
        assertThatThrownBy(() -> register("", "a")).hasMessageContaining("INVALID_ARGUMENT");
        assertThatThrownBy(() -> services()
                        .drain(DrainInstanceRequest.newBuilder()
                                .setId(InstanceId.newBuilder().setNode("none").setName("a"))
                                .build()))
                .hasMessageContaining("there is no instance");
    }
}
