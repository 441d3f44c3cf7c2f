package io.althing.feature.config.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The content of a namespace. The text is exactly as it was written, except that secrets are
/// stored encrypted.
///
/// @param labels metadata that protocols store with the text, such as Nacos' `encryptedDataKey`
public record NamespaceFile(FileFormat format, String text, SortedMap<String, String> labels) implements Validated {
    /// The length is limited because a request must fit into one log entry.
    @Limit(of = "configuration file", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    public static final int TEXT_LENGTH_MAX = 1 << 20;

    /// The label of a canary's file that later releases do not change, even if it has properties.
    private static final String WHOLE_CANARY = "whole-canary";

    public NamespaceFile {
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    public NamespaceFile(FileFormat format, String text) {
        this(format, text, Collections.emptySortedMap());
    }

    /// Returns a copy with another text.
    ///
    /// @throws IllegalArgumentException if the text is longer than 1,048,576 characters
    public NamespaceFile withText(String other) {
        var file = new NamespaceFile(format, other, labels);
        file.validate();
        return file;
    }

    /// Returns whether the clients of a canary receive exactly this file, as those of Nacos' gray releases do.
    public boolean isWholeCanary() {
        return labels.containsKey(WHOLE_CANARY);
    }

    /// Returns a copy for which [#isWholeCanary] has the given result.
    public NamespaceFile withWholeCanary(boolean isWhole) {
        var changed = new TreeMap<>(labels);
        changed.compute(WHOLE_CANARY, (_, _) -> isWhole ? "true" : null);
        return new NamespaceFile(format, text, changed);
    }

    @Override
    public void validate() {
        if (text.length() > TEXT_LENGTH_MAX) {
            throw new IllegalArgumentException("the file has " + text.length() + " characters, the limit is "
                    + TEXT_LENGTH_MAX + ": divide it into several namespaces");
        }
    }
}
