package io.althing.feature.registry.service.nativeapi;

import io.althing.api.v1.DeregisterInstanceRequest;
import io.althing.api.v1.DeregisterInstanceResponse;
import io.althing.api.v1.DrainInstanceRequest;
import io.althing.api.v1.DrainInstanceResponse;
import io.althing.api.v1.ListInstancesRequest;
import io.althing.api.v1.ListInstancesResponse;
import io.althing.api.v1.ListNodesRequest;
import io.althing.api.v1.ListNodesResponse;
import io.althing.api.v1.ListServicesRequest;
import io.althing.api.v1.ListServicesResponse;
import io.althing.api.v1.RegisterInstanceRequest;
import io.althing.api.v1.RegisterInstanceResponse;
import io.althing.api.v1.ReportHealthRequest;
import io.althing.api.v1.ReportHealthResponse;
import io.althing.api.v1.ServicesGrpc;
import io.althing.api.v1.SetInstanceStateRequest;
import io.althing.api.v1.SetInstanceStateResponse;
import io.althing.api.v1.SubscribeRequest;
import io.althing.api.v1.SubscribeResponse;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.Datacenters;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.RequiredField;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.waiting.CallbackExecutor;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;

/// althing.v1.Services.
public final class ServicesService extends ServicesGrpc.ServicesImplBase implements AutoCloseable {
    private static final int PROGRESS_SECONDS = 2;

    /// A node that programs share has no address of its own.
    private static final String NO_ADDRESS = "0.0.0.0";

    /// Requests of the member itself.
    private static final Caller MEMBER = Caller.of("root");

    private final ProtocolContext context;
    private final Member member;
    private final CallbackExecutor watchExecutor;
    private final Executor backgroundExecutor;
    private final RegistryCalls calls;
    private final InstanceMessages messages;
    private final Subscribers subscribers;
    private final ScheduledFuture<?> ticks;

    /// @param ageMillis returns how old a revision is, as far as this member knows
    public ServicesService(ProtocolContext context, LongUnaryOperator ageMillis) {
        this.context = context;
        this.member = context.member();
        this.watchExecutor = CallbackExecutor.on(context.watchExecutor());
        this.backgroundExecutor = context.backgroundExecutor();
        this.calls = new RegistryCalls(member);
        this.messages = new InstanceMessages(ageMillis);
        this.subscribers = new Subscribers(member, watchExecutor);
        subscribers.start();
        this.ticks = context.timers()
                .scheduleAtFixedRate(subscribers::tick, PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void register(RegisterInstanceRequest request, StreamObserver<RegisterInstanceResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            Instance instance = InstanceMessages.instance(request.getInstance());
            InstanceId id = instance.id();
            List<RegistryOperation> operations = new ArrayList<>();
            operations.add(new RegistryOperation.PutInstance(
                    instance, InstanceMessages.state(request.getState()), request.getLease(), RegistryOperation.ANY));
            RegistryView registry = new RegistryView(member.store().keys(RegistryModule.NUMBER));
            for (int i = 0; i < request.getChecksCount(); i++) {
                Check check = InstanceMessages.check(id, i + 1, request.getChecks(i));
                var present = registry.check(check.id());
                // Registering it again would forget its health.
                if (present == null || !present.value().definition().equals(check.definition())) {
                    operations.add(new RegistryOperation.PutCheck(check, RegistryOperation.ANY));
                }
            }
            submit(caller, operations, InstanceMessages.isOnOwnNode(request.getInstance()), id, call);
        });
    }

    /// Creates the node that programs share if it is missing. The caller needs no permission for it.
    private void submit(
            Caller caller,
            List<RegistryOperation> operations,
            boolean isOnOwnNode,
            InstanceId id,
            StreamObserver<RegisterInstanceResponse> call) {
        calls.submit(
                caller,
                operations,
                call,
                revision -> UnaryResponses.complete(
                        call,
                        RegisterInstanceResponse.newBuilder()
                                .setRevision(revision)
                                .setId(InstanceMessages.message(id))
                                .build()),
                refused -> {
                    if (isOnOwnNode || refused.reason() != RegistryResponse.Reason.NO_SUCH_NODE) {
                        return false;
                    }
                    var node = new Node(
                            id.node(), "", NO_ADDRESS, Collections.emptySortedMap(), Collections.emptySortedMap());
                    calls.submit(
                            MEMBER,
                            new RegistryOperation.PutNode(node, RegistryOperation.ANY),
                            call,
                            _ -> submit(caller, operations, true, id, call));
                    return true;
                });
    }

    @Override
    public void deregister(DeregisterInstanceRequest request, StreamObserver<DeregisterInstanceResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            var delete =
                    new RegistryOperation.DeleteInstance(InstanceMessages.id(request.getId()), RegistryOperation.ANY);
            calls.submit(
                    caller,
                    List.of(delete),
                    call,
                    revision -> UnaryResponses.complete(
                            call,
                            DeregisterInstanceResponse.newBuilder()
                                    .setRevision(revision)
                                    .build()),
                    refused -> {
                        boolean isGone = refused.reason() == RegistryResponse.Reason.NO_SUCH_INSTANCE;
                        if (isGone) {
                            UnaryResponses.complete(call, DeregisterInstanceResponse.getDefaultInstance());
                        }
                        return isGone;
                    });
        });
    }

    @Override
    public void setState(SetInstanceStateRequest request, StreamObserver<SetInstanceStateResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            RequiredField.check(request.hasState(), "state", "UP, STARTING, DRAINING or DOWN");
            var set = stateChange(
                    InstanceMessages.id(request.getId()),
                    InstanceMessages.state(request.getState()),
                    request.getByOwner());
            calls.submit(
                    caller,
                    set,
                    call,
                    revision -> UnaryResponses.complete(
                            call,
                            SetInstanceStateResponse.newBuilder()
                                    .setRevision(revision)
                                    .build()));
        });
    }

    private static RegistryOperation stateChange(InstanceId id, InstanceState state, boolean isByOwner) {
        return isByOwner ? new RegistryOperation.SetState(id, state) : new RegistryOperation.OverrideState(id, state);
    }

    /// The health is that of a check, which is created with the first report.
    @Override
    public void reportHealth(ReportHealthRequest request, StreamObserver<ReportHealthResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            RequiredField.check(request.hasHealth(), "health", "PASSING, WARNING or CRITICAL");
            InstanceId id = InstanceMessages.id(request.getId());
            Check check = new Check(
                    InstanceMessages.checkId(id, 0),
                    "reported by the program",
                    id.name(),
                    InstanceMessages.health(request.getHealth()),
                    request.getOutput(),
                    "",
                    CheckDefinition.REPORTED);
            calls.submit(
                    caller,
                    new RegistryOperation.PutCheck(check, RegistryOperation.ANY),
                    call,
                    revision -> UnaryResponses.complete(
                            call,
                            ReportHealthResponse.newBuilder()
                                    .setRevision(revision)
                                    .build()));
        });
    }

    @Override
    public void drain(DrainInstanceRequest request, StreamObserver<DrainInstanceResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            InstanceId id = InstanceMessages.id(request.getId());
            DrainCall drainCall = new DrainCall(member, context.waitingCalls(), id, call);
            calls.submit(
                    caller,
                    stateChange(id, InstanceState.DRAINING, request.getByOwner()),
                    call,
                    _ -> drainCall.start(request.getWaitMillis()));
        });
    }

    @Override
    public void list(ListServicesRequest request, StreamObserver<ListServicesResponse> call) {
        list(backgroundExecutor, request.getDatacenter(), call, listing -> listing.services(request.getPrefix()));
    }

    @Override
    public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> call) {
        list(backgroundExecutor, "", call, listing -> listing.nodes(request.getLabel()));
    }

    private <T> void list(
            Executor executor, String datacenter, StreamObserver<T> call, Function<RegistryListing, T> read) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        Consumer<StoreView> list = store -> {
            RegistryLocation location = location(datacenter, store);
            try {
                // With many instances it takes too long for the event loop.
                executor.execute(() -> UnaryResponses.checked(
                        call,
                        () -> UnaryResponses.complete(
                                call, read.apply(new RegistryListing(store, location, caller, messages)))));
            } catch (RejectedExecutionException _) {
                throw GrpcErrors.of(Outcome.Reason.OVERLOADED);
            }
        };
        if (isLocal(datacenter)) {
            UnaryResponses.whenLinearizable(member, call, list);
        } else {
            // A copy is old anyway, and can be read without a leader.
            UnaryResponses.checked(call, () -> list.accept(member.store()));
        }
    }

    private boolean isLocal(String datacenter) {
        return datacenter.isEmpty()
                || datacenter.equalsIgnoreCase(Datacenters.of(context).local());
    }

    private RegistryLocation location(String datacenter, StoreView store) {
        String local = Datacenters.of(context).local();
        RegistryLocation location = RegistryLocation.find(datacenter, local, store);
        if (location == null) {
            throw RegistryErrors.noSuchDatacenter(datacenter);
        }
        return location;
    }

    @Override
    public void listInstances(ListInstancesRequest request, StreamObserver<ListInstancesResponse> call) {
        list(
                watchExecutor.executor(),
                request.getDatacenter(),
                call,
                listing -> listing.instances(request.getService()));
    }

    @Override
    public StreamObserver<SubscribeRequest> subscribe(StreamObserver<SubscribeResponse> call) {
        return new InstanceSubscription(
                member,
                Datacenters.of(context).local(),
                watchExecutor,
                messages,
                subscribers,
                AuthenticationInterceptor.currentCaller(),
                (ServerCallStreamObserver<SubscribeResponse>) call);
    }

    public Subscribers subscribers() {
        return subscribers;
    }

    /// Ends the subscriptions before a stop: their clients continue at another member.
    public void drain() {
        subscribers.drain();
    }

    @Override
    public void close() {
        ticks.cancel(false);
        subscribers.close();
    }
}
