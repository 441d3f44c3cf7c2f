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

    /// The label of a canary's file that later releases do not change, even if it has properties. Its
    /// value is the canary's name, so that it has no effect on another canary that begins as a copy.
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

    /// Returns a copy that the clients of a canary receive unchanged, as those of Nacos' gray releases do.
    public NamespaceFile wholeFor(String canary) {
        var changed = new TreeMap<>(labels);
        changed.put(WHOLE_CANARY, canary);
        return new NamespaceFile(format, text, changed);
    }

    public boolean isWholeFor(String canary) {
        return canary.equals(labels.get(WHOLE_CANARY));
    }

    /// Returns a copy without the label that [#wholeFor] adds.
    public NamespaceFile withoutWholeLabel() {
        var changed = new TreeMap<>(labels);
        changed.remove(WHOLE_CANARY);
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
