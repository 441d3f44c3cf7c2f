package io.althing.server.config;

import java.util.List;

/// The options for logging: level, format and destinations.
///
/// @param level `debug`, `info`, `warn` or `error`
/// @param outputs the destinations, each `stderr`, `stdout` or a file. The values `default` and
///     `systemd/journal` mean `stderr`, which systemd captures.
public record LogOptions(String level, boolean isJson, List<String> outputs) {
    public LogOptions {
        outputs = List.copyOf(outputs);
    }
}
