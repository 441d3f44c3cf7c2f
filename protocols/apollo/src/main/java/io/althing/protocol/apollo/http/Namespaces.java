package io.althing.protocol.apollo.http;

import com.ctrip.framework.apollo.core.enums.ConfigFileFormat;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Translates between Apollo's names and contents of namespaces and those of the cluster.
///
/// @param organisation of all namespaces that Apollo's clients use
/// @param environment of requests that name none
public record Namespaces(String organisation, String environment) {
    /// The only item of a file that has no items.
    private static final String CONTENT = "content";

    /// The label of an empty file whose item exists. Other empty files have no item.
    private static final String EMPTY_CONTENT = "apollo-empty-content";

    private static final String PROPERTIES = "." + ConfigFileFormat.Properties.getValue();

    /// @param environment in any case, as Apollo's scripts write `DEV` for the environment of
    ///     `http://host:8080/dev`; empty for none
    /// @param name with or without `.properties`
    /// @throws IllegalArgumentException if one of the names is not valid
    public NamespaceId id(String environment, String application, String cluster, String name) {
        boolean isProperties = name.toLowerCase(Locale.ROOT).endsWith(PROPERTIES);
        return NamespaceId.checked(
                organisation,
                application,
                environmentOf(environment),
                cluster,
                isProperties ? name.substring(0, name.length() - PROPERTIES.length()) : name);
    }

    /// Returns the names as they are stored: Apollo does not distinguish upper from lower case. A
    /// name that is not stored yet stays as it is.
    ///
    /// @param zone whose cluster the client reads if its own has no file; empty for none
    public static NamespaceId stored(ConfigReader reader, NamespaceId id, String zone) {
        var spelling = reader.spelling();
        String application = application(reader, id.organisation(), id.application());
        String name = Stream.of(id.cluster(), zone, NamespaceId.DEFAULT)
                .flatMap(each -> spelling.of(List.of(id.organisation(), application, id.environment()), each).stream())
                .flatMap(each ->
                        spelling
                                .of(List.of(id.organisation(), application, id.environment(), each), id.name())
                                .stream())
                .findFirst()
                .or(() -> spelling.ofPublic(id))
                .orElse(id.name());
        var named = new NamespaceId(id.organisation(), application, id.environment(), id.cluster(), name);
        return named.inCluster(cluster(reader, named, id.cluster()));
    }

    /// Returns the name of an application as it is stored.
    public static String application(ConfigReader reader, String organisation, String name) {
        return reader.spelling().of(List.of(organisation), name).orElse(name);
    }

    /// Returns the name of a cluster as the application of a namespace has it, else as the owner of
    /// the public namespace has it.
    public static String cluster(ConfigReader reader, NamespaceId id, String name) {
        if (name.equalsIgnoreCase(NamespaceId.DEFAULT)) {
            return NamespaceId.DEFAULT;
        }
        return Stream.of(id.application(), reader.publicOwner(id))
                .flatMap(
                        each -> reader.spelling().of(List.of(id.organisation(), each, id.environment()), name).stream())
                .findFirst()
                .orElse(name);
    }

    /// The environment as the cluster names it.
    public String environmentOf(String requested) {
        return (requested.isEmpty() ? environment : requested).toLowerCase(Locale.ROOT);
    }

    /// The format that the name of a namespace stands for, such as `settings.yml`.
    public static FileFormat format(String name) {
        return switch (name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT)) {
            case "yml", "yaml" -> FileFormat.YAML;
            case "json" -> FileFormat.JSON;
            case "xml" -> FileFormat.XML;
            case "txt" -> FileFormat.TEXT;
            default -> FileFormat.PROPERTIES;
        };
    }

    /// The items of what a client gets.
    public static SortedMap<String, String> items(EffectiveConfig config) {
        var items = new TreeMap<String, String>();
        for (Release source : config.sources().reversed()) {
            items.putAll(items(source.file()));
        }
        return items;
    }

    public static SortedMap<String, String> items(NamespaceFile file) {
        if (file.format() == FileFormat.PROPERTIES) {
            return PropertiesText.parse(file.text());
        }
        boolean hasItem = !file.text().isEmpty() || file.labels().containsKey(EMPTY_CONTENT);
        return new TreeMap<>(hasItem ? Map.of(CONTENT, file.text()) : Map.of());
    }

    /// The same file with other items.
    ///
    /// @throws IllegalArgumentException if a file without items gets one
    public static NamespaceFile withItems(NamespaceFile file, SortedMap<String, String> items) {
        if (file.format() == FileFormat.PROPERTIES) {
            return file.withText(PropertiesText.withItems(file.text(), items));
        }
        if (!items.keySet().stream().allMatch(CONTENT::equals)) {
            throw new IllegalArgumentException(
                    "a namespace in " + file.format() + " has a text instead of items: it is the item \"content\"");
        }
        var labels = new TreeMap<>(file.labels());
        labels.compute(EMPTY_CONTENT, (_, _) -> "".equals(items.get(CONTENT)) ? "true" : null);
        return new NamespaceFile(file.format(), items.getOrDefault(CONTENT, ""), labels);
    }
}
