package io.althing.feature.kubernetes.openapi;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.store.data.Digests;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Generates and caches the OpenAPI documents for a list of resources. Each document is generated
/// on first use, which can take a few hundred milliseconds. Callers must not modify the returned
/// arrays. Thread-safe.
public final class OpenApiDocuments {
    private static final String RELEASE = "v1.34.3";

    private final List<Resource> resources;
    private final Map<String, List<Resource>> byPath = new TreeMap<>();
    private final Map<String, byte[]> documents = new ConcurrentHashMap<>();

    public OpenApiDocuments(List<Resource> resources) {
        this.resources = List.copyOf(resources);
        resources.forEach(each -> byPath.computeIfAbsent(OpenApiPaths.prefix(each.type()), _ -> new ArrayList<>())
                .add(each));
    }

    /// Returns the body of `/openapi/v3`: the address of each group version, with a hash.
    public byte[] v3Index() {
        return documents.computeIfAbsent("index", _ -> {
            ObjectNode index = ObjectJson.object();
            ObjectNode paths = index.putObject("paths");
            byPath.forEach((path, served) ->
                    paths.putObject(path).put("serverRelativeURL", "/openapi/v3/" + path + "?hash=" + hash(served)));
            return ObjectJson.bytes(index);
        });
    }

    /// Returns the OpenAPI 3 document of one group version; empty if it is not served.
    ///
    /// @param path the group version's path, such as `api/v1` or `apis/apps/v1`
    public Optional<byte[]> v3(String path) {
        return Optional.ofNullable(byPath.get(path))
                .map(served -> documents.computeIfAbsent(path, _ -> {
                    ObjectNode document = document("openapi", "3.0.0");
                    document.set("paths", OpenApiPaths.of(served, true));
                    document.putObject("components").set("schemas", OpenApiSchemas.v3(served));
                    return ObjectJson.bytes(document);
                }));
    }

    /// Returns the body of `/openapi/v2` in JSON.
    public byte[] v2() {
        return documents.computeIfAbsent("v2", _ -> ObjectJson.bytes(swagger()));
    }

    /// Returns the body of `/openapi/v2` in the form that Helm 3 and kubectl ask for, which has the type
    /// `application/com.github.proto-openapi.spec.v2.v1.0+protobuf`.
    public byte[] v2Protobuf() {
        return documents.computeIfAbsent("v2 protobuf", _ -> SwaggerProtobuf.document(swagger()));
    }

    private ObjectNode swagger() {
        ObjectNode document = document("swagger", "2.0");
        document.set("paths", OpenApiPaths.of(resources, false));
        return document.set("definitions", OpenApiSchemas.v2(resources));
    }

    private static ObjectNode document(String format, String version) {
        ObjectNode document = ObjectJson.object().put(format, version);
        document.putObject("info").put("title", "Kubernetes").put("version", RELEASE);
        return document;
    }

    /// Hashes the inputs of a document instead of the document itself, so that building the index
    /// need not load all schema definitions.
    private static String hash(List<Resource> served) {
        MessageDigest digest = Digests.sha256();
        digest.update(RELEASE.getBytes(StandardCharsets.UTF_8));
        digest.update(ObjectJson.bytes(OpenApiPaths.of(served, true)));
        served.stream()
                .filter(each -> !OpenApiSchemas.isPublished(each))
                .forEach(each -> digest.update(ObjectJson.bytes(each.schema().definition())));
        return HexFormat.of().withUpperCase().formatHex(digest.digest());
    }
}
