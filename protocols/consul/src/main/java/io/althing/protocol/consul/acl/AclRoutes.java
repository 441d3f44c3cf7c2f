package io.althing.protocol.consul.acl;

import io.althing.feature.consul.state.ConsulRequest;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.ApiRoute;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/// The routes of `/v1/acl` for policies, roles and tokens. These objects map to users and roles of
/// the cluster, so the routes only work while the cluster's authentication is on.
public final class AclRoutes {
    private AclRoutes() {}

    /// Returns all routes.
    ///
    /// @param isBootstrapOpen whether a client without a token may create the first token
    public static List<ApiRoute> all(boolean isBootstrapOpen) {
        return Stream.of(
                        new ApiRoute(
                                "PUT",
                                "/v1/acl/bootstrap",
                                isBootstrapOpen ? RouteAccess.PUBLIC : RouteAccess.USER,
                                call -> AclWrites.bootstrap(call, isBootstrapOpen)),
                        ApiRoute.filtered("/v1/acl/token/self", AclReads::self),
                        ApiRoute.get("/v1/acl/tokens", AclReads::tokens),
                        ApiRoute.get("/v1/acl/token/{}", AclReads::token),
                        ApiRoute.put("/v1/acl/token", call -> new AclWrites(call).createToken()),
                        ApiRoute.put("/v1/acl/token/{}", call -> new AclWrites(call).updateToken()),
                        ApiRoute.put("/v1/acl/token/{}/clone", call -> new AclWrites(call).cloneToken()),
                        deletion("/v1/acl/token/{}", ConsulRequest.DeleteAclToken::new),
                        ApiRoute.get("/v1/acl/policies", AclReads::policies),
                        ApiRoute.get("/v1/acl/policy/name/{*}", AclReads::policyNamed),
                        ApiRoute.get("/v1/acl/policy/{}", AclReads::policy),
                        ApiRoute.put("/v1/acl/policy", call -> new AclWrites(call).putPolicy("")),
                        ApiRoute.put("/v1/acl/policy/{}", call -> new AclWrites(call).putPolicy(call.part(0))),
                        deletion("/v1/acl/policy/{}", ConsulRequest.DeleteAclPolicy::new),
                        ApiRoute.get("/v1/acl/roles", AclReads::roles),
                        ApiRoute.get("/v1/acl/role/name/{*}", AclReads::roleNamed),
                        ApiRoute.get("/v1/acl/role/{}", AclReads::role),
                        ApiRoute.put("/v1/acl/role", call -> new AclWrites(call).putRole("")),
                        ApiRoute.put("/v1/acl/role/{}", call -> new AclWrites(call).putRole(call.part(0))),
                        deletion("/v1/acl/role/{}", ConsulRequest.DeleteAclRole::new),
                        ApiRoute.get("/v1/acl/{*}", AclRoutes::refuse),
                        ApiRoute.put("/v1/acl/{*}", AclRoutes::refuse),
                        new ApiRoute("POST", "/v1/acl/{*}", RouteAccess.USER, AclRoutes::refuse),
                        ApiRoute.delete("/v1/acl/{*}", AclRoutes::refuse))
                .map(AclRoutes::withAuthentication)
                .toList();
    }

    private static ApiRoute deletion(String path, Function<UUID, ConsulRequest> request) {
        return ApiRoute.delete(path, call -> new AclWrites(call).delete(request));
    }

    private static ApiRoute withAuthentication(ApiRoute route) {
        return new ApiRoute(route.method(), route.pattern(), route.access(), call -> {
            if (!call.member().store().auth().isEnabled()) {
                throw new ApiException(401, "ACL support disabled");
            }
            route.handler().accept(call);
        });
    }

    private static void refuse(ApiCall call) {
        throw new ApiException(
                501,
                "auth methods, binding rules, templated policies, replication and the ACLs of Consul before 1.4 are"
                        + " not supported: create tokens with /v1/acl/token");
    }
}
