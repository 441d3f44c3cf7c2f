package io.althing.protocol.etcd;

import io.althing.platform.activity.RequestActivity;
import io.althing.platform.grpc.GrpcMethodPolicy;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.etcd.message.EtcdNames;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Declares which checks apply to each method of etcd's services and of gRPC's health service, such
/// as the required access and auditing.
final class EtcdMethodPolicy implements GrpcMethodPolicy {
    private static final String AUTHENTICATE = "etcdserverpb.Auth/Authenticate";
    private static final String WATCH = "etcdserverpb.Watch/Watch";
    private static final String RANGE = "etcdserverpb.KV/Range";
    private static final String STATUS = "etcdserverpb.Maintenance/Status";
    private static final String HEALTH_CHECK = "grpc.health.v1.Health/Check";
    private static final String HEALTH_WATCH = "grpc.health.v1.Health/Watch";

    private static final Map<String, RouteAccess> ACCESS = declaredAccess();
    private static final Set<String> BEFORE_CATCH_UP = Set.of(STATUS, HEALTH_CHECK, HEALTH_WATCH);
    private static final Set<String> FOR_DIAGNOSIS = Set.of(AUTHENTICATE, STATUS, "etcdserverpb.Cluster/MemberList");
    private static final Set<String> WHILE_BLOCKED =
            Set.of(AUTHENTICATE, "etcdserverpb.Auth/AuthStatus", "etcdserverpb.Cluster/MemberList");
    private static final Set<String> ON_LEARNER =
            Set.of(STATUS, "etcdserverpb.Maintenance/Snapshot", HEALTH_CHECK, HEALTH_WATCH);
    private static final Set<String> BLOCKING = Set.of(
            "v3lockpb.Lock/Lock",
            "v3electionpb.Election/Campaign",
            "etcdserverpb.Cluster/MemberPromote",
            "etcdserverpb.Maintenance/Defragment",
            "etcdserverpb.Maintenance/Hash",
            "etcdserverpb.Maintenance/HashKV",
            "etcdserverpb.Maintenance/MoveLeader");
    private static final Set<String> RENEWALS = Set.of(
            "etcdserverpb.Lease/LeaseKeepAlive",
            "etcdserverpb.Lease/LeaseRevoke",
            "v3lockpb.Lock/Unlock",
            "v3electionpb.Election/Resign");
    private static final Set<String> AUDITED = Stream.concat(
                    Stream.of(
                            "etcdserverpb.KV/Compact",
                            "etcdserverpb.Maintenance/Alarm",
                            "etcdserverpb.Maintenance/Defragment",
                            "etcdserverpb.Maintenance/MoveLeader"),
                    Stream.of(AuthGrpc.getServiceDescriptor(), ClusterGrpc.getServiceDescriptor())
                            .flatMap(service -> service.getMethods().stream())
                            .map(MethodDescriptor::getFullMethodName)
                            .filter(method -> !method.equals(AUTHENTICATE)))
            .collect(Collectors.toUnmodifiableSet());

    private static Map<String, RouteAccess> declaredAccess() {
        var all = new HashMap<String, RouteAccess>();
        declare(all, RouteAccess.PUBLIC, "grpc.health.v1.Health", "Check Watch");
        declare(all, RouteAccess.PUBLIC, "etcdserverpb.Auth", "Authenticate AuthStatus");
        declare(all, RouteAccess.USER, "etcdserverpb.Auth", "UserGet RoleGet");
        declare(all, RouteAccess.ROOT, "etcdserverpb.Auth", "AuthEnable AuthDisable");
        declare(
                all,
                RouteAccess.ADMINISTRATOR,
                "etcdserverpb.Auth",
                "UserAdd UserList UserDelete UserChangePassword UserGrantRole UserRevokeRole"
                        + " RoleAdd RoleList RoleDelete RoleGrantPermission RoleRevokePermission");
        declare(all, RouteAccess.USER, "etcdserverpb.KV", "Range RangeStream Put DeleteRange Txn");
        declare(all, RouteAccess.ROOT, "etcdserverpb.KV", "Compact");
        declare(all, RouteAccess.USER, "etcdserverpb.Watch", "Watch");
        declare(
                all,
                RouteAccess.USER,
                "etcdserverpb.Lease",
                "LeaseGrant LeaseRevoke LeaseKeepAlive LeaseTimeToLive LeaseLeases");
        declare(all, RouteAccess.USER, "etcdserverpb.Cluster", "MemberList");
        declare(all, RouteAccess.ROOT, "etcdserverpb.Cluster", "MemberAdd MemberRemove MemberUpdate MemberPromote");
        declare(all, RouteAccess.USER, "etcdserverpb.Maintenance", "Status Alarm");
        declare(
                all,
                RouteAccess.ROOT,
                "etcdserverpb.Maintenance",
                "Defragment Hash HashKV Snapshot MoveLeader Downgrade");
        declare(all, RouteAccess.USER, "v3lockpb.Lock", "Lock Unlock");
        declare(all, RouteAccess.USER, "v3electionpb.Election", "Campaign Proclaim Leader Observe Resign");
        return Map.copyOf(all);
    }

    private static void declare(Map<String, RouteAccess> all, RouteAccess access, String service, String methods) {
        Stream.of(methods.split(" ", -1)).forEach(method -> all.put(service + "/" + method, access));
    }

    /// Always returns true, because etcd's services use only the key-value store and no state
    /// machine module.
    @Override
    public boolean isAllowedBeforeModules(String method) {
        return true;
    }

    @Override
    public boolean isLogin(String method) {
        return method.equals(AUTHENTICATE);
    }

    @Override
    public Map<String, RouteAccess> access() {
        return ACCESS;
    }

    @Override
    public boolean reportsTokenError(String method) {
        return method.equals(WATCH);
    }

    @Override
    public boolean isAudited(String method) {
        return AUDITED.contains(method);
    }

    @Override
    public boolean isAllowedBeforeCatchUp(String method) {
        return BEFORE_CATCH_UP.contains(method);
    }

    @Override
    public boolean isForDiagnosis(String method) {
        return FOR_DIAGNOSIS.contains(method);
    }

    @Override
    public boolean isAllowedWhileBlocked(String method) {
        return WHILE_BLOCKED.contains(method);
    }

    @Override
    public boolean isAllowedOnLearner(String method) {
        return ON_LEARNER.contains(method);
    }

    @Override
    public boolean mayReadLocally(String method) {
        return method.equals(RANGE);
    }

    @Override
    public boolean isLocalRead(Object request) {
        return request instanceof RangeRequest range && range.getSerializable();
    }

    @Override
    public boolean isRenewal(String method) {
        return RENEWALS.contains(method);
    }

    @Override
    public boolean isFiniteStream(String method) {
        return method.equals("etcdserverpb.KV/RangeStream");
    }

    @Override
    public boolean isBlocking(String method) {
        return BLOCKING.contains(method);
    }

    @Override
    public void describe(String method, Object request, RequestActivity activity) {
        EtcdNames.describe(method, request, activity);
    }
}
