package io.althing.cli.messaging;

import static io.althing.cli.messaging.OptionRanges.atLeast;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.ConfirmOption;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The command `topic retention`. It sets the age and the total size above which a topic deletes
/// its oldest messages.
final class RetentionCommand extends ClusterCommand {
    private final ConfirmOption confirmOption = new ConfirmOption();
    private String name = "";
    private @Nullable Long hours;
    private @Nullable Long mib;

    RetentionCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.name("retention", "Set the retention of a topic. Older messages are deleted, consumed or not.");
        arguments.parameter("NAME", value -> name = value);
        arguments.option("--hours", "N", "most hours; unchanged by default", Long.class, value -> hours = value);
        arguments.option("--mib", "N", "most MiB; unchanged by default", Long.class, value -> mib = value);
        confirmOption.declare(arguments);
    }

    @Override
    protected void execute(Althing althing) {
        if (hours == null && mib == null) {
            throw CommandFailure.misused("give --hours or --mib, with a number of at least 1");
        }
        var settings = althing.messagingAdmin().topic(name).await().settings();
        if (hours != null) {
            settings = settings.retention(Duration.ofHours(atLeast(1, "--hours", hours)));
        }
        if (mib != null) {
            settings = settings.retentionBytes(atLeast(1, "--mib", mib) << 20);
        }
        commonOptions.confirm(
                "delete the messages of " + EscapedText.cell(name) + " beyond the new retention",
                confirmOption.isConfirmed());
        long revision = althing.messagingAdmin().save(settings).await();
        commonOptions.print("topic " + EscapedText.cell(name) + " has the new retention", "revision", revision);
    }
}
