package io.althing.protocol.nativeapi;

import com.google.protobuf.Descriptors.Descriptor;
import io.althing.api.v1.AuditRecord;
import io.althing.api.v1.DeregisterInstanceRequest;
import io.althing.api.v1.DeregisterInstanceResponse;
import io.althing.api.v1.ExportAuditRequest;
import io.althing.api.v1.ForceReleaseRequest;
import io.althing.api.v1.ForceReleaseResponse;
import io.althing.api.v1.GetConfigRequest;
import io.althing.api.v1.GetTransactionRequest;
import io.althing.api.v1.GetZnodeRequest;
import io.althing.api.v1.ListAuditRequest;
import io.althing.api.v1.ListAuditResponse;
import io.althing.api.v1.ListCountersRequest;
import io.althing.api.v1.ListCountersResponse;
import io.althing.api.v1.ListDatacentersRequest;
import io.althing.api.v1.ListDatacentersResponse;
import io.althing.api.v1.ListInstancesRequest;
import io.althing.api.v1.ListInstancesResponse;
import io.althing.api.v1.ListNodesRequest;
import io.althing.api.v1.ListNodesResponse;
import io.althing.api.v1.ListResourcesRequest;
import io.althing.api.v1.ListResourcesResponse;
import io.althing.api.v1.ListServicesRequest;
import io.althing.api.v1.ListServicesResponse;
import io.althing.api.v1.ListSessionsRequest;
import io.althing.api.v1.ListSessionsResponse;
import io.althing.api.v1.ListZnodesRequest;
import io.althing.api.v1.ListZnodesResponse;
import io.althing.api.v1.ListZooKeeperSessionsRequest;
import io.althing.api.v1.ListZooKeeperSessionsResponse;
import io.althing.api.v1.LookActivityRequest;
import io.althing.api.v1.LookActivityResponse;
import io.althing.api.v1.LookRequest;
import io.althing.api.v1.MoveLeaderRequest;
import io.althing.api.v1.MoveLeaderResponse;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.RegisterInstanceRequest;
import io.althing.api.v1.RegisterInstanceResponse;
import io.althing.api.v1.ResourceState;
import io.althing.api.v1.SetInstanceStateRequest;
import io.althing.api.v1.SetInstanceStateResponse;
import io.althing.api.v1.Znode;
import io.althing.platform.grpc.JsonRoute;
import io.grpc.MethodDescriptor.MethodType;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The native methods that the console and scripts call with JSON.
public final class NativeRoutes {
    private NativeRoutes() {}

    public static List<JsonRoute> all() {
        return Stream.of(
                        cluster(),
                        services(),
                        znodes(),
                        unary(GetConfigRequest.getDescriptor(), "Configs"),
                        unary(GetTransactionRequest.getDescriptor(), "Transactions"),
                        unary(PublishRequest.getDescriptor(), "Messaging"))
                .flatMap(List::stream)
                .toList();
    }

    private static List<JsonRoute> services() {
        return List.of(
                unary(
                        "services/list",
                        "Services",
                        "List",
                        ListServicesRequest.getDescriptor(),
                        ListServicesResponse.getDescriptor()),
                unary(
                        "services/instances",
                        "Services",
                        "ListInstances",
                        ListInstancesRequest.getDescriptor(),
                        ListInstancesResponse.getDescriptor()),
                unary(
                        "services/nodes",
                        "Services",
                        "ListNodes",
                        ListNodesRequest.getDescriptor(),
                        ListNodesResponse.getDescriptor()),
                unary(
                        "datacenters/list",
                        "Datacenters",
                        "List",
                        ListDatacentersRequest.getDescriptor(),
                        ListDatacentersResponse.getDescriptor()),
                unary(
                        "services/register",
                        "Services",
                        "Register",
                        RegisterInstanceRequest.getDescriptor(),
                        RegisterInstanceResponse.getDescriptor()),
                unary(
                        "services/deregister",
                        "Services",
                        "Deregister",
                        DeregisterInstanceRequest.getDescriptor(),
                        DeregisterInstanceResponse.getDescriptor()),
                unary(
                        "services/set-state",
                        "Services",
                        "SetState",
                        SetInstanceStateRequest.getDescriptor(),
                        SetInstanceStateResponse.getDescriptor()));
    }

    /// All methods with one request and one response, such as `configs/start-canary`.
    private static List<JsonRoute> unary(Descriptor anyMessage, String service) {
        return anyMessage.getFile().findServiceByName(service).getMethods().stream()
                .filter(method -> !method.isServerStreaming())
                .map(method -> unary(
                        service.toLowerCase(Locale.ROOT)
                                + "/"
                                + method.getName()
                                        .replaceAll("(?<=.)(?=[A-Z])", "-")
                                        .toLowerCase(Locale.ROOT),
                        service,
                        method.getName(),
                        method.getInputType(),
                        method.getOutputType()))
                .toList();
    }

    private static List<JsonRoute> znodes() {
        return List.of(
                unary("znodes/get", "Znodes", "Get", GetZnodeRequest.getDescriptor(), Znode.getDescriptor()),
                unary(
                        "znodes/list",
                        "Znodes",
                        "List",
                        ListZnodesRequest.getDescriptor(),
                        ListZnodesResponse.getDescriptor()),
                unary(
                        "znodes/sessions",
                        "Znodes",
                        "ListSessions",
                        ListZooKeeperSessionsRequest.getDescriptor(),
                        ListZooKeeperSessionsResponse.getDescriptor()));
    }

    private static List<JsonRoute> cluster() {
        return List.of(
                unary(
                        "locks/list",
                        "Locks",
                        "List",
                        ListResourcesRequest.getDescriptor(),
                        ListResourcesResponse.getDescriptor()),
                unary("locks/look", "Locks", "Look", LookRequest.getDescriptor(), ResourceState.getDescriptor()),
                unary(
                        "locks/force-release",
                        "Locks",
                        "ForceRelease",
                        ForceReleaseRequest.getDescriptor(),
                        ForceReleaseResponse.getDescriptor()),
                unary(
                        "sessions/list",
                        "Sessions",
                        "List",
                        ListSessionsRequest.getDescriptor(),
                        ListSessionsResponse.getDescriptor()),
                unary(
                        "counters/list",
                        "Counters",
                        "List",
                        ListCountersRequest.getDescriptor(),
                        ListCountersResponse.getDescriptor()),
                unary(
                        "audit/list",
                        "Audit",
                        "List",
                        ListAuditRequest.getDescriptor(),
                        ListAuditResponse.getDescriptor()),
                route(
                        "audit/export",
                        "Audit",
                        "Export",
                        MethodType.SERVER_STREAMING,
                        ExportAuditRequest.getDescriptor(),
                        AuditRecord.getDescriptor()),
                unary(
                        "activity",
                        "Activity",
                        "Look",
                        LookActivityRequest.getDescriptor(),
                        LookActivityResponse.getDescriptor()),
                unary(
                        "members/move-leader",
                        "Members",
                        "MoveLeader",
                        MoveLeaderRequest.getDescriptor(),
                        MoveLeaderResponse.getDescriptor()));
    }

    private static JsonRoute unary(String path, String service, String call, Descriptor request, Descriptor response) {
        return route(path, service, call, MethodType.UNARY, request, response);
    }

    private static JsonRoute route(
            String path, String service, String call, MethodType type, Descriptor request, Descriptor response) {
        return JsonRoute.of("/althing/v1/" + path, "althing.v1." + service, call, type, request, response);
    }
}
