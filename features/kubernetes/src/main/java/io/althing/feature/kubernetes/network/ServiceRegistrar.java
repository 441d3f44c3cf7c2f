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
import io.althing.feature.registry.state.RegistryResponse.Reason;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.KubernetesNames;
import io.althing.feature.registry.state.model.Node;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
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

    /// The [RegistrationSize] at which a request is full.
    private static final int REQUEST_SIZE_MAX = 4_000;

    /// The most requests of one reconcile. They stay in memory until they are written.
    private static final int REQUESTS_MAX = 40;

    /// A reconcile reads the whole Service, however little has changed. So a Service rests for a
    /// millisecond for each so many labels of its [RegistrationSize], and the changes of that time
    /// are handled together. Otherwise, creating its slices would take quadratic time.
    private static final int LABELS_PER_MILLI_OF_REST = 100;

    private static final int PAGE_NODES = 128;

    /// The interval at which each Service is checked again, to repair changes that clients of the
    /// registry have made.
    private static final long RECHECK_MILLIS = 60_000;

    /// The refusals after which the Service is simply read again.
    private static final Set<Reason> LOST_RACES = Set.of(Reason.CHANGED, Reason.NO_SUCH_INSTANCE, Reason.NO_SUCH_NODE);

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
        List<ServiceEndpoint> endpoints = service == null ? List.of() : endpointsOf(key);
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
        var size = new RegistrationSize(context.stored().gatherBytesMax());
        return apply(key, registered.changesFor(service, endpoints, size))
                .thenRun(() -> context.rest(key, size.labels() / LABELS_PER_MILLI_OF_REST));
    }

    /// Reads the endpoints of a Service, and stops at the first slice that makes it too large.
    private List<ServiceEndpoint> endpointsOf(ObjectKey key) {
        StoredObjects stored = context.stored();
        var size = new RegistrationSize(stored.gatherBytesMax());
        Stream<ObjectNode> slices = stored.load(
                        stored.tagged(ENDPOINT_SLICES, key.namespace(), ObjectTags.service(key.name())))
                .filter(slice -> ServiceEndpoint.serviceOf(slice).equals(key.name()))
                .peek(slice -> size.add(
                        slice.path("endpoints").size(), slice.path("ports").size()));
        return ServiceEndpoint.of(stored.gather(slices));
    }

    private CompletionStage<Void> apply(ObjectKey key, List<RegistryOperation> changes) {
        if (changes.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<RegistryOperation> removals = changes.stream()
                .filter(RegistryOperation.DeleteInstance.class::isInstance)
                .toList();
        return write(key, changes).exceptionallyCompose(failure -> {
            // A full registry refuses the new endpoints, but must not keep those that are gone. The failure is still
            // reported, so that the new endpoints are retried.
            return removals.isEmpty() || RequestErrors.of(failure).kind() != ErrorKind.RESOURCE_EXHAUSTED
                    ? CompletableFuture.failedFuture(failure)
                    : write(key, removals).thenCompose(_ -> CompletableFuture.failedFuture(failure));
        });
    }

    /// Writes the first requests for some changes, one after the other, and enqueues the Service
    /// again for the rest.
    private CompletionStage<Void> write(ObjectKey key, List<RegistryOperation> changes) {
        List<RegistryRequest> requests = firstRequests(changes);
        boolean isAll =
                requests.stream().mapToInt(each -> each.operations().size()).sum() == changes.size();
        CompletionStage<Boolean> written = CompletableFuture.completedFuture(true);
        for (RegistryRequest request : requests) {
            written = written.thenCompose(
                    isWritten -> isWritten ? write(request) : CompletableFuture.completedFuture(false));
        }
        return written.thenAccept(isWritten -> {
            if (!isWritten || !isAll) {
                context.enqueue(key);
            }
        });
    }

    /// Writes a request. The result is false if one of its records was changed or deleted since it
    /// was read.
    private CompletionStage<Boolean> write(RegistryRequest request) {
        return context.platform().write(RegistryModule.MACHINE, request).thenApply(response -> {
            if (response instanceof RegistryResponse.Refused refused && !LOST_RACES.contains(refused.reason())) {
                throw refused.exception();
            }
            return !response.isRefusal();
        });
    }

    /// Divides the changes into the requests of one reconcile, and leaves out those that do not
    /// fit.
    static List<RegistryRequest> firstRequests(List<RegistryOperation> changes) {
        List<RegistryRequest> requests = new ArrayList<>();
        for (int next = 0; next < changes.size() && requests.size() < REQUESTS_MAX; ) {
            List<RegistryOperation> batch = new ArrayList<>();
            for (int size = 0; next < changes.size() && batch.size() < CHANGES_MAX && size < REQUEST_SIZE_MAX; ) {
                RegistryOperation change = changes.get(next++);
                batch.add(change);
                size += RegistrationSize.ofInstance(
                        change instanceof RegistryOperation.PutInstance put
                                ? put.instance().labels().size()
                                : 0);
            }
            requests.add(new RegistryRequest(batch));
        }
        return requests;
    }
}
