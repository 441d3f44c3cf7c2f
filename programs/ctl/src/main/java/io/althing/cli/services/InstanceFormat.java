package io.althing.cli.services;

import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.discovery.ServiceAdmin.FailingCheck;

/// Formats instances of services.
final class InstanceFormat {

    private InstanceFormat() {}

    /// Returns a line such as `orders-1: HTTP on port 8080 is critical: connection refused`.
    static String line(FailingCheck check) {
        String of = check.instance().isEmpty() ? "node " + check.node() : check.instance();
        String output = check.output().strip();
        return EscapedText.cell(of) + ": " + EscapedText.cell(check.title()) + " is " + Json.word(check.health())
                + (output.isEmpty() ? "" : ": " + EscapedText.cell(output))
                + (check.notes().isEmpty() ? "" : " (" + EscapedText.cell(check.notes()) + ")");
    }
}
