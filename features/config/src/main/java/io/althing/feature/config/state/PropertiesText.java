package io.althing.feature.config.state;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

/// Parses and edits files of the format
/// [io.althing.feature.config.state.model.FileFormat#PROPERTIES]. An *item* is one key with its
/// value.
public final class PropertiesText {
    private PropertiesText() {}

    /// Parses a properties file and returns its items.
    ///
    /// @throws IllegalArgumentException for a malformed escape of the form `\\uXXXX`
    public static SortedMap<String, String> parse(String text) {
        var items = new TreeMap<String, String>();
        var properties = new Properties() {
            private static final long serialVersionUID = 1L;

            @Override
            public synchronized Object put(Object key, Object value) {
                return Objects.requireNonNullElse(items.put((String) key, (String) value), "");
            }
        };
        try {
            properties.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return items;
    }

    /// Edits a file so that it has exactly these items. Comments and the lines of unchanged items
    /// are kept, and new items are appended. If unusual line breaks prevent such an edit, the file
    /// is generated anew from the items.
    public static String withItems(String text, SortedMap<String, String> items) {
        if (parse(text).equals(items)) {
            return text;
        }
        try {
            String edited = edit(text, items);
            if (parse(edited).equals(items)) {
                return edited;
            }
        } catch (IllegalArgumentException _) {
            // This happens if an escape continues on the next line.
        }
        // The edit failed, for example because lines end with only a carriage return. Generate a new file.
        return text(items);
    }

    /// Edits the file line by line. For some unusual line breaks the result is wrong or an
    /// exception is thrown, so the caller must verify it.
    private static String edit(String text, SortedMap<String, String> items) {
        var missing = new TreeMap<>(items);
        var result = new StringBuilder(text.length() + 64);
        for (String line : logicalLines(text)) {
            var item = parse(line);
            if (item.isEmpty()) {
                result.append(line);
                continue;
            }
            String key = item.firstKey();
            String value = missing.remove(key);
            if (value != null) {
                result.append(value.equals(item.get(key)) ? line : line(key, value));
            }
        }
        if (!missing.isEmpty() && !result.isEmpty() && result.charAt(result.length() - 1) != '\n') {
            result.append('\n');
        }
        missing.forEach((key, value) -> result.append(line(key, value)));
        return result.toString();
    }

    /// Returns the file `onto` with all items added, changed or removed that differ between
    /// `before` and `after`.
    public static String rebase(String before, String after, String onto) {
        var old = parse(before);
        var changed = parse(after);
        var items = parse(onto);
        old.keySet().stream().filter(key -> !changed.containsKey(key)).forEach(items::remove);
        changed.forEach((key, value) -> {
            if (!value.equals(old.get(key))) {
                items.put(key, value);
            }
        });
        return withItems(onto, items);
    }

    /// Returns the text of a file that contains only these items.
    public static String text(SortedMap<String, String> items) {
        var result = new StringBuilder();
        items.forEach((key, value) -> result.append(line(key, value)));
        return result.toString();
    }

    /// Splits a text into logical lines, including their line breaks. An item that continues over
    /// several lines is one logical line.
    private static List<String> logicalLines(String text) {
        var lines = new ArrayList<String>();
        int from = 0;
        int lineFrom = 0;
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) == '\n') {
                if (!isContinued(text, from, lineFrom, i)) {
                    lines.add(text.substring(from, i + 1));
                    from = i + 1;
                }
                lineFrom = i + 1;
            }
        }
        if (from < text.length()) {
            lines.add(text.substring(from));
        }
        return lines;
    }

    /// Returns whether the line that ends at `end` is continued on the next line by a trailing
    /// backslash.
    ///
    /// @param from where the logical line begins
    /// @param lineFrom where the last physical line of the logical line begins
    private static boolean isContinued(String text, int from, int lineFrom, int end) {
        if (from == lineFrom) {
            String start = text.substring(from, end).stripLeading();
            if (start.isEmpty() || start.startsWith("#") || start.startsWith("!")) {
                return false;
            }
        }
        int last = end > lineFrom && text.charAt(end - 1) == '\r' ? end - 1 : end;
        int backslashes = 0;
        while (last - backslashes > lineFrom && text.charAt(last - backslashes - 1) == '\\') {
            backslashes++;
        }
        return backslashes % 2 == 1;
    }

    /// Formats one item as a line, including the line break.
    private static String line(String key, String value) {
        return escaped(key, true) + "=" + escaped(value, false) + "\n";
    }

    private static String escaped(String text, boolean isKey) {
        var out = new StringBuilder(text.length() + 8);
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            switch (each) {
                case '\\' -> out.append("\\\\");
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                case '\f' -> out.append("\\f");
                case ' ' -> out.append(isKey || i == 0 ? "\\ " : " ");
                case '=', ':', '#', '!' -> out.append(isKey ? "\\" : "").append(each);
                default -> out.append(each);
            }
        }
        return out.toString();
    }
}
