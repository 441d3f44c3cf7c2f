package io.althing.feature.kubernetes.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Team;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// Keeps a team from choosing the cluster IP or a node port of a Service. All namespaces share these,
/// so the team could confirm that another Service has one, or take it first. A Service keeps the
/// values that the cluster has allocated, or that a user with cluster-wide rights has set.
public record ChosenAddresses(Supplier<AuthState> auth, Authorization authorization) implements Admission {
    /// Runs before the allocation, after which chosen and allocated values look the same.
    @Override
    public CompletionStage<ObjectNode> mutate(ObjectWrite write, ObjectNode object) {
        if (write.type().equals(ApiResource.SERVICES)
                && auth.get().teams().ofName(write.key().namespace()) instanceof Team team
                && !auth.get().teams().mayChooseSharedIds(team)) {
            Set<String> chosen = valuesOf(object);
            if (write.old() instanceof ObjectNode old) {
                chosen.removeAll(valuesOf(old));
            }
            if (!chosen.isEmpty()
                    && !authorization.allows(write.user(), AccessRequest.of("create", ApiResource.SERVICES, "", ""))) {
                throw write.forbidden("a team cannot choose the " + String.join(" or the ", chosen)
                        + ", because another team could need it. Omit it, so that the cluster allocates one,"
                        + " or ask a user who may create Services in all namespaces to set it");
            }
        }
        return CompletableFuture.completedFuture(object);
    }

    private static Set<String> valuesOf(JsonNode service) {
        JsonNode spec = service.path("spec");
        Set<String> values = new TreeSet<>();
        values.add("clusterIP " + spec.path("clusterIP").asText(""));
        spec.path("clusterIPs").forEach(each -> values.add("clusterIP " + each.asText("")));
        spec.path("ports")
                .forEach(port -> values.add("nodePort " + port.path("nodePort").asInt()));
        values.removeAll(Set.of("clusterIP ", "clusterIP None", "nodePort 0"));
        return values;
    }
}
