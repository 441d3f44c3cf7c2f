package io.althing.feature.kubernetes.service;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.service.read.ObjectReader;
import io.althing.feature.kubernetes.service.storage.ClusterFailures;
import io.althing.feature.kubernetes.service.storage.MemberObjects;
import io.althing.feature.kubernetes.service.write.ObjectWriter;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.StoredKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Creates the default namespaces and roles when the first request arrives. So a cluster that does
/// not use the Kubernetes API stores nothing for it.
final class FirstObjects {
    private static final String LAST = "default";
    private static final List<String> NAMESPACES = List.of("kube-system", "kube-public", "kube-node-lease");

    private FirstObjects() {}

    /// Returns whether the first objects exist. It checks for the namespace `default`, which is
    /// created last and cannot be deleted.
    static boolean exist(MemberObjects objects) {
        return objects.read(keys -> ObjectTables.OBJECTS.contains(keys, new StoredKey("", "namespaces", "", LAST)));
    }

    /// Creates the first objects, unless they exist. It is safe for several members to do this at
    /// the same time.
    static CompletableFuture<?> create(ObjectWriter writer) {
        ObjectReader reader = writer.reader();
        return reader.link()
                .catchUp()
                .thenCompose(_ -> exist(reader.objects())
                        ? CompletableFuture.<Void>completedFuture(null)
                        : createAll(writer, namespaces(NAMESPACES))
                                .thenCompose(_ -> createAll(
                                        writer,
                                        reader.objects().rules().firstObjects().get()))
                                .thenCompose(_ -> createAll(writer, namespaces(List.of(LAST)))));
    }

    private static List<ObjectNode> namespaces(List<String> names) {
        return names.stream()
                .map(name -> ApiResource.NAMESPACES.newObject("", name))
                .toList();
    }

    private static CompletableFuture<Void> createAll(ObjectWriter writer, List<ObjectNode> objects) {
        return CompletableFuture.allOf(objects.stream()
                .map(object -> writer.create(
                        typeOf(writer.reader().objects(), object), object, WriteOptions.by("kube-apiserver")))
                .map(created -> created.exceptionallyCompose(failure ->
                        ClusterFailures.hasCode(failure, 409) ? CompletableFuture.completedFuture(null) : created))
                .toArray(CompletableFuture[]::new));
    }

    private static ApiResource typeOf(MemberObjects objects, ObjectNode object) {
        return objects.rules().builtIn().stream()
                .map(Resource::type)
                .filter(type -> type.kind().equals(object.path("kind").asText())
                        && type.apiVersion().equals(object.path("apiVersion").asText()))
                .findFirst()
                .orElseThrow();
    }
}
