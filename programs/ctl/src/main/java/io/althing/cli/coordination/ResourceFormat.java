package io.althing.cli.coordination;

import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.client.admin.OpenSession;
import java.time.Instant;
import java.util.Optional;

/// Formats locks and similar resources, with their holders and waiters, for the output of the
/// commands.
final class ResourceFormat {
    private ResourceFormat() {}

    static String age(Optional<Instant> since) {
        return since.map(at -> InstantFormat.since(at, Instant.now())).orElse("-");
    }

    /// Returns an escaped text such as `billing on web-3 from 10.0.0.7 as ann`.
    static String client(OpenSession.Client client) {
        String text = client.application()
                + part(" on ", client.host())
                + part(" from ", client.address())
                + part(" as ", client.user());
        return EscapedText.line(text.strip());
    }

    private static String part(String word, String value) {
        return value.isEmpty() ? "" : word + value;
    }
}
