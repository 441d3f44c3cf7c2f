package io.althing.feature.kubernetes.controller.cleanup;

import static io.althing.feature.kubernetes.object.ApiResource.CONFIG_MAPS;
import static io.althing.feature.kubernetes.object.ApiResource.NAMESPACES;
import static io.althing.feature.kubernetes.object.ApiResource.SERVICE_ACCOUNTS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.RootCertificate;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps the ServiceAccount `default` and the ConfigMap `kube-root-ca.crt` in each namespace.
public final class NamespaceDefaults implements ObjectReconciler {
    public static final ReconcilerSpec SPEC =
            new ReconcilerSpec("namespace-defaults", List.of(), NamespaceDefaults::new);

    private static final String ACCOUNT = "default";
    private static final String ROOT_CERTIFICATE = "kube-root-ca.crt";

    private final ReconcilerContext context;

    private NamespaceDefaults(ReconcilerContext context) {
        this.context = context;
        context.limitQueue(() -> context.stored().namespaces(false).flatMap(NamespaceDefaults::defaultsOf));
    }

    private static Stream<ObjectKey> defaultsOf(ObjectKey namespace) {
        return Stream.of(
                SERVICE_ACCOUNTS.key(namespace.name(), ACCOUNT), CONFIG_MAPS.key(namespace.name(), ROOT_CERTIFICATE));
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (NAMESPACES.isKindOf(key)) {
            context.enqueueAll(defaultsOf(key));
        } else if (SERVICE_ACCOUNTS.isKindOf(key) && key.name().equals(ACCOUNT)
                || CONFIG_MAPS.isKindOf(key) && key.name().equals(ROOT_CERTIFICATE)) {
            context.enqueue(key);
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectNode namespace = context.stored().metadata(NAMESPACES.key("", key.namespace()));
        if (namespace == null || Metadata.isDeleting(namespace)) {
            return completedFuture(null);
        }
        boolean isAbsent = context.stored().metadata(key) == null;
        if (SERVICE_ACCOUNTS.isKindOf(key)) {
            return isAbsent
                    ? context.api()
                            .create(
                                    SERVICE_ACCOUNTS,
                                    SERVICE_ACCOUNTS.newObject(key.namespace(), ACCOUNT),
                                    context.options())
                    : completedFuture(null);
        }
        return context.platform()
                .await(context.platform().provided(RootCertificate.class).pem())
                .thenCompose(pem -> publish(key, pem, isAbsent));
    }

    private CompletableFuture<ObjectApi.Written> publish(ObjectKey key, String pem, boolean isAbsent) {
        ObjectNode map = CONFIG_MAPS.newObject(key.namespace(), ROOT_CERTIFICATE);
        map.putObject("data").put("ca.crt", pem);
        // Patch without comparing first, because a patch that changes nothing causes no write.
        return isAbsent
                ? context.api().create(CONFIG_MAPS, map, context.options())
                : context.api()
                        .patch(
                                CONFIG_MAPS,
                                key.namespace(),
                                ROOT_CERTIFICATE,
                                ObjectApi.PatchType.MERGE,
                                map,
                                context.options());
    }
}
