package io.althing.cli.messaging;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.Althing;

/// The command `topic find`.
final class FindMessagesCommand extends ClusterCommand {
    private final Argument<String> name = parameter("NAME");
    private final Argument<String> id = option("--id", "ID", "the id of the messages");
    private final Argument<String> key = option("--message-key", "KEY", "one of the keys of the messages");
    private final Argument<Integer> limit = option("--limit", "N", "number of messages; 20 by default", 20);

    @Override
    protected void execute(Althing althing) {
        if (id.get().isEmpty() == key.get().isEmpty() || limit.get() < 1) {
            throw CommandFailure.misused("pass either --id or --message-key, and a --limit of at least 1");
        }
        var admin = althing.messagingAdmin();
        int left = limit.get();
        String page = "";
        do {
            var found = (id.get().isEmpty()
                            ? admin.findByKey(name.get(), key.get(), page)
                            : admin.findById(name.get(), id.get(), page))
                    .await();
            found.all().stream()
                    .limit(left)
                    .forEach(each -> TopicCommands.print(
                            commonOptions, each, true, admin.trace(each).await()));
            left -= found.all().size();
            page = found.next();
        } while (left > 0 && !page.isEmpty());
        if (left == limit.get()) {
            throw CommandFailure.failed("the topic " + EscapedText.cell(name.get()) + " stores no such message;"
                    + " its retention may have deleted the message, or the message is not due yet");
        }
    }
}
