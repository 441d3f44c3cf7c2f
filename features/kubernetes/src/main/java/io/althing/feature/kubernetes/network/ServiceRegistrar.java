package io.althing.feature.kubernetes.network;

import static io.althing.feature.kubernetes.object.ApiResource.ENDPOINT_SLICES;
import static io.althing.feature.kubernetes.object.ApiResource.SERVICES;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.StoredObjects;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.ObjectTags;
import io.althing.feature.kubernetes.object.ServiceEndpoint;
import io.althing.feature.kubernetes.state.PagedReads;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.KubernetesNames;
import io.althing.feature.registry.state.model.Node;
import io.althing.platform.error.RequestErrors;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps each Service and its ready endpoints in the registry, for DNS and for the clients of
/// Consul, Nacos and the SDK.
public final class ServiceRegistrar implements ObjectReconciler {
    public static final ReconcilerSpec SPEC =
            new ReconcilerSpec("service-registry", List.of(SERVICES, ENDPOINT_SLICES), ServiceRegistrar::new);

    private static final int CHANGES_MAX = 200;
    private static final int PAGE_NODES = 128;

    /// The interval at which each Service is checked again, to repair changes that clients of the
    /// registry have made.
    private static final long RECHECK_MILLIS = 60_000;

    private final ReconcilerContext context;

    private ServiceRegistrar(ReconcilerContext context) {
        this.context = context;
        // Also check the registered Services that are gone, because the previous leader may have missed some deletions.
        context.limitQueue(() -> Stream.concat(
                context.stored().keys(SERVICES, null),
                registered().filter(key -> context.stored().get(key) == null)));
    }

    /// Returns the keys of the Services that the registry has.
    private Stream<ObjectKey> registered() {
        return PagedReads.<Node>stream(
                        last -> read(view -> view.nodesAfter(last == null ? null : last.name(), PAGE_NODES)))
                .filter(node -> node.labels().containsKey(KubernetesNames.NAMESPACE_LABEL))
                .map(node -> SERVICES.key(
                        node.labels().getOrDefault(KubernetesNames.NAMESPACE_LABEL, ""),
                        node.name().replaceFirst("\\..*", "")));
    }

    private <T> T read(Function<RegistryView, T> read) {
        return context.platform().read(RegistryModule.MACHINE, keys -> read.apply(new RegistryView(keys)));
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (SERVICES.isKindOf(key)) {
            context.enqueue(key);
        } else if (ENDPOINT_SLICES.isKindOf(key)) {
            Stream.of(old, current)
                    .filter(Objects::nonNull)
                    .map(ServiceEndpoint::serviceOf)
                    .forEach(service -> context.enqueue(SERVICES.key(key.namespace(), service)));
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectNode service = context.stored().get(key);
        String name = KubernetesNames.of(key.namespace(), key.name());
        RegisteredService registered = read(view -> RegisteredService.read(view, name));
        if (service != null) {
            context.enqueueAfter(key, RECHECK_MILLIS);
            if (registered.isForeign()) {
                context.warning(
                        service,
                        "RegistryNameTaken",
                        "the Service is not in the registry or in DNS, because a client of the registry uses the name "
                                + name);
            }
        }
        StoredObjects stored = context.stored();
        Stream<ObjectNode> slices = stored.load(
                        stored.tagged(ENDPOINT_SLICES, key.namespace(), ObjectTags.service(key.name())))
                .filter(slice -> ServiceEndpoint.serviceOf(slice).equals(key.name()));
        List<RegistryOperation> changes =
                registered.changesFor(service, service == null ? List.of() : ServiceEndpoint.of(stored.gather(slices)));
        if (changes.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return write(key, changes).exceptionallyCompose(failure -> {
            List<RegistryOperation> removals = changes.stream()
                    .filter(RegistryOperation.DeleteInstance.class::isInstance)
                    .toList();
            // A full registry refuses the new endpoints, but must not keep those that are gone. The failure is still
            // reported, so that the new endpoints are retried.
            return removals.isEmpty() || !RequestErrors.isOutOfSpace(RequestErrors.of(failure))
                    ? CompletableFuture.failedFuture(failure)
                    : write(key, removals).thenCompose(_ -> CompletableFuture.failedFuture(failure));
        });
    }

    /// Writes as many changes as fit into one request, and enqueues the Service again for the rest.
    private CompletionStage<Void> write(ObjectKey key, List<RegistryOperation> changes) {
        var request = new RegistryRequest(changes.subList(0, Math.min(changes.size(), CHANGES_MAX)));
        return context.platform().write(RegistryModule.MACHINE, request).thenAccept(response -> {
            if (response instanceof RegistryResponse.Refused refused
                    && refused.reason() != RegistryResponse.Reason.CHANGED) {
                throw refused.exception();
            }
            if (response.isRefusal() || changes.size() > CHANGES_MAX) {
                context.enqueue(key);
            }
        });
    }
}
