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
        return client(client.application(), client.host(), client.address(), client.user());
    }

    static String client(String application, String host, String address, String user) {
        String text = application + part(" on ", host) + part(" from ", address) + part(" as ", user);
        return EscapedText.line(text.strip());
    }

    private static String part(String word, String value) {
        return value.isEmpty() ? "" : word + value;
    }
}
