package io.althing.protocol.etcd.gateway;

import com.google.protobuf.Descriptors.FileDescriptor;
import io.althing.platform.grpc.JsonRoute;
import io.etcd.jetcd.api.ElectionOuterClass;
import io.etcd.jetcd.api.JetcdProto;
import io.grpc.MethodDescriptor.MethodType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The paths under which etcd's API is served as JSON.
public final class EtcdRoutes {
    private final List<JsonRoute> all = new ArrayList<>();
    private final FileDescriptor extended = new EtcdDescriptors(JetcdProto.getDescriptor()).file();

    private EtcdRoutes() {
        kv();
        leases();
        cluster();
        maintenance();
        auth();
        locksAndElections();
    }

    /// Returns all routes under `/v3`. As in etcd, they ignore unknown fields in requests.
    public static List<JsonRoute> all() {
        return new EtcdRoutes().all.stream().map(JsonRoute::lenient).toList();
    }

    /// Returns all routes, each under both `/v3` and its former name `/v3beta`.
    public static List<JsonRoute> withFormerPaths() {
        return all().stream()
                .flatMap(route -> Stream.of(
                        route,
                        new JsonRoute(
                                "/v3beta" + route.path().substring("/v3".length()),
                                route.method(),
                                route.request(),
                                route.response(),
                                route.isStrict())))
                .toList();
    }

    private void kv() {
        unary("/v3/kv/range", "KV", "Range", "Range");
        unary("/v3/kv/put", "KV", "Put", "Put");
        unary("/v3/kv/deleterange", "KV", "DeleteRange", "DeleteRange");
        unary("/v3/kv/txn", "KV", "Txn", "Txn");
        unary("/v3/kv/compaction", "KV", "Compact", "Compaction");
        add("/v3/watch", "Watch", "Watch", "Watch", MethodType.BIDI_STREAMING);
    }

    private void leases() {
        unary("/v3/lease/grant", "Lease", "LeaseGrant", "LeaseGrant");
        add("/v3/lease/keepalive", "Lease", "LeaseKeepAlive", "LeaseKeepAlive", MethodType.BIDI_STREAMING);
        for (String root : new String[] {"/v3/lease/", "/v3/kv/lease/"}) {
            unary(root + "revoke", "Lease", "LeaseRevoke", "LeaseRevoke");
            unary(root + "timetolive", "Lease", "LeaseTimeToLive", "LeaseTimeToLive");
            unary(root + "leases", "Lease", "LeaseLeases", "LeaseLeases");
        }
    }

    private void cluster() {
        unary("/v3/cluster/member/add", "Cluster", "MemberAdd", "MemberAdd");
        unary("/v3/cluster/member/remove", "Cluster", "MemberRemove", "MemberRemove");
        unary("/v3/cluster/member/update", "Cluster", "MemberUpdate", "MemberUpdate");
        unary("/v3/cluster/member/list", "Cluster", "MemberList", "MemberList");
        unary("/v3/cluster/member/promote", "Cluster", "MemberPromote", "MemberPromote");
    }

    private void maintenance() {
        unary("/v3/maintenance/alarm", "Maintenance", "Alarm", "Alarm");
        unary("/v3/maintenance/status", "Maintenance", "Status", "Status");
        unary("/v3/maintenance/defragment", "Maintenance", "Defragment", "Defragment");
        unary("/v3/maintenance/hash", "Maintenance", "Hash", "Hash");
        unary("/v3/maintenance/hashkv", "Maintenance", "HashKV", "HashKV");
        add("/v3/maintenance/snapshot", "Maintenance", "Snapshot", "Snapshot", MethodType.SERVER_STREAMING);
        unary("/v3/maintenance/transfer-leadership", "Maintenance", "MoveLeader", "MoveLeader");
        unary("/v3/maintenance/downgrade", "Maintenance", "Downgrade", "Downgrade");
    }

    private void auth() {
        unary("/v3/auth/enable", "Auth", "AuthEnable", "AuthEnable");
        unary("/v3/auth/disable", "Auth", "AuthDisable", "AuthDisable");
        unary("/v3/auth/status", "Auth", "AuthStatus", "AuthStatus");
        unary("/v3/auth/authenticate", "Auth", "Authenticate", "Authenticate");
        unary("/v3/auth/user/add", "Auth", "UserAdd", "AuthUserAdd");
        unary("/v3/auth/user/get", "Auth", "UserGet", "AuthUserGet");
        unary("/v3/auth/user/list", "Auth", "UserList", "AuthUserList");
        unary("/v3/auth/user/delete", "Auth", "UserDelete", "AuthUserDelete");
        unary("/v3/auth/user/changepw", "Auth", "UserChangePassword", "AuthUserChangePassword");
        unary("/v3/auth/user/grant", "Auth", "UserGrantRole", "AuthUserGrantRole");
        unary("/v3/auth/user/revoke", "Auth", "UserRevokeRole", "AuthUserRevokeRole");
        unary("/v3/auth/role/add", "Auth", "RoleAdd", "AuthRoleAdd");
        unary("/v3/auth/role/get", "Auth", "RoleGet", "AuthRoleGet");
        unary("/v3/auth/role/list", "Auth", "RoleList", "AuthRoleList");
        unary("/v3/auth/role/delete", "Auth", "RoleDelete", "AuthRoleDelete");
        unary("/v3/auth/role/grant", "Auth", "RoleGrantPermission", "AuthRoleGrantPermission");
        unary("/v3/auth/role/revoke", "Auth", "RoleRevokePermission", "AuthRoleRevokePermission");
    }

    private void locksAndElections() {
        FileDescriptor locks = io.etcd.jetcd.api.lock.JetcdProto.getDescriptor();
        other("/v3/lock/lock", locks, "v3lockpb.Lock", "Lock", "Lock", MethodType.UNARY);
        other("/v3/lock/unlock", locks, "v3lockpb.Lock", "Unlock", "Unlock", MethodType.UNARY);
        FileDescriptor elections = ElectionOuterClass.getDescriptor();
        String service = "v3electionpb.Election";
        other("/v3/election/campaign", elections, service, "Campaign", "Campaign", MethodType.UNARY);
        other("/v3/election/proclaim", elections, service, "Proclaim", "Proclaim", MethodType.UNARY);
        other("/v3/election/leader", elections, service, "Leader", "Leader", MethodType.UNARY);
        other("/v3/election/observe", elections, service, "Observe", "Leader", MethodType.SERVER_STREAMING);
        other("/v3/election/resign", elections, service, "Resign", "Resign", MethodType.UNARY);
    }

    /// Adds the route of a unary method.
    ///
    /// @param messages the name of the request and response messages, without the suffix `Request`
    ///     or `Response`
    private void unary(String path, String service, String call, String messages) {
        add(path, service, call, messages, MethodType.UNARY);
    }

    private void add(String path, String service, String call, String messages, MethodType type) {
        other(path, extended, "etcdserverpb." + service, call, messages, type);
    }

    private void other(
            String path, FileDescriptor file, String service, String call, String messages, MethodType type) {
        all.add(JsonRoute.of(
                path,
                service,
                call,
                type,
                file.findMessageTypeByName(messages + "Request"),
                file.findMessageTypeByName(messages + "Response")));
    }
}
