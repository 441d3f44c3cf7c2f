package io.althing.cli.migrate.apollo;

import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.engine.Part;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigSettings;
import io.althing.client.kv.Bytes;
import java.io.IOException;
import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Collects the namespaces and access keys that are read from Apollo, under the names that they get
/// in the cluster.
final class ApolloData {
    private static final int TEXT_LENGTH_MAX = 1 << 20;

    private final String organisation;
    private final Map<ConfigName, ConfigFile> files = new LinkedHashMap<>();
    private final Map<ConfigName, Map<String, String>> released = new LinkedHashMap<>();
    private final Set<ConfigName> publicNames = new LinkedHashSet<>();
    private final Map<String, String> accessKeys = new TreeMap<>();

    ApolloData(String organisation) {
        this.organisation = organisation;
    }

    static ConfigName name(String organisation, String environment, String app, String cluster, String namespace)
            throws IOException {
        var names = List.of(organisation, app, environment, cluster, namespace);
        if (!names.stream().allMatch(each -> each.matches("[^/\\p{Cntrl}]{1,256}"))) {
            throw new IOException(
                    "the source has a namespace without valid names: " + EscapedText.cell(names.toString()));
        }
        return new ConfigName(organisation, app, environment.toLowerCase(Locale.ROOT), cluster, namespace);
    }

    /// Adds a namespace with its items.
    ///
    /// @param namespace the name of the namespace, without `.properties`
    /// @param items the namespace's own items, without inherited ones
    void addNamespace(String environment, String app, String cluster, String namespace, Map<String, String> items)
            throws IOException {
        var file = ApolloNamespace.file(namespace, items);
        var format = ConfigFile.Format.valueOf(file.getFormat().name());
        String text = file.getText();
        ConfigName name = name(organisation, environment, app, cluster, namespace);
        if (text.length() > TEXT_LENGTH_MAX) {
            throw new IOException(name + " has more than " + TEXT_LENGTH_MAX + " characters: divide it");
        }
        if (files.put(name, new ConfigFile(format, text, file.getLabelsMap())) != null) {
            throw new IOException("the source has " + name + " twice");
        }
        released.put(name, items);
    }

    static ConfigFile.Format format(String namespace) {
        return switch (namespace.replaceFirst("^[^.]*$|^.*\\.", "").toLowerCase(Locale.ROOT)) {
            case "yml", "yaml" -> ConfigFile.Format.YAML;
            case "json" -> ConfigFile.Format.JSON;
            case "xml" -> ConfigFile.Format.XML;
            case "txt" -> ConfigFile.Format.TEXT;
            default -> ConfigFile.Format.PROPERTIES;
        };
    }

    static String properties(Map<String, String> items) throws IOException {
        var properties = new Properties();
        properties.putAll(items);
        var text = new StringWriter();
        properties.store(text, null);
        // Skip the first line, in which Properties writes the current date.
        return text.toString().lines().skip(1).map(line -> line + "\n").collect(Collectors.joining());
    }

    void addPublic(String environment, String app, String namespace) throws IOException {
        publicNames.add(name(organisation, environment, app, "default", namespace));
    }

    void addAccessKey(String environment, String app, String id, String secret) {
        accessKeys.put(accessKeyName(environment, app, id), secret);
    }

    /// Returns the key under which the cluster stores an access key.
    static String accessKeyName(String environment, String app, String id) {
        return ("apollo-access-key/" + environment + "/" + app + "/").toLowerCase(Locale.ROOT) + id;
    }

    /// Adds the releases and the access keys of dumps, and reports what else they have.
    void addAll(ApolloFiles dumps, Inventory inventory) throws IOException {
        for (var each : dumps.namespaces.entrySet()) {
            ConfigName name = each.getKey();
            ApolloNamespace namespace = each.getValue().namespace();
            if (!namespace.obstacle().isEmpty()) {
                throw new IOException(
                        each.getValue().place() + ": " + name.path() + " " + namespace.obstacle() + ": change it");
            }
            if (namespace.isPublic()) {
                publicNames.add(name);
            }
            if (namespace.release() instanceof Map<String, String> items) {
                addNamespace(name.environment(), name.application(), name.cluster(), name.name(), items);
            }
            if (namespace.branch() != null) {
                inventory.omit("gray releases", name.path(), "start them again, or use `serve --init`");
            }
            if (!namespace.items().equals(Objects.requireNonNullElse(namespace.release(), Map.of()))) {
                inventory.omit("items that are not released", name.path(), "edit them again, or use `serve --init`");
            }
        }
        dumps.accessKeys.forEach(key -> accessKeys.put(
                key.item().getName().toStringUtf8(), key.item().getValue().toStringUtf8()));
    }

    /// Refuses an override whose copy would take a public file away from its clients.
    void requireNoHiddenFile() throws IOException {
        for (var each : released.entrySet()) {
            ConfigName name = each.getKey();
            if (ApolloNamespace.lacksContent(name.name(), each.getValue()) && isOverride(name)) {
                throw new IOException(name.path() + " " + ApolloNamespace.HIDES_PUBLIC_FILE + ": change it");
            }
        }
    }

    private boolean isOverride(ConfigName name) {
        return publicNames.stream()
                .anyMatch(each -> each.name().equalsIgnoreCase(name.name())
                        && !each.application().equals(name.application()));
    }

    /// Returns the namespaces that have a release or are public.
    Map<ConfigName, ApolloNamespace> namespaces() {
        Map<ConfigName, ApolloNamespace> all = new LinkedHashMap<>();
        publicNames.forEach(name -> all.put(name, new ApolloNamespace(null, Map.of(), true, null, "")));
        released.forEach((name, items) ->
                all.put(name, new ApolloNamespace(items, items, publicNames.contains(name), null, "")));
        return all;
    }

    /// Returns the environments that have a namespace.
    List<String> environments() {
        return files.keySet().stream().map(ConfigName::environment).distinct().toList();
    }

    void addTo(Inventory inventory, Althing althing) {
        ConfigAdmin admin = althing.configAdmin();
        inventory.add(Part.single(
                "public namespaces",
                List.copyOf(publicNames),
                ConfigName::path,
                name -> Part.Match.of(admin.describe(name).await().settings().isPublic(), true),
                name -> makePublic(admin, name)));
        inventory.add(Part.single(
                "namespaces",
                List.copyOf(files.entrySet()),
                each -> each.getKey().path(),
                each -> admin.describe(each.getKey()).await().releases().stream()
                        .findFirst()
                        .map(release -> Part.Match.of(true, isSame(release.file(), each.getValue())))
                        .orElse(Part.Match.MISSING),
                each -> admin.publish(
                                List.of(new ConfigAdmin.Publication(each.getKey(), each.getValue(), ConfigAdmin.ANY)),
                                "moved from Apollo")
                        .await()));
        if (!accessKeys.isEmpty()) {
            inventory.add(Part.single(
                    "access keys",
                    List.copyOf(accessKeys.entrySet()),
                    Map.Entry::getKey,
                    each -> Part.Match.of(
                            althing.kv().get(each.getKey()).await(),
                            found -> found.value().equals(Bytes.of(each.getValue()))),
                    each -> althing.kv().put(each.getKey(), each.getValue()).await()));
            inventory.mention("the demand for signatures", "give each application a user, and turn authentication on");
        }
        inventory.mention("history and comments", "each namespace begins with one release");
        inventory.mention("users and permissions", "create them with `ctl user` and `ctl role`");
    }

    private static boolean isSame(ConfigFile found, ConfigFile wanted) {
        return found.format() == wanted.format()
                && (found.format() == ConfigFile.Format.PROPERTIES
                        ? found.items().equals(wanted.items())
                        : found.text().equals(wanted.text()));
    }

    private static void makePublic(ConfigAdmin admin, ConfigName name) {
        var now = admin.describe(name).await();
        ConfigSettings old = now.settings();
        var settings = new ConfigSettings(
                old.description(), true, old.parent(), old.approvals(), old.releasesKept(), old.schema());
        admin.saveSettings(name, settings, now.settingsRevision(), "moved from Apollo")
                .await();
    }
}
