package io.althing.cli.migrate.nacos;

import io.althing.api.v1.CanaryRule;
import io.althing.api.v1.ConfigFile;
import io.althing.api.v1.ConfigFormat;
import io.althing.api.v1.MigratedCanary;
import io.althing.api.v1.MigratedConfig;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A configuration file with its gray releases, as Nacos stores it. Althing stores the same data as
/// a namespace. A migration converts the data of both systems into this form, and compares the
/// records.
///
/// @param main the content for ordinary clients; null if the file has only gray releases
/// @param grays the gray releases by their names in Nacos: `beta`, or `tag_` and a tag
/// @param obstacle why Nacos cannot hold the namespace; empty if it can
record NacosFile(@Nullable Content main, SortedMap<String, Gray> grays, String obstacle) {
    static final String BETA = "beta";
    static final String TAG = "tag_";
    static final String DESCRIPTION = "description";

    private static final String TYPE = "type";
    private static final String APP = "appName";
    private static final String DATA_KEY = "encryptedDataKey";
    private static final String WHOLE_CANARY = "whole-canary";

    /// The types that all versions of Nacos keep. Nacos 3 also keeps `toml`. Each
    /// version stores the other types as `text`.
    private static final Set<String> TYPES = Set.of("properties", "xml", "json", "html", "yaml");

    /// @param description only the file that names a tenant has one
    record Content(String text, String type, String app, String dataKey, String description) {
        private Content comparable(boolean keepsToml) {
            boolean isKept = TYPES.contains(type) || keepsToml && type.equals("toml");
            return new Content(text, isKept ? type : "text", app, dataKey, description);
        }
    }

    /// @param rule the addresses of a beta release, separated by commas, or the tag
    record Gray(String text, String dataKey, String rule) {}

    static NacosFile of(MigratedConfig config) {
        String obstacle = config.getPublic() ? "is a public namespace" : config.getObstacle();
        SortedMap<String, Gray> grays = new TreeMap<>();
        for (MigratedCanary canary : config.getCanariesList()) {
            CanaryRule rule = canary.getRule();
            boolean isBeta = rule.getLabelsCount() == 0
                    && rule.getIpsCount() > 0
                    && !rule.getIpsList().contains("*");
            boolean isTag = rule.getLabelsCount() == 1 && rule.getIpsCount() == 0;
            String selected = String.join(",", new TreeSet<>(isBeta ? rule.getIpsList() : rule.getLabelsList()));
            var gray =
                    new Gray(canary.getFile().getText(), canary.getFile().getLabelsOrDefault(DATA_KEY, ""), selected);
            if (rule.getPercent() > 0 || !isBeta && !isTag || grays.put(isBeta ? BETA : TAG + selected, gray) != null) {
                obstacle = "has a canary that is neither the only one for some addresses, nor one for a single label";
            }
        }
        ConfigFile file = config.getRelease();
        var main = new Content(
                file.getText(),
                file.getLabelsOrDefault(TYPE, file.getFormat().name().toLowerCase(Locale.ROOT)),
                file.getLabelsOrDefault(APP, ""),
                file.getLabelsOrDefault(DATA_KEY, ""),
                file.getLabelsOrDefault(DESCRIPTION, ""));
        return new NacosFile(config.hasRelease() ? main : null, grays, obstacle);
    }

    boolean hasSameMain(NacosFile other, boolean keepsToml) {
        return Objects.equals(
                main == null ? null : main.comparable(keepsToml),
                other.main == null ? null : other.main.comparable(keepsToml));
    }

    /// Returns what differs, or an empty string.
    ///
    /// @param keepsToml whether Nacos can store the type `toml`
    String difference(NacosFile other, boolean keepsToml) {
        if (!obstacle.isEmpty() || !other.obstacle.isEmpty()) {
            return "cannot be copied, because it " + (obstacle.isEmpty() ? other.obstacle : obstacle);
        }
        if (!hasSameMain(other, keepsToml)) {
            return "the file differs";
        }
        return grays.equals(other.grays) ? "" : "the gray releases differ";
    }

    /// Returns a file as the cluster stores it when a client of Nacos publishes it.
    static ConfigFile file(String dataId, String text, String type, String app, String dataKey) {
        ConfigFormat format = format(type);
        format = format == ConfigFormat.TEXT ? format(dataId.substring(dataId.lastIndexOf('.') + 1)) : format;
        var file = ConfigFile.newBuilder()
                .setFormat(format == ConfigFormat.PROPERTIES && !hasItems(text) ? ConfigFormat.TEXT : format)
                .setText(text)
                .putLabels(TYPE, type.isEmpty() ? "text" : type);
        if (!app.isEmpty()) {
            file.putLabels(APP, app);
        }
        return (dataKey.isEmpty() ? file : file.putLabels(DATA_KEY, dataKey)).build();
    }

    private static ConfigFormat format(String type) {
        return switch (type.toLowerCase(Locale.ROOT)) {
            case "properties" -> ConfigFormat.PROPERTIES;
            case "yaml", "yml" -> ConfigFormat.YAML;
            case "json" -> ConfigFormat.JSON;
            case "toml" -> ConfigFormat.TOML;
            case "xml" -> ConfigFormat.XML;
            case "html", "htm" -> ConfigFormat.HTML;
            default -> ConfigFormat.TEXT;
        };
    }

    /// Only a malformed Unicode escape keeps Java from parsing a text as properties.
    private static boolean hasItems(String text) {
        try {
            new Properties().load(new StringReader(text.contains("\\u") ? text : ""));
            return true;
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    /// Returns the canary for one of Nacos' gray releases.
    static MigratedCanary canary(boolean isBeta, String rule, ConfigFile file) {
        List<String> selected = Stream.of(isBeta ? rule.split(",", -1) : new String[] {rule})
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .distinct()
                .sorted()
                .toList();
        String name = isBeta ? BETA : "tag-" + rule;
        return MigratedCanary.newBuilder()
                .setName(name)
                .setFile(file.toBuilder().putLabels(WHOLE_CANARY, name))
                .setRule(
                        isBeta
                                ? CanaryRule.newBuilder().addAllIps(selected)
                                : CanaryRule.newBuilder().addAllLabels(selected))
                .build();
    }
}
