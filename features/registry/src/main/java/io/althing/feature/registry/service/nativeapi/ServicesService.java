package io.althing.feature.registry.service.nativeapi;

import io.althing.api.v1.AdjustInstanceRequest;
import io.althing.api.v1.AdjustInstanceResponse;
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
import io.althing.feature.registry.service.RegistrationRules;
import io.althing.feature.registry.service.SharedNodes;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.feature.registry.state.model.Adjustment;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.node.WriteSource;
import io.althing.platform.Datacenters;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.RequiredField;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;

/// Implements the gRPC service `althing.v1.Services`, which registers, lists and drains service
/// instances, and streams their changes.
public final class ServicesService extends ServicesGrpc.ServicesImplBase implements AutoCloseable {
    private static final int PROGRESS_SECONDS = 2;

    private final ProtocolContext context;
    private final StateAccess<RegistryRequest> registry;
    private final InstanceMessages messages;
    private final Subscribers subscribers = new Subscribers();
    private final ScheduledFuture<?> ticks;

    /// @param ageMillis returns the age of a revision in milliseconds, as far as this member knows
    ///     it
    public ServicesService(ProtocolContext context, LongUnaryOperator ageMillis) {
        this.context = context;
        this.registry = context.access(RegistryModule.MACHINE);
        this.messages = new InstanceMessages(ageMillis);
        context.provide(Subscribers.class, subscribers);
        this.ticks = context.timers()
                .scheduleAtFixedRate(subscribers::sendProgress, PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void register(RegisterInstanceRequest request, StreamObserver<RegisterInstanceResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        context.arrivalOrder()
                .afterRead(
                        WriteSource.current(),
                        caller,
                        () -> registration(request),
                        changes -> register(caller, request, changes, call),
                        call::onError);
    }

    /// Returns the operations that register an instance with its checks. Reads the store.
    private RegistryRequest registration(RegisterInstanceRequest request) {
        Instance instance = InstanceMessages.instance(request.getInstance());
        List<RegistryOperation> operations = new ArrayList<>();
        operations.add(new RegistryOperation.PutInstance(
                instance, InstanceMessages.state(request.getState()), request.getLease(), RegistryOperation.ANY));
        for (int i = 0; i < request.getChecksCount(); i++) {
            Check check = InstanceMessages.check(instance.id(), i + 1, request.getChecks(i));
            // Skip a check that is already registered, because registering it again would reset its health.
            if (!registry.readNow(keys -> isRegistered(check, new RegistryView(keys)))) {
                operations.add(new RegistryOperation.PutCheck(check, RegistryOperation.ANY));
            }
        }
        return new RegistryRequest(operations);
    }

    private void register(
            Caller caller,
            RegisterInstanceRequest request,
            RegistryRequest changes,
            StreamObserver<RegisterInstanceResponse> call) {
        UnaryResponses.respond(call, () -> {
            Instance instance = InstanceMessages.instance(request.getInstance());
            InstanceId id = instance.id();
            CompletableFuture<RegistryResponse> written = InstanceMessages.isOnOwnNode(request.getInstance())
                    ? RegistrationRules.check(
                                    registry, caller, InstanceMessages.sharedNode(instance.service()), changes)
                            .thenCompose(_ -> registry.write(caller, changes, RegistryResponse.class))
                    : SharedNodes.write(registry, caller, id.node(), changes);
            return written.thenApply(response -> RegisterInstanceResponse.newBuilder()
                    .setRevision(revisionOf(response))
                    .setId(InstanceMessages.message(id))
                    .build());
        });
    }

    private static boolean isRegistered(Check check, RegistryView view) {
        var present = view.check(check.id());
        return present != null && present.value().definition().equals(check.definition());
    }

    private CompletableFuture<RegistryResponse> write(RegistryRequest request) {
        return registry.write(AuthenticationInterceptor.currentCaller(), request, RegistryResponse.class);
    }

    /// Writes one operation, and returns the revision of the change.
    private CompletableFuture<Long> write(RegistryOperation operation) {
        return write(RegistryRequest.of(operation)).thenApply(ServicesService::revisionOf);
    }

    private static long revisionOf(RegistryResponse response) {
        return switch (response) {
            case RegistryResponse.Done(var revision) -> revision;
            case RegistryResponse.Refused refused -> throw refused.exception();
        };
    }

    @Override
    public void deregister(DeregisterInstanceRequest request, StreamObserver<DeregisterInstanceResponse> call) {
        var delete = new RegistryOperation.DeleteInstance(InstanceMessages.id(request.getId()), RegistryOperation.ANY);
        UnaryResponses.respond(
                call,
                () -> write(RegistryRequest.of(delete))
                        .thenApply(response -> DeregisterInstanceResponse.newBuilder()
                                .setRevision(
                                        response.isRefusedFor(RegistryResponse.Reason.NO_SUCH_INSTANCE)
                                                ? 0
                                                : revisionOf(response))
                                .build()));
    }

    @Override
    public void setState(SetInstanceStateRequest request, StreamObserver<SetInstanceStateResponse> call) {
        UnaryResponses.respond(call, () -> {
            RequiredField.check(request.hasState(), "state", "UP, STARTING, DRAINING or DOWN");
            InstanceState state = InstanceMessages.state(request.getState());
            return write(stateChange(InstanceMessages.id(request.getId()), state, request.getByOwner()))
                    .thenApply(revision -> SetInstanceStateResponse.newBuilder()
                            .setRevision(revision)
                            .build());
        });
    }

    @Override
    public void adjust(AdjustInstanceRequest request, StreamObserver<AdjustInstanceResponse> call) {
        UnaryResponses.respond(call, () -> {
            var adjustment = new Adjustment(
                    request.hasWeight() ? request.getWeight() : null,
                    new TreeMap<>(request.getLabelsMap()),
                    request.getRemovedLabelsList());
            InstanceId id = InstanceMessages.id(request.getId());
            return write(new RegistryOperation.AdjustInstance(id, adjustment, request.getReset()))
                    .thenApply(revision -> AdjustInstanceResponse.newBuilder()
                            .setRevision(revision)
                            .build());
        });
    }

    private static RegistryOperation stateChange(InstanceId id, InstanceState state, boolean isByOwner) {
        return isByOwner ? new RegistryOperation.SetState(id, state) : new RegistryOperation.OverrideState(id, state);
    }

    /// Stores the health that a program reports for its instance. It is stored as a check, which
    /// the first report creates.
    @Override
    public void reportHealth(ReportHealthRequest request, StreamObserver<ReportHealthResponse> call) {
        UnaryResponses.respond(call, () -> {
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
            return write(new RegistryOperation.PutCheck(check, RegistryOperation.ANY))
                    .thenApply(revision -> ReportHealthResponse.newBuilder()
                            .setRevision(revision)
                            .build());
        });
    }

    @Override
    public void drain(DrainInstanceRequest request, StreamObserver<DrainInstanceResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        InstanceId id = InstanceMessages.id(request.getId());
        var drainCall = new DrainCall(context, id, call);
        write(stateChange(id, InstanceState.DRAINING, request.getByOwner()))
                .thenRun(() -> drainCall.start(caller, request.getWaitMillis()))
                .exceptionally(failure -> {
                    drainCall.ended(RequestErrors.of(failure));
                    return null;
                });
    }

    @Override
    public void list(ListServicesRequest request, StreamObserver<ListServicesResponse> call) {
        list(request.getDatacenter(), ReadPermission.ANY_USER, call, listing -> listing.services(request.getPrefix()));
    }

    @Override
    public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> call) {
        list("", ReadPermission.ANY_USER, call, listing -> listing.nodes(request.getLabel()));
    }

    @Override
    public void listInstances(ListInstancesRequest request, StreamObserver<ListInstancesResponse> call) {
        var permission = ReadPermission.of(RegistryView.serviceName(request.getService()));
        list(request.getDatacenter(), permission, call, listing -> listing.instances(request.getService()));
    }

    private <T> void list(
            String datacenter, ReadPermission permission, StreamObserver<T> call, Function<RegistryListing, T> read) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.respond(
                call,
                () -> context.cacheFirstReads()
                        .read(caller, () -> locate(datacenter))
                        .thenCompose(location -> context.access(location.stateMachine())
                                .read(
                                        caller,
                                        permission,
                                        InstanceSubscription.consistencyOf(location),
                                        keys -> read.apply(new RegistryListing(
                                                location.view(keys),
                                                location.ageMillis(
                                                        context.member().store(),
                                                        context.member()
                                                                .clusterClock()
                                                                .millis()),
                                                name -> registry.mayRead(caller, ReadPermission.of(name)),
                                                messages)))));
    }

    private RegistryLocation locate(String datacenter) {
        RegistryLocation location = RegistryLocation.find(
                datacenter, Datacenters.of(context).local(), context.member().store());
        if (location == null) {
            throw RequestErrors.withReason(
                    ErrorKind.NOT_FOUND,
                    "there is no copy of the services of the data centre " + datacenter
                            + ": `ctl datacenters` lists those that are followed",
                    "NO_SUCH_DATACENTER");
        }
        return location;
    }

    @Override
    public StreamObserver<SubscribeRequest> subscribe(StreamObserver<SubscribeResponse> call) {
        return new InstanceSubscription(
                context, messages, subscribers, AuthenticationInterceptor.currentCaller(), (ServerCallStreamObserver<
                                SubscribeResponse>)
                        call);
    }

    public Subscribers subscribers() {
        return subscribers;
    }

    @Override
    public void close() {
        ticks.cancel(false);
    }
}
