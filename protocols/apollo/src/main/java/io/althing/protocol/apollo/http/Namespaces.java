package io.althing.protocol.apollo.http;

import com.ctrip.framework.apollo.core.enums.ConfigFileFormat;
import io.althing.feature.config.service.ConfigAccess;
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

/// Translates the names and contents of namespaces between Apollo's model and the cluster's
/// configuration files.
///
/// @param organisation the organisation that holds all namespaces of Apollo's clients
/// @param environment the environment for requests that name none
public record Namespaces(String organisation, String environment) {
    /// The key under which Apollo presents the whole text of a file that is not in properties
    /// format.
    private static final String CONTENT = "content";

    /// The label that marks an empty file as having an empty `content` item. Other empty files have
    /// no item.
    private static final String EMPTY_CONTENT = "apollo-empty-content";

    private static final String PROPERTIES = "." + ConfigFileFormat.Properties.getValue();

    /// Returns the id of the namespace that a request names.
    ///
    /// @param environment the environment, or an empty string for the default. Case is ignored,
    ///     because Apollo's scripts write `DEV` for the environment of `http://host:8080/dev`
    /// @param name the namespace's name, with or without `.properties`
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

    /// Returns the id with its names spelled as they are stored, because Apollo ignores case. A
    /// name that is not stored yet is left unchanged.
    ///
    /// @param application the result of [#application] for the id
    /// @param zone the cluster to fall back to if the client's own cluster has no such file; empty
    ///     if there is none
    public static NamespaceId stored(ConfigReader reader, String application, NamespaceId id, String zone) {
        var spelling = reader.spelling();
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

    /// Returns the name of a namespace's application, spelled as it is stored. A team can store any
    /// application in its own environments, so only the environments with the same owner count.
    public static String application(ConfigAccess access, ConfigReader reader, NamespaceId id) {
        return reader.spelling()
                .ofApplication(id, environment -> access.haveSameOwner(environment, id.environment()))
                .orElse(id.application());
    }

    /// Returns the stored spelling of a cluster name. It looks first in the namespace's
    /// application, and then in the application that owns the public namespace.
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

    /// Returns the requested environment in lower case, or the default environment if the request
    /// names none.
    public String environmentOf(String requested) {
        return (requested.isEmpty() ? environment : requested).toLowerCase(Locale.ROOT);
    }

    /// Returns the file format that a namespace's extension implies, such as YAML for
    /// `settings.yml`. The default is properties.
    public static FileFormat format(String name) {
        return switch (name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT)) {
            case "yml", "yaml" -> FileFormat.YAML;
            case "json" -> FileFormat.JSON;
            case "xml" -> FileFormat.XML;
            case "txt" -> FileFormat.TEXT;
            default -> FileFormat.PROPERTIES;
        };
    }

    /// Returns the items that a client receives, merged from all releases that contribute to its
    /// configuration.
    public static SortedMap<String, String> items(EffectiveConfig config) {
        var items = new TreeMap<String, String>();
        for (Release source : config.sources().reversed()) {
            items.putAll(items(source.file()));
        }
        return items;
    }

    /// Returns the text that a client receives for a file that is not in properties format.
    public static String content(EffectiveConfig config) {
        return items(config).getOrDefault(CONTENT, "");
    }

    public static SortedMap<String, String> items(NamespaceFile file) {
        if (file.format() == FileFormat.PROPERTIES) {
            return PropertiesText.parse(file.text());
        }
        boolean hasItem = !file.text().isEmpty() || file.labels().containsKey(EMPTY_CONTENT);
        return new TreeMap<>(hasItem ? Map.of(CONTENT, file.text()) : Map.of());
    }

    /// Returns a copy of the file whose items are replaced by the given items.
    ///
    /// @throws IllegalArgumentException if the file is not in properties format and an item has a
    ///     key other than `content`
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
