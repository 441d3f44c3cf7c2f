package io.althing.feature.kubernetes.openapi;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.schema.PublishedDefinitions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Generates the `paths` section of an OpenAPI document. Clients read from it which kind a resource
/// has, which patch types it accepts, and that the server validates fields.
record OpenApiPaths(ObjectNode paths, Resource resource, boolean isV3) {
    private static final List<String> WRITE_OPTIONS = List.of("dryRun", "fieldManager", "fieldValidation");
    private static final List<String> LIST_OPTIONS = List.of(
            "allowWatchBookmarks",
            "continue",
            "fieldSelector",
            "labelSelector",
            "limit",
            "resourceVersion",
            "resourceVersionMatch",
            "sendInitialEvents",
            "timeoutSeconds",
            "watch");
    private static final List<String> DELETE_OPTIONS = List.of("dryRun", "gracePeriodSeconds", "propagationPolicy");
    private static final String JSON = "application/json";

    /// Returns the path prefix of a type's group version, such as `api/v1` or `apis/apps/v1`.
    static String prefix(ApiResource type) {
        return (type.group().isEmpty() ? "api/" : "apis/") + type.apiVersion();
    }

    static ObjectNode of(List<Resource> resources, boolean isV3) {
        ObjectNode paths = ObjectJson.object();
        resources.forEach(resource -> new OpenApiPaths(paths, resource, isV3).add());
        return paths;
    }

    private void add() {
        ApiResource type = resource.type();
        String object = OpenApiSchemas.name(resource, type.kind());
        String list = OpenApiSchemas.name(resource, resource.listKind());
        String collection =
                "/" + prefix(type) + (type.isNamespaced() ? "/namespaces/{namespace}/" : "/") + type.plural();
        if (resource.isReadOnly()) {
            operation(collection, "get", "list", LIST_OPTIONS, list);
            operation(collection + "/{name}", "get", "get", List.of(), object);
            return;
        }
        String status = PublishedDefinitions.META + "Status";
        body(operation(collection, "post", "post", WRITE_OPTIONS, object), object, List.of(JSON));
        if (OpenApiSchemas.isPublished(resource) && !PublishedDefinitions.has(list)) {
            return;
        }
        operation(collection, "get", "list", LIST_OPTIONS, list);
        operation(collection, "delete", "deletecollection", DELETE_OPTIONS, status);
        if (type.isNamespaced()) {
            operation("/" + prefix(type) + "/" + type.plural(), "get", "list", LIST_OPTIONS, list);
        }
        addItem(collection + "/{name}", object);
        operation(collection + "/{name}", "delete", "delete", DELETE_OPTIONS, status);
        if (resource.hasStatus()) {
            addItem(collection + "/{name}/status", object);
        }
        if (resource.scale().isPresent()) {
            addItem(collection + "/{name}/scale", OpenApiSchemas.SCALE);
        }
    }

    private void addItem(String path, String schema) {
        operation(path, "get", "get", List.of(), schema);
        body(operation(path, "put", "put", WRITE_OPTIONS, schema), schema, List.of(JSON));
        List<String> patches = new ArrayList<>(
                List.of("application/apply-patch+yaml", "application/json-patch+json", "application/merge-patch+json"));
        if (!resource.isCustom()) {
            patches.add("application/strategic-merge-patch+json");
        }
        ObjectNode patch = operation(path, "patch", "patch", WRITE_OPTIONS, schema);
        parameter(patch, "force", "query");
        body(patch, PublishedDefinitions.META + "Patch", patches);
    }

    private ObjectNode operation(String path, String method, String action, List<String> options, String result) {
        if (!paths.has(path)) {
            ObjectNode item = paths.putObject(path);
            Stream.of("name", "namespace")
                    .filter(name -> path.contains("{" + name + "}"))
                    .forEach(name -> parameter(item, name, "path").put("required", true));
        }
        ObjectNode operation = paths.withObjectProperty(path).putObject(method);
        options.forEach(name -> parameter(operation, name, "query"));
        ObjectNode response = operation.putObject("responses").putObject("200").put("description", "OK");
        refer(isV3 ? response.putObject("content").putObject(JSON) : response, result);
        ObjectNode kind = result.equals(OpenApiSchemas.SCALE)
                ? ObjectJson.object()
                        .put("group", "autoscaling")
                        .put("kind", "Scale")
                        .put("version", "v1")
                : OpenApiSchemas.kind(resource.type(), resource.type().kind());
        return operation.put("x-kubernetes-action", action).set(OpenApiSchemas.KINDS, kind);
    }

    private ObjectNode parameter(ObjectNode holder, String name, String place) {
        ObjectNode parameter = holder.withArrayProperty("parameters")
                .addObject()
                .put("name", name)
                .put("in", place);
        (isV3 ? parameter.putObject("schema") : parameter)
                .put(
                        "type",
                        switch (name) {
                            case "allowWatchBookmarks", "sendInitialEvents", "watch", "force" -> "boolean";
                            case "limit", "timeoutSeconds", "gracePeriodSeconds" -> "integer";
                            default -> "string";
                        });
        return parameter;
    }

    private void body(ObjectNode operation, String schema, List<String> mediaTypes) {
        if (isV3) {
            ObjectNode content =
                    operation.putObject("requestBody").put("required", true).putObject("content");
            mediaTypes.forEach(each -> refer(content.putObject(each), schema));
        } else {
            mediaTypes.forEach(operation.putArray("consumes")::add);
            refer(
                    operation
                            .withArrayProperty("parameters")
                            .addObject()
                            .put("name", "body")
                            .put("in", "body")
                            .put("required", true),
                    schema);
        }
    }

    private void refer(ObjectNode holder, String schema) {
        holder.putObject("schema")
                .put("$ref", (isV3 ? OpenApiSchemas.V3_REFERENCE : OpenApiSchemas.V2_REFERENCE) + schema);
    }
}
