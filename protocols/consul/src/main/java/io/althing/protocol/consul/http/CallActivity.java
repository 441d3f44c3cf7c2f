package io.althing.protocol.consul.http;

import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.store.StoreView;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.Set;

/// Reports the key or service in the path of a request to the views of who uses what. The handlers
/// report the names that are in a body.
final class CallActivity {
    private static final String KEYS = "/v1/kv/{*}";

    /// The routes whose path ends with the name of a service.
    private static final Set<String> OF_SERVICE = Set.of(
            "/v1/health/service/{*}",
            "/v1/health/checks/{*}",
            "/v1/health/connect/{*}",
            "/v1/catalog/service/{*}",
            "/v1/catalog/connect/{*}",
            "/v1/agent/health/service/name/{*}");

    private CallActivity() {}

    /// Returns the registered spellings of the service that a request names, because Consul ignores
    /// case. This reads the store.
    static List<String> services(ApiRoute route, ApiRequest request, StoreView store) {
        if (!OF_SERVICE.contains(route.pattern())) {
            return List.of();
        }
        String name = request.parts().getFirst();
        List<String> spellings = RegistryLocation.LOCAL.view(store).spellingsOfService(name);
        return spellings.isEmpty() ? List.of(name) : spellings;
    }

    /// @param services the result of [#services]
    static void report(ApiRoute route, ApiCall call, List<String> services) {
        RequestActivity activity = call.activity();
        boolean isRead = route.method().equals("GET");
        boolean isBlocking = isRead && (!call.parameter("index").matches("0*") || call.has("hash"));
        if (isBlocking) {
            activity.waits();
        }
        if (route.pattern().equals(KEYS)) {
            boolean isPrefix = call.has("recurse") || call.has("keys");
            use(activity, isRead, isBlocking, NameKind.CONSUL_KEY, call.part(0), isPrefix);
        }
        // The services in a copy belong to another data centre.
        if (!call.registry().isCopy()) {
            services.forEach(service -> use(activity, true, isBlocking, NameKind.SERVICE, service, false));
        }
    }

    private static void use(
            RequestActivity activity,
            boolean isRead,
            boolean isBlocking,
            NameKind kind,
            String name,
            boolean isPrefix) {
        if (isBlocking) {
            activity.polls(kind, Bytes.utf8(name), isPrefix);
        } else {
            activity.uses(isRead ? UseType.READ : UseType.WRITE, kind, Bytes.utf8(name), isPrefix);
        }
    }
}
