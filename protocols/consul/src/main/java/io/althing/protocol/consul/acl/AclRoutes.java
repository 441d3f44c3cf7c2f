package io.althing.protocol.consul.acl;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.ApiRoute;
import io.althing.store.auth.User;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/// `/v1/acl`: what clients ask about their own token. Users, roles and permissions are those of the
/// cluster, which `althing ctl` changes.
public final class AclRoutes {
    private AclRoutes() {}

    public static List<ApiRoute> all() {
        return List.of(
                ApiRoute.filtered("/v1/acl/token/self", AclRoutes::self),
                ApiRoute.get("/v1/acl/{*}", AclRoutes::refuse),
                ApiRoute.put("/v1/acl/{*}", AclRoutes::refuse),
                new ApiRoute("POST", "/v1/acl/{*}", RouteAccess.USER, AclRoutes::refuse),
                ApiRoute.delete("/v1/acl/{*}", AclRoutes::refuse));
    }

    private static void requireAuthentication(ApiCall call) {
        if (!call.environment().member().store().auth().isEnabled()) {
            throw new ApiException(401, "ACL support disabled");
        }
    }

    private static void refuse(ApiCall call) {
        requireAuthentication(call);
        throw new ApiException(
                501,
                "users and permissions of this cluster are changed with \"althing ctl user\" and \"althing ctl role\"");
    }

    private static void self(ApiCall call) {
        requireAuthentication(call);
        String name = call.caller().user();
        User user =
                name == null ? null : call.environment().member().store().auth().user(name);
        if (user == null) {
            throw new ApiException(403, "ACL not found");
        }
        var roles = new JsonArray();
        for (String role : user.roles()) {
            var json = new JsonObject();
            json.addProperty("ID", id("role " + role));
            json.addProperty("Name", role);
            roles.add(json);
        }
        var token = new JsonObject();
        token.addProperty("AccessorID", id("user " + user.name()));
        token.addProperty("SecretID", call.token());
        token.addProperty("Description", user.name());
        token.add("Policies", new JsonArray());
        token.add("Roles", roles);
        token.addProperty("Local", false);
        token.addProperty("CreateIndex", 1);
        token.addProperty("ModifyIndex", Math.max(1, user.passwordRevision()));
        call.respond(token);
    }

    /// Clients expect UUIDs.
    private static String id(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
