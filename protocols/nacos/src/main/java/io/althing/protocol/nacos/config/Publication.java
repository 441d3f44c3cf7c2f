package io.althing.protocol.nacos.config;

import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/// A file that a client publishes. Texts may be empty.
///
/// @param type as the client names it, such as `yaml`
/// @param app the name of the program that publishes it
/// @param dataKey for a text that the client has encrypted
/// @param betaIps only clients with these addresses get it, separated by commas
/// @param tag only clients with this tag get it
/// @param casMd5 published only if the text has this MD5 sum until then
/// @param reason for people
public record Publication(
        String text,
        String type,
        String app,
        String dataKey,
        String betaIps,
        String tag,
        String casMd5,
        String reason) {
    // Labels of the file.
    static final String TYPE = "type";
    static final String DATA_KEY = "encryptedDataKey";
    public static final String APP = "appName";

    private static final String NO_TYPE = "text";

    /// @throws IllegalArgumentException if the text is empty
    NamespaceFile file(String dataId) {
        if (text.isBlank()) {
            throw new IllegalArgumentException("the content is empty: remove the configuration instead");
        }
        if (!type.matches("[a-zA-Z0-9.+_-]{0,64}")) {
            throw new IllegalArgumentException("the type must be a word such as yaml");
        }
        SortedMap<String, String> labels = new TreeMap<>();
        labels.put(TYPE, type.isEmpty() ? NO_TYPE : type);
        labels.put(DATA_KEY, dataKey);
        labels.put(APP, app);
        labels.values().removeIf(String::isEmpty);
        return new NamespaceFile(format(dataId), text, labels);
    }

    /// Clients that give no type send `text`. For others than Nacos' clients the format matters, so
    /// the end of the name decides then.
    private FileFormat format(String dataId) {
        FileFormat given = formatOf(type);
        FileFormat format = given == FileFormat.TEXT ? formatOf(dataId.substring(dataId.lastIndexOf('.') + 1)) : given;
        return format == FileFormat.PROPERTIES && !hasItems() ? FileFormat.TEXT : format;
    }

    /// Nacos stores any text as properties, and its clients in other languages have other rules for
    /// backslashes. A text that Java cannot read has no items for the other protocols.
    private boolean hasItems() {
        try {
            PropertiesText.parse(text);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static FileFormat formatOf(String type) {
        return switch (type.toLowerCase(Locale.ROOT)) {
            case "properties" -> FileFormat.PROPERTIES;
            case "yaml", "yml" -> FileFormat.YAML;
            case "json" -> FileFormat.JSON;
            case "toml" -> FileFormat.TOML;
            case "xml" -> FileFormat.XML;
            case "html", "htm" -> FileFormat.HTML;
            default -> FileFormat.TEXT;
        };
    }
}
