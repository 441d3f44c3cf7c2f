package io.althing.platform.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The intended differences from an original system. Each is a regular expression on a line of its
/// own, below a comment that gives the reason. A blank line ends the scope of a reason.
///
/// ```
/// # Althing has no commit log, so it has no positions in one.
/// differs in .*/commitLogOffset:
/// ```
public final class ListedDifferences {
    private final Map<Pattern, Integer> matches = new LinkedHashMap<>();

    private ListedDifferences() {}

    /// Reads the list from a resource beside a class.
    public static ListedDifferences read(Class<?> owner, String resource) {
        try (InputStream in = Objects.requireNonNull(owner.getResourceAsStream(resource), resource)) {
            return parse(new String(in.readAllBytes(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static ListedDifferences parse(String text) {
        var listed = new ListedDifferences();
        boolean hasReason = false;
        for (String line : text.lines().toList()) {
            if (line.isBlank() || line.startsWith("#")) {
                hasReason = !line.isBlank();
            } else if (hasReason) {
                listed.matches.put(Pattern.compile(line, Pattern.DOTALL), 0);
            } else {
                throw new IllegalArgumentException("Write the reason in a comment above this difference: " + line);
            }
        }
        return listed;
    }

    /// Returns whether a pattern occurs in the text of a difference, and counts the match.
    public boolean allows(Object difference) {
        String text = difference.toString();
        for (var entry : matches.entrySet()) {
            if (entry.getKey().matcher(text).find()) {
                entry.setValue(entry.getValue() + 1);
                return true;
            }
        }
        return false;
    }

    /// Returns how often each pattern has matched, which shows the obsolete and the too wide ones.
    @Override
    public String toString() {
        return matches.entrySet().stream()
                .map(entry -> "%7d listed as %s%n".formatted(entry.getValue(), entry.getKey()))
                .collect(Collectors.joining());
    }
}
