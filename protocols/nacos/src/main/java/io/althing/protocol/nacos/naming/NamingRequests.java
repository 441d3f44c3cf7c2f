package io.althing.protocol.nacos.naming;

import com.alibaba.nacos.api.common.Constants;
import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.api.naming.remote.NamingRemoteConstants;
import com.alibaba.nacos.api.naming.remote.request.AbstractNamingRequest;
import com.alibaba.nacos.api.naming.remote.request.BatchInstanceRequest;
import com.alibaba.nacos.api.naming.remote.request.InstanceRequest;
import com.alibaba.nacos.api.naming.remote.request.PersistentInstanceRequest;
import com.alibaba.nacos.api.naming.remote.request.ServiceListRequest;
import com.alibaba.nacos.api.naming.remote.request.ServiceQueryRequest;
import com.alibaba.nacos.api.naming.remote.request.SubscribeServiceRequest;
import com.alibaba.nacos.api.naming.remote.response.BatchInstanceResponse;
import com.alibaba.nacos.api.naming.remote.response.InstanceResponse;
import com.alibaba.nacos.api.naming.remote.response.QueryServiceResponse;
import com.alibaba.nacos.api.naming.remote.response.ServiceListResponse;
import com.alibaba.nacos.api.naming.remote.response.SubscribeServiceResponse;
import com.alibaba.nacos.api.remote.response.ResponseCode;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.nacos.connection.Connection;
import io.althing.protocol.nacos.connection.RequestHandler;
import io.althing.protocol.nacos.connection.RequestHandler.Call;
import io.althing.protocol.nacos.connection.Subscriptions;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.memory.HeapShare;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Handles the gRPC requests of Nacos' `NamingService`: register, deregister, query, list and
/// subscribe.
public final class NamingRequests implements AutoCloseable {
    /// The key of a subscription to a service.
    ///
    /// @param clusters comma-separated cluster names; empty for all clusters
    private record Followed(ServiceId service, String clusters) {}

    private final ProtocolContext context;
    private final ServiceReader reader;
    private final RegistryWrites writes;
    private final Registrations registrations;
    private final Subscriptions<Followed> subscriptions;

    public NamingRequests(ProtocolContext context, InstantSource clock) {
        this.context = context;
        this.reader = new ServiceReader(context, clock);
        this.writes = new RegistryWrites(context);
        this.registrations = new Registrations(context, writes);
        this.subscriptions = new Subscriptions<>(context.member().memory(HeapShare.WATCHES), NameKind.SERVICE);
    }

    public List<RequestHandler<?, ?>> handlers() {
        return List.of(
                new RequestHandler<>(
                        InstanceRequest.class, RouteAccess.USER, InstanceResponse::new, this::changeInstance),
                new RequestHandler<>(
                        BatchInstanceRequest.class,
                        RouteAccess.USER,
                        BatchInstanceResponse::new,
                        this::changeInstances),
                new RequestHandler<>(
                        PersistentInstanceRequest.class,
                        RouteAccess.USER,
                        InstanceResponse::new,
                        this::changePersistent),
                new RequestHandler<>(
                        ServiceQueryRequest.class, RouteAccess.USER, QueryServiceResponse::new, this::query),
                new RequestHandler<>(ServiceListRequest.class, RouteAccess.USER, ServiceListResponse::new, this::list),
                new RequestHandler<>(
                        SubscribeServiceRequest.class,
                        RouteAccess.USER,
                        SubscribeServiceResponse::new,
                        this::subscribe));
    }

    /// Returns the number of subscriptions to services, summed over all connections.
    public int subscriptionCount() {
        return subscriptions.count();
    }

    /// Returns how many connections have registered instances.
    public int registrantCount() {
        return registrations.count();
    }

    private static ServiceId service(AbstractNamingRequest request) {
        return ServiceId.of(request.getNamespace(), request.getGroupName(), request.getServiceName());
    }

    private static Instance instance(@Nullable Instance given) {
        if (given == null) {
            throw new IllegalArgumentException("the request has no instance");
        }
        return given;
    }

    private static boolean isRegistration(@Nullable String type) {
        return switch (type) {
            case NamingRemoteConstants.REGISTER_INSTANCE, NamingRemoteConstants.BATCH_REGISTER_INSTANCE -> true;
            case NamingRemoteConstants.DE_REGISTER_INSTANCE -> false;
            case null, default -> throw new IllegalArgumentException("unknown type of request: " + type);
        };
    }

    /// Registers or deregisters an instance. This replaces all that the connection has registered
    /// for the service: as in Nacos, a client has either one instance or the instances of its
    /// latest batch.
    private CompletableFuture<InstanceResponse> changeInstance(Call<InstanceRequest> call) {
        InstanceRequest request = call.request();
        List<Instance> instances =
                isRegistration(request.getType()) ? List.of(instance(request.getInstance())) : List.of();
        return replace(call, instances).thenApply(_ -> new InstanceResponse(request.getType()));
    }

    private CompletableFuture<BatchInstanceResponse> changeInstances(Call<BatchInstanceRequest> call) {
        BatchInstanceRequest request = call.request();
        List<Instance> instances = Objects.requireNonNullElse(request.getInstances(), List.of());
        return replace(call, instances).thenApply(_ -> new BatchInstanceResponse(request.getType()));
    }

    /// Replaces the instances of the connection, and reports that it holds them. A client that has
    /// not named its application is named after the first service that it registers, because Spring
    /// Cloud registers an application under its own name. Dubbo's interfaces have a colon.
    private CompletableFuture<?> replace(Call<? extends AbstractNamingRequest> call, List<Instance> instances) {
        ServiceId service = service(call.request());
        Bytes name = Bytes.utf8(service.registryName());
        RequestActivity activity = call.activity();
        return registrations
                .replace(call.connection(), call.caller(), service, instances)
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        activity.write(NameKind.SERVICE, name);
                    } else if (instances.isEmpty()) {
                        activity.write(NameKind.SERVICE, name);
                        activity.client().stop(UseType.HOLD, NameKind.SERVICE, name, false);
                    } else {
                        call.connection()
                                .nameApplication(
                                        activity.client(), service.name().contains(":") ? "" : service.name());
                        activity.client().start(UseType.HOLD, NameKind.SERVICE, name, false);
                    }
                });
    }

    private CompletableFuture<InstanceResponse> changePersistent(Call<PersistentInstanceRequest> call) {
        PersistentInstanceRequest request = call.request();
        UseType type = isRegistration(request.getType()) ? UseType.HOLD : UseType.WRITE;
        call.activity().uses(type, NameKind.SERVICE, Bytes.utf8(service(request).registryName()), false);
        return changePersistent(
                        call.caller(),
                        service(request),
                        instance(request.getInstance()),
                        isRegistration(request.getType()))
                .thenApply(_ -> new InstanceResponse(request.getType()));
    }

    private CompletableFuture<Void> changePersistent(
            Caller caller, ServiceId service, Instance instance, boolean isRegistration) {
        var removal = new RegistryOperation.DeleteInstance(Instances.id(service, instance), RegistryOperation.ANY);
        return isRegistration
                ? writes.registerPersistent(caller, service, instance)
                : writes.write(caller, service, List.of(removal));
    }

    private CompletableFuture<QueryServiceResponse> query(Call<ServiceQueryRequest> call) {
        ServiceQueryRequest request = call.request();
        call.activity().read(NameKind.SERVICE, service(request).registryName());
        String clusters = Objects.requireNonNullElse(request.getCluster(), "");
        return reader.instances(
                        call.caller(), call.connection().route(), service(request), clusters, request.isHealthyOnly())
                .thenApply(QueryServiceResponse::buildSuccessResponse);
    }

    private CompletableFuture<ServiceListResponse> list(Call<ServiceListRequest> call) {
        ServiceListRequest request = call.request();
        String group = Objects.requireNonNullElse(request.getGroupName(), Constants.DEFAULT_GROUP);
        return reader.names(call.caller(), ServiceId.namespace(request.getNamespace()), group)
                .thenApply(names -> {
                    // The page size is not capped, because clients fetch all services as one huge page. The
                    // response budget limits the memory instead.
                    int size = Math.max(0, request.getPageSize());
                    return ServiceListResponse.buildSuccessResponse(
                            names.size(),
                            names.stream()
                                    .skip((long) Math.max(0, request.getPageNo() - 1) * size)
                                    .limit(size)
                                    .toList());
                });
    }

    private CompletableFuture<SubscribeServiceResponse> subscribe(Call<SubscribeServiceRequest> call) {
        SubscribeServiceRequest request = call.request();
        ServiceId service = service(request);
        String clusters = Objects.requireNonNullElse(request.getClusters(), "");
        var key = new Followed(service, clusters);
        Connection connection = call.connection();
        Runnable remove = () -> subscriptions.remove(connection, key);
        if (!request.isSubscribe()) {
            remove.run();
        }
        return reader.snapshot(call.caller(), call.connection().route(), service, clusters)
                .thenApply(snapshot -> {
                    if (request.isSubscribe()) {
                        subscriptions.add(
                                call,
                                key,
                                service.registryName() + clusters,
                                service.registryName(),
                                () -> reader.follow(
                                        call, service, clusters, snapshot, context.watchExecutor(), remove));
                    }
                    return new SubscribeServiceResponse(
                            ResponseCode.SUCCESS.getCode(), "success", snapshot.instances());
                });
    }

    @Override
    public void close() {
        registrations.close();
    }
}
