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

/// Loads the schemas that Kubernetes publishes for its built-in types. Each resource file contains
/// the types of one package, one per line. A file is read, and a line is parsed, only when it is
/// first needed. `META-INF/NOTICE` names the source.
public final class PublishedDefinitions {
    /// The name prefix of the types that all groups share, such as `ObjectMeta`.
    public static final String META = "io.k8s.apimachinery.pkg.apis.meta.v1.";

    /// The name of the type that holds the schema in a CustomResourceDefinition.
    public static final String CUSTOM_SCHEMA = nameOf("apiextensions.k8s.io/v1", "JSONSchemaProps");

    private static final Map<String, Map<String, String>> FILES = new ConcurrentHashMap<>();
    private static final Map<String, TypeStructure> TYPES = new ConcurrentHashMap<>();

    private PublishedDefinitions() {}

    /// Returns the name under which a kind's definition would be published. Use [#has] to check
    /// that it exists.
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

    /// Returns whether a definition with this name exists. It is safe to pass a name from a client.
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

    /// Reads the lines of a package by type name. Returns null for an unknown package, which is
    /// then not cached, so that names from clients cannot fill the map.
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
