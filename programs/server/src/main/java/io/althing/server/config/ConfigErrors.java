package io.althing.server.config;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Errors in the settings of a member, collected so that an operator sees all of them at once.
final class ConfigErrors {
    /// Parses one setting, or a few settings that belong together.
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

    /// Runs the parser and returns its result. If the parser fails, records the error and returns
    /// `otherwise`.
    <T extends @Nullable Object> T parseOr(T otherwise, Parser<T> parser) {
        try {
            return parser.read();
        } catch (UsageException e) {
            add(String.valueOf(e.getMessage()));
            return otherwise;
        }
    }

    /// Runs the parser and returns its result. If the parser fails, records the error and returns
    /// null.
    <T> @Nullable T parseOrNull(Parser<@Nullable T> parser) {
        return this.<@Nullable T>parseOr(null, parser);
    }

    /// Throws the recorded errors, if there are any.
    ///
    /// @throws UsageException with one line for each error
    void throwIfAny() throws UsageException {
        if (!all.isEmpty()) {
            throw new UsageException(String.join("\n", all));
        }
    }

    /// Parses the values of a list setting. An invalid value is recorded as an error and omitted
    /// from the result.
    ///
    /// @param parser parses one value, or throws an [IllegalArgumentException] that says what is
    ///     wrong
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
