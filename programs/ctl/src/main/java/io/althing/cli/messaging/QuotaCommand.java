package io.althing.cli.messaging;

import static io.althing.cli.messaging.OptionRanges.atLeast;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.Althing;

/// The command `topic quota`. It sets how many messages and bytes a topic may hold before new
/// messages are rejected.
final class QuotaCommand extends ClusterCommand {
    private final Argument<String> name = parameter("NAME");
    private final Argument<Long> messages = option("--messages", "N", "most messages; no limit by default", 0L);
    private final Argument<Long> mib = option("--mib", "N", "most MiB; no limit by default", 0L);

    @Override
    protected void execute(Althing althing) {
        var settings = althing.messagingAdmin().topic(name.get()).await().settings();
        long revision = althing.messagingAdmin()
                .save(settings.quota(messages.get(), atLeast(0, "--mib", mib.get()) << 20))
                .await();
        commonOptions.print(
                "topic " + EscapedText.cell(name.get()) + " has " + limit(messages.get(), "messages") + " and "
                        + limit(mib.get(), "MiB"),
                "revision",
                revision);
    }

    private static String limit(long value, String unit) {
        return value == 0 ? "no limit of " + unit : "a limit of " + value + " " + unit;
    }
}
