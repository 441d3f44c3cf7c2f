package io.althing.server.config;

import java.util.List;

/// What is logged, in which format, and where to.
///
/// @param level debug, info, warn or error
/// @param outputs `stderr`, `stdout`, or a file; `default` and `systemd/journal` are `stderr`,
///     which systemd keeps
public record LogOptions(String level, boolean isJson, List<String> outputs) {
    public LogOptions {
        outputs = List.copyOf(outputs);
    }
}
