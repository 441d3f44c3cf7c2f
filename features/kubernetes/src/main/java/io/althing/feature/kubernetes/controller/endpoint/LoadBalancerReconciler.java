package io.althing.feature.kubernetes.controller.endpoint;

import static io.althing.feature.kubernetes.object.ApiResource.NODES;
import static io.althing.feature.kubernetes.object.ApiResource.SERVICES;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.NodeBalancers;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives each Service of the type `LoadBalancer` the addresses of the ready nodes that serve it.
public final class LoadBalancerReconciler implements ObjectReconciler {
    public static final ReconcilerSpec SPEC =
            new ReconcilerSpec("load-balancer", List.of(SERVICES, NODES), LoadBalancerReconciler::new);

    /// Marks the addresses that this controller has written. Those of another controller stay as they are.
    private static final String CONDITION = "althing.io/LoadBalancer";

    private final ReconcilerContext context;

    private LoadBalancerReconciler(ReconcilerContext context) {
        this.context = context;
        context.limitQueue(() -> context.stored().keys(SERVICES, null));
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (SERVICES.isKindOf(key) && current != null && isConcerned(current)) {
            context.enqueue(key);
        } else if (NODES.isKindOf(key)) {
            context.enqueueAll(Stream.concat(Stream.ofNullable(old), Stream.ofNullable(current))
                    .flatMap(node -> NodeBalancers.of(node).stream())
                    .flatMap(uid -> Stream.ofNullable(context.stored().keyOfUid(uid)))
                    .filter(SERVICES::isKindOf));
        }
    }

    private static boolean isConcerned(JsonNode service) {
        return NodeBalancers.isWanted(service) || StatusConditions.isTrue(service.path("status"), CONDITION);
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectNode service = context.stored().get(key);
        if (service == null || !isConcerned(service)) {
            return completedFuture(null);
        }
        List<String> addresses = NodeBalancers.isWanted(service) ? addressesOf(service) : List.of();
        ObjectNode status = StatusConditions.statusOf(service);
        if (!addresses.isEmpty()) {
            ArrayNode ingress = status.putObject("loadBalancer").putArray("ingress");
            addresses.forEach(each -> ingress.addObject().put("ip", each).put("ipMode", "Proxy"));
            StatusConditions.set(
                    status, CONDITION, "True", "PortsOpen", "nodes have opened the ports", context.nowMillis());
        } else if (StatusConditions.isTrue(status, CONDITION)) {
            status.putObject("loadBalancer");
            StatusConditions.remove(status, CONDITION);
        } else {
            return completedFuture(null);
        }
        return context.run(key, service, new WritePlan().status(SERVICES, service, status));
    }

    private List<String> addressesOf(JsonNode service) {
        return context.stored()
                .load(context.stored().keys(NODES, null))
                .filter(node -> StatusConditions.isTrue(node.path("status"), "Ready")
                        && NodeBalancers.of(node).contains(Metadata.uid(service)))
                .flatMap(node -> ObjectJson.stream(node.at("/status/addresses")))
                .filter(each -> each.path("type").asText().equals("InternalIP"))
                .map(each -> each.path("address").asText())
                .distinct()
                .toList();
    }
}
