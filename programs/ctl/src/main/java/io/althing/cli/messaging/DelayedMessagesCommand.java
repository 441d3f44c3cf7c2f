package io.althing.cli.messaging;

import io.althing.api.v1.DelayedMessage;
import io.althing.api.v1.ListScheduledRequest;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.TopicMessage;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Shows the delayed messages of a topic that are not delivered yet.
final class DelayedMessagesCommand extends ClusterCommand {
    private final Argument<String> name = parameter("NAME");
    private final Argument<Integer> limit = option("--limit", "N", "number of messages; 100 by default", 100);

    @Override
    protected void execute(Althing althing) {
        CommandFailure.requireAtLeast(1, "--limit", limit.get());
        var request = ListScheduledRequest.newBuilder().setTopic(name.get());
        List<DelayedMessage> messages = new ArrayList<>();
        do {
            var page = althing.call(MessagingGrpc.getListScheduledMethod(), request.build())
                    .await();
            messages.addAll(page.getMessagesList());
            request.setPage(page.getNextPage());
        } while (!request.getPage().isEmpty() && messages.size() <= limit.get());
        listing(messages.stream().limit(limit.get()).sorted(Comparator.comparingLong(DelayedMessage::getDueMillis)))
                .json(DelayedMessagesCommand::json)
                .column("DUE", each -> Instant.ofEpochMilli(each.getDueMillis()))
                .fields("id", "orderKey", "tag")
                .column("BODY", each -> Bytes.of(each.getMessage().getBody().toByteArray()))
                .printOr("no delayed message waits in this topic");
        if (messages.size() > limit.get()) {
            commonOptions.printNote("more messages wait; --limit shows them");
        }
    }

    private static Json json(DelayedMessage delayed) {
        TopicMessage message = delayed.getMessage();
        return Json.of("due", Instant.ofEpochMilli(delayed.getDueMillis()))
                .with("scheduled", delayed.getCancel().getScheduled())
                .with("sent", Instant.ofEpochMilli(message.getBornMillis()))
                .with("id", message.getId())
                .with("orderKey", message.getOrderKey())
                .with("tag", message.getTag())
                .with("keys", message.getKeysList())
                .with("properties", message.getPropertiesMap())
                .with("body", Bytes.of(message.getBody().toByteArray()));
    }
}
