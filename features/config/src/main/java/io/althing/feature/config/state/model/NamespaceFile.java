package io.althing.feature.config.state.model;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The content of a namespace, exactly as it was written. Secrets in the text are encrypted.
///
/// @param labels what protocols keep beside the text, such as Nacos' `encryptedDataKey`
public record NamespaceFile(FileFormat format, String text, SortedMap<String, String> labels) {
    /// A request must fit into one log entry.
    public static final int TEXT_LENGTH_MAX = 1 << 20;

    /// @throws IllegalArgumentException if the text is longer than 1,048,576 characters
    public NamespaceFile {
        if (text.length() > TEXT_LENGTH_MAX) {
            throw new IllegalArgumentException("the file has " + text.length() + " characters, the limit is "
                    + TEXT_LENGTH_MAX + ": divide it into several namespaces");
        }
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    public NamespaceFile(FileFormat format, String text) {
        this(format, text, Collections.emptySortedMap());
    }

    public NamespaceFile withText(String other) {
        return new NamespaceFile(format, other, labels);
    }
}
