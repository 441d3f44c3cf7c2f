package io.althing.protocol.nacos.config;

import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A client's request to publish a file. Optional strings are empty if they are absent.
///
/// @param type the file type that the client has given, such as `yaml`
/// @param app the name of the application that publishes the file. Null keeps the current
///     application, and a blank string removes it
/// @param dataKey the data key, if the client has encrypted the text
/// @param betaIps comma-separated addresses. If set, only clients with these addresses receive the
///     file
/// @param tag if set, only clients with this tag receive the file. It is ignored if `betaIps` is
///     set
/// @param casMd5 if set, the file is published only if its current text has this MD5 sum. A request
///     that also sets `betaIps` or `tag` is rejected
/// @param reason a description of the change for human readers
public record Publication(
        String text,
        String type,
        @Nullable String app,
        String dataKey,
        String betaIps,
        String tag,
        String casMd5,
        String reason) {
    // The names of the labels that are stored with the file.
    static final String TYPE = "type";
    static final String DATA_KEY = "encryptedDataKey";
    public static final String APP = "appName";

    private static final String NO_TYPE = "text";

    /// Converts this publication into the file to store.
    ///
    /// @throws IllegalArgumentException if the text is empty, if the type is not valid, or if the
    ///     `dataId` asks for encryption and the client has not encrypted the text
    NamespaceFile file(String dataId) {
        if (text.isBlank()) {
            throw new IllegalArgumentException("the content is empty: remove the configuration instead");
        }
        if (!type.matches("[a-zA-Z0-9.+_-]{0,64}")) {
            throw new IllegalArgumentException("the type must be a word such as yaml");
        }
        // Without a data key, encrypted content cannot be told from plain text.
        if (dataId.startsWith("cipher-") && dataKey.isEmpty()) {
            throw new IllegalArgumentException("the prefix cipher- asks for encryption, but the content has no"
                    + " encryptedDataKey: publish it from a client with Nacos' encryption plugin,"
                    + " or use another dataId");
        }
        SortedMap<String, String> labels = new TreeMap<>();
        labels.put(TYPE, type.isEmpty() ? NO_TYPE : type);
        labels.put(DATA_KEY, dataKey);
        labels.put(APP, app == null || app.isBlank() ? "" : app);
        labels.values().removeIf(String::isEmpty);
        return new NamespaceFile(format(dataId), text, labels);
    }

    /// Chooses the format of the stored file, which matters to clients of other protocols. Nacos'
    /// clients send the type `text` if none is set, so in that case the extension of the `dataId`
    /// decides.
    private FileFormat format(String dataId) {
        FileFormat given = formatOf(type);
        FileFormat format = given == FileFormat.TEXT ? formatOf(dataId.substring(dataId.lastIndexOf('.') + 1)) : given;
        return format == FileFormat.PROPERTIES && !hasItems() ? FileFormat.TEXT : format;
    }

    /// Returns whether the text can be parsed as Java properties. Nacos accepts any text as
    /// properties, and its clients in other languages treat backslashes differently. A text that
    /// cannot be parsed is stored as plain text, so other protocols see no items in it.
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
