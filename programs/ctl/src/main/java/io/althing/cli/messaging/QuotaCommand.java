package io.althing.cli.messaging;

import static io.althing.cli.messaging.OptionRanges.atLeast;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;

/// The command `topic quota`. It sets how many messages and bytes a topic may hold before new
/// messages are rejected.
final class QuotaCommand extends ClusterCommand {
    private String name = "";
    private long messages;
    private long mib;

    QuotaCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.name(
                "quota",
                "Set the quota of a topic: above it, messages are refused. Without options, remove the limit.");
        arguments.parameter("NAME", value -> name = value);
        arguments.option(
                "--messages", "N", "most messages; no limit by default", Long.class, value -> messages = value);
        arguments.option("--mib", "N", "most MiB; no limit by default", Long.class, value -> mib = value);
    }

    @Override
    protected void execute(Althing althing) {
        var settings = althing.messagingAdmin().topic(name).await().settings();
        long revision = althing.messagingAdmin()
                .save(settings.quota(messages, atLeast(0, "--mib", mib) << 20))
                .await();
        commonOptions.print(
                "topic " + EscapedText.cell(name) + " has " + limit(messages, "messages") + " and " + limit(mib, "MiB"),
                "revision",
                revision);
    }

    private static String limit(long value, String unit) {
        return value == 0 ? "no limit of " + unit : "a limit of " + value + " " + unit;
    }
}
