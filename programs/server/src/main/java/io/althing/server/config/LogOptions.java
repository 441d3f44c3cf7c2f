package io.althing.server.config;

import java.util.List;
import java.util.Locale;

/// The options for logging: level, format and destinations.
///
/// @param level `debug`, `info`, `warn` or `error`
/// @param outputs the destinations, each `stderr`, `stdout` or a file. The values `default` and
///     `systemd/journal` mean `stderr`, which systemd captures.
public record LogOptions(String level, boolean isJson, List<String> outputs) {
    public LogOptions {
        outputs = List.copyOf(outputs);
    }

    /// Parses the logging settings. Formats and levels that only etcd has, such as `console` and
    /// `panic`, are mapped to their closest equivalents.
    static LogOptions of(Settings settings, List<String> outputs, ConfigErrors configErrors) {
        String level = settings.value(Setting.LOG_LEVEL).toLowerCase(Locale.ROOT);
        if (!List.of("debug", "info", "warn", "error", "dpanic", "panic", "fatal")
                .contains(level)) {
            configErrors.add("--log-level must be debug, info, warn or error, not " + level);
        }
        String format = settings.value(Setting.LOG_FORMAT);
        if (!List.of("text", "console", "json").contains(format)) {
            configErrors.add("--log-format must be text or json, not " + format);
        }
        // The names of streams, such as stderr, are valid paths too.
        for (String output : outputs) {
            configErrors.parseOrNull(() -> Settings.path(Setting.LOG_OUTPUTS, output));
        }
        return new LogOptions(level.matches("dpanic|panic|fatal") ? "error" : level, format.equals("json"), outputs);
    }
}
