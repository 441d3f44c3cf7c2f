package io.althing.cli.messaging;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.Althing;

/// The command `topic queues`.
final class QueuesCommand extends ClusterCommand {
    private final Argument<String> name = parameter("NAME");
    private final Argument<Integer> queues = parameter("COUNT", "the new number of queues; at most 64", int.class);

    @Override
    protected void execute(Althing althing) {
        CommandFailure.requireAtLeast(1, "COUNT", queues.get());
        var admin = althing.messagingAdmin();
        long revision = admin.save(admin.topic(name.get()).await().settings().queues(queues.get()))
                .await();
        commonOptions.print(
                "topic " + EscapedText.cell(name.get()) + " has " + queues + " queues", "revision", revision);
    }
}
