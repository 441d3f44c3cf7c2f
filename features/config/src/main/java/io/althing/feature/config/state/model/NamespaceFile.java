package io.althing.feature.config.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The content of a namespace, exactly as it was written. Secrets in the text are encrypted.
///
/// @param labels what protocols keep beside the text, such as Nacos' `encryptedDataKey`
public record NamespaceFile(FileFormat format, String text, SortedMap<String, String> labels) implements Validated {
    /// A request must fit into one log entry.
    @Limit(of = "configuration file", unit = Limit.Unit.CHARACTERS)
    public static final int TEXT_LENGTH_MAX = 1 << 20;

    public NamespaceFile {
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    public NamespaceFile(FileFormat format, String text) {
        this(format, text, Collections.emptySortedMap());
    }

    /// @throws IllegalArgumentException if the text is longer than 1,048,576 characters
    public NamespaceFile withText(String other) {
        var file = new NamespaceFile(format, other, labels);
        file.validate();
        return file;
    }

    @Override
    public void validate() {
        if (text.length() > TEXT_LENGTH_MAX) {
            throw new IllegalArgumentException("the file has " + text.length() + " characters, the limit is "
                    + TEXT_LENGTH_MAX + ": divide it into several namespaces");
        }
    }
}
