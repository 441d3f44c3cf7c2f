package io.althing.cli.migrate.live;

import io.althing.api.v1.Migration;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.migrate.engine.Findings;
import io.althing.client.Althing;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The command `migrate check`.
final class CheckCommand extends SourceCommand {
    CheckCommand(SourceKind system) {
        super(system, "Show what a running " + system.kind() + " uses that would not work here.");
    }

    @Override
    void run(Althing althing, @Nullable Migration known) throws IOException {
        var findings = new Findings();
        try (SourceKind.Link link = link(althing)) {
            link.check(findings, known != null);
        }
        findings.print(commonOptions);
        if (findings.errors() > 0) {
            throw CommandFailure.failed("the migration cannot work until the errors above are fixed");
        }
    }
}
