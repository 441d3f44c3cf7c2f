package io.althing.cli.messaging;

import static io.althing.cli.messaging.OptionRanges.atLeast;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.Althing;
import java.time.Duration;

/// The command `topic retention`. It sets the age and the total size above which a topic deletes
/// its oldest messages.
final class RetentionCommand extends ClusterCommand {
    private final Argument<String> name = parameter("NAME");
    private final Argument<Long> hours = option("--hours", "N", "most hours; unchanged by default", Long.class);
    private final Argument<Long> mib = option("--mib", "N", "most MiB; unchanged by default", Long.class);
    private final Confirmation confirmation = confirmation();

    @Override
    protected void execute(Althing althing) {
        if (!hours.isPresent() && !mib.isPresent()) {
            throw CommandFailure.misused("give --hours or --mib, with a number of at least 1");
        }
        var settings = althing.messagingAdmin().topic(name.get()).await().settings();
        if (hours.isPresent()) {
            settings = settings.retention(Duration.ofHours(atLeast(1, "--hours", hours.get())));
        }
        if (mib.isPresent()) {
            settings = settings.retentionBytes(atLeast(1, "--mib", mib.get()) << 20);
        }
        confirmation.ask("delete the messages of " + EscapedText.cell(name.get()) + " beyond the new retention");
        long revision = althing.messagingAdmin().save(settings).await();
        commonOptions.print("topic " + EscapedText.cell(name.get()) + " has the new retention", "revision", revision);
    }
}
