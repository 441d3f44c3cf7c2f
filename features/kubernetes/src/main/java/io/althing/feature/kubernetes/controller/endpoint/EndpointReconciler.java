package io.althing.feature.kubernetes.controller.endpoint;

import static io.althing.feature.kubernetes.object.ApiResource.ENDPOINT_SLICES;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.SERVICES;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Keeps the EndpointSlices and the Endpoints of each Service in sync with the pods that the
/// Service selects. For a Service without a selector, the slices mirror the Endpoints object that
/// the user writes.
public final class EndpointReconciler implements ObjectReconciler {
    public static final ReconcilerSpec SPEC = new ReconcilerSpec(
            "endpoints", List.of(SERVICES, PODS, ENDPOINT_SLICES, ServiceEndpoints.ENDPOINTS), EndpointReconciler::new);

    private final ReconcilerContext context;

    private EndpointReconciler(ReconcilerContext context) {
        this.context = context;
        context.limitQueue(() -> context.stored().keys(SERVICES, null));
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (SERVICES.isKindOf(key) || ServiceEndpoints.ENDPOINTS.isKindOf(key)) {
            context.enqueue(SERVICES.key(key.namespace(), key.name()));
        } else if (ENDPOINT_SLICES.isKindOf(key)) {
            context.enqueueController(old, SERVICES);
            context.enqueueController(current, SERVICES);
        } else if (PODS.isKindOf(key)) {
            enqueueServices(current);
            if (old != null && (current == null || !Metadata.labels(old).equals(Metadata.labels(current)))) {
                enqueueServices(old);
            }
        }
    }

    private void enqueueServices(@Nullable ObjectNode pod) {
        if (pod != null) {
            context.enqueueAll(context.stored()
                    .maySelect(SERVICES, pod)
                    .filter(service -> ServiceEndpoints.selects(service, pod))
                    .map(SERVICES::keyOf));
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectNode service = context.stored().get(key);
        return service == null || Metadata.isDeleting(service)
                ? completedFuture(null)
                : context.run(key, service, ServiceEndpoints.plan(service, context.stored()));
    }
}
