package io.althing.feature.kubernetes.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The types that Kubernetes publishes. A file has the types of one package, one in each line; it is
/// read when one of them is first needed, and a line is parsed when its type is. `META-INF/NOTICE`
/// names the source.
public final class PublishedDefinitions {
    /// The beginning of the names of the types that all groups share.
    public static final String META = "io.k8s.apimachinery.pkg.apis.meta.v1.";

    /// The type of the schema in a custom resource's definition.
    public static final String CUSTOM_SCHEMA = nameOf("apiextensions.k8s.io/v1", "JSONSchemaProps");

    private static final Map<String, Map<String, String>> FILES = new ConcurrentHashMap<>();
    private static final Map<String, TypeStructure> TYPES = new ConcurrentHashMap<>();

    private PublishedDefinitions() {}

    /// Returns the name that the definition of a kind has, if there is one.
    public static String nameOf(String apiVersion, String kind) {
        if (kind.equals("DeleteOptions") || kind.equals("Status")) {
            return META + kind;
        }
        String version = apiVersion.substring(apiVersion.indexOf('/') + 1);
        String group = apiVersion.contains("/") ? apiVersion.split("[./]", -1)[0] : "core";
        String module = switch (group) {
            case "apiextensions" -> "apiextensions-apiserver.pkg.apis";
            case "apiregistration" -> "kube-aggregator.pkg.apis";
            default -> "api";
        };
        return "io.k8s." + module + "." + group + "." + version + "." + kind;
    }

    /// @param name may come from a client
    public static boolean has(String name) {
        return line(name) != null;
    }

    static TypeStructure structure(String name) {
        return TYPES.computeIfAbsent(name, _ -> {
            String line = Objects.requireNonNull(line(name), () -> "Kubernetes does not publish the type " + name);
            int tab = line.indexOf('\t');
            return TypeStructure.builtin(name, parse(line.substring(0, tab)), parse(line.substring(tab + 1)));
        });
    }

    private static JsonNode parse(String json) {
        return ObjectJson.parse(json.getBytes(StandardCharsets.UTF_8));
    }

    private static @Nullable String line(String name) {
        int dot = name.lastIndexOf('.');
        if (dot < 0 || name.contains("/") || name.contains("\\")) {
            return null;
        }
        Map<String, String> lines = FILES.computeIfAbsent(name.substring(0, dot), PublishedDefinitions::read);
        return lines == null ? null : lines.get(name.substring(dot + 1));
    }

    /// Returns null for an unknown package, so that names from clients do not fill the map.
    private static @Nullable Map<String, String> read(String packageName) {
        try (InputStream file = PublishedDefinitions.class.getResourceAsStream(packageName + ".tsv")) {
            if (file == null) {
                return null;
            }
            String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
            Map<String, String> lines = new HashMap<>();
            for (String line : text.split("\n", 0)) {
                int tab = line.indexOf('\t');
                lines.put(line.substring(0, tab), line.substring(tab + 1));
            }
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
