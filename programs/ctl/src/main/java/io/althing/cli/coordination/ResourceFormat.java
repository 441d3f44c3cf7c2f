package io.althing.cli.coordination;

import io.althing.cli.terminal.InstantFormat;
import java.time.Instant;
import java.util.Optional;

/// Formats locks and similar resources, with their holders and waiters, for the output of the
/// commands.
final class ResourceFormat {
    private ResourceFormat() {}

    static String age(Optional<Instant> since) {
        return since.map(at -> InstantFormat.since(at, Instant.now())).orElse("-");
    }
}
