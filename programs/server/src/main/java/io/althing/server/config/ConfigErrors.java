package io.althing.server.config;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Errors in the settings of a member, collected so that an operator sees all of them at once.
final class ConfigErrors {
    /// Reads one setting, or a few that belong together.
    interface Parser<T extends @Nullable Object> {
        T read() throws UsageException;
    }

    private final Set<String> all = new LinkedHashSet<>();

    void add(String finding) {
        all.add(finding);
    }

    int size() {
        return all.size();
    }

    /// Returns the value, or `otherwise` and adds the error.
    <T extends @Nullable Object> T parseOr(T otherwise, Parser<T> parser) {
        try {
            return parser.read();
        } catch (UsageException e) {
            add(String.valueOf(e.getMessage()));
            return otherwise;
        }
    }

    /// Returns the value, or null and adds the error.
    <T> @Nullable T parseOrNull(Parser<@Nullable T> parser) {
        return this.<@Nullable T>parseOr(null, parser);
    }

    /// @throws UsageException with a line for each finding, if there are any
    void throwIfAny() throws UsageException {
        if (!all.isEmpty()) {
            throw new UsageException(String.join("\n", all));
        }
    }

    /// Parses the values of a setting, and leaves out those that are not valid.
    ///
    /// @param parser throws an [IllegalArgumentException] that says what is wrong
    <T> List<T> parseEach(Setting setting, List<String> values, Function<String, T> parser) {
        var parsed = new ArrayList<T>();
        for (String value : values) {
            try {
                parsed.add(parser.apply(value));
            } catch (IllegalArgumentException e) {
                add("--" + setting.flag + ": " + e.getMessage());
            }
        }
        return parsed;
    }
}
