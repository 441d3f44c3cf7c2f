package io.althing.feature.kubernetes.schema;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/// A custom resource with a schema, whose objects a function converts.
public record SampleResource(
        ApiResource type, TypeSchema schema, BiFunction<ObjectNode, ApiResource, ObjectNode> conversion)
        implements Resource {
    public static SampleResource of(
            String version, String specSchema, BiFunction<ObjectNode, ApiResource, ObjectNode> conversion) {
        return new SampleResource(
                new ApiResource("example.com", version, "gadgets", "Gadget", true),
                TypeSchema.ofCustomResource(Samples.yaml("{type: object, properties: {spec: " + specSchema + "}}")),
                conversion);
    }

    public static SampleResource of(String specSchema) {
        return of("v1", specSchema, (object, _) -> object);
    }

    @Override
    public ApiResource storedType() {
        return new ApiResource("example.com", "v1", "gadgets", "Gadget", true);
    }

    @Override
    public boolean isCustom() {
        return true;
    }

    @Override
    public CompletionStage<List<ObjectNode>> convert(List<ObjectNode> objects, ApiResource target) {
        return CompletableFuture.completedFuture(objects.stream()
                .map(each -> conversion.apply(each.deepCopy(), target).put("apiVersion", target.apiVersion()))
                .toList());
    }

    @Override
    public List<String> nameErrors(String name) {
        return List.of();
    }

    @Override
    public List<Column> columns() {
        return List.of();
    }

    @Override
    public ArrayNode cells(ObjectNode object, long nowMillis) {
        return ObjectJson.array();
    }
}
