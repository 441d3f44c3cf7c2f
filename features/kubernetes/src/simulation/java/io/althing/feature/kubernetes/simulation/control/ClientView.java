package io.althing.feature.kubernetes.simulation.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// What a simulated client can use in one step: a member's local state, which may be stale, and
/// that member's API. Clients do not wait for responses; they see the effects in a later step.
record ClientView(LocalObjects local, ObjectApi api) {
    static final String NAMESPACE = "shop";
    private static final WriteOptions OPTIONS = WriteOptions.by("simulation");

    /// Parses JSON that is written with single quotes.
    static ObjectNode json(String text) {
        return ObjectJson.parseObject(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    List<ObjectNode> list(ApiResource type) {
        return local.list(type, NAMESPACE);
    }

    /// Creates an object, unless the member's local state already has it.
    void ensure(ApiResource type, String namespace, String name, String fields) {
        if (local.find(type, type.isNamespaced() ? namespace : "", name).isEmpty()) {
            ObjectNode object = json("{" + fields + "}")
                    .put("apiVersion", type.apiVersion())
                    .put("kind", type.kind());
            Metadata.of(object).setAll(Metadata.of(type.newObject(namespace, name)));
            send(api.create(type, object, OPTIONS));
        }
    }

    /// Updates an object. The update fails if the object has changed since it was read.
    void change(ApiResource type, ObjectNode object, String subresource, Consumer<ObjectNode> change) {
        ObjectNode copy = object.deepCopy();
        change.accept(copy);
        send(api.update(type, copy, OPTIONS.of(subresource)));
    }

    void delete(ApiResource type, ObjectNode object, String options) {
        send(api.delete(
                type,
                Metadata.namespace(object),
                Metadata.name(object),
                json("{" + options + ",'preconditions':{'resourceVersion':'" + Metadata.revision(object) + "'}}"),
                OPTIONS));
    }

    private static void send(CompletableFuture<?> request) {
        // Ignore failures: a later step repeats the request if it is still needed.
        request.exceptionally(_ -> null);
    }
}
