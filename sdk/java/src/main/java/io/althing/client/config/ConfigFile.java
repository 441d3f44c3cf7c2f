package io.althing.client.config;

import io.althing.api.v1.ConfigFormat;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

/// A configuration file, exactly as it was released.
///
/// @param labels metadata that other protocols store with the text, such as Nacos'
///     `encryptedDataKey`
public record ConfigFile(Format format, String text, Map<String, String> labels) {
    /// The format of the file's text.
    public enum Format {
        PROPERTIES,
        YAML,
        JSON,
        TOML,
        XML,
        HTML,
        TEXT;

        /// Returns the usual file name extension of this format, such as `json`.
        public String extension() {
            return this == TEXT ? "txt" : name().toLowerCase(Locale.ROOT);
        }

        /// Returns the format that the extension of a file name indicates, or [#TEXT] for an
        /// unknown extension.
        public static Format ofFile(String name) {
            String extension = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
            if (extension.equals("yml")) {
                return YAML;
            }
            for (Format each : values()) {
                if (each.extension().equals(extension)) {
                    return each;
                }
            }
            return TEXT;
        }
    }

    public ConfigFile {
        labels = Collections.unmodifiableMap(new TreeMap<>(labels));
    }

    public ConfigFile(Format format, String text) {
        this(format, text, Map.of());
    }

    /// Parses a properties, YAML or JSON file into keys and values. The key of a nested value is
    /// its path, such as `servers[0].port`. Values keep their original spelling. A null and an
    /// empty list both become the empty string.
    ///
    /// @throws IllegalArgumentException if the file has another format, or is malformed
    public SortedMap<String, String> items() {
        if (!hasItems()) {
            throw new IllegalArgumentException("a file of the format " + format + " has no items: read its text");
        }
        return Collections.unmodifiableSortedMap(format == Format.PROPERTIES ? properties() : DocumentItems.of(text));
    }

    /// Whether the format is one of those that [#items()] reads.
    public boolean hasItems() {
        return format == Format.PROPERTIES || format == Format.YAML || format == Format.JSON;
    }

    private SortedMap<String, String> properties() {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        SortedMap<String, String> items = new TreeMap<>();
        properties.forEach((key, value) -> items.put((String) key, (String) value));
        return items;
    }

    static ConfigFile of(io.althing.api.v1.ConfigFile wire) {
        Format format = wire.getFormat() == ConfigFormat.UNRECOGNIZED
                ? Format.TEXT
                : Format.valueOf(wire.getFormat().name());
        return new ConfigFile(format, wire.getText(), wire.getLabelsMap());
    }

    io.althing.api.v1.ConfigFile toWire() {
        return io.althing.api.v1.ConfigFile.newBuilder()
                .setFormat(ConfigFormat.valueOf(format.name()))
                .setText(text)
                .putAllLabels(labels)
                .build();
    }

    /// Omits the text, which can have secrets.
    @Override
    public String toString() {
        return "ConfigFile[format=" + format + ", length=" + text.length() + "]";
    }
}
