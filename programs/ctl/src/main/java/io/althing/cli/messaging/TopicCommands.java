package io.althing.cli.messaging;

import static io.althing.cli.messaging.OptionRanges.atLeast;

import io.althing.api.v1.ListScheduledRequest;
import io.althing.api.v1.MessagingGrpc;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.usage.UseWarning;
import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.kv.Bytes;
import io.althing.client.messaging.DeliveryFailure;
import io.althing.client.messaging.GroupProgress;
import io.althing.client.messaging.MessagingAdmin.Page;
import io.althing.client.messaging.MessagingAdmin.TopicState;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.SubscriptionState;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.rpc.Pages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import picocli.CommandLine;

/// Commands for topics.
public final class TopicCommands {
    private static final Map<String, TopicSettings.Type> TYPES = Map.of(
            "any", TopicSettings.Type.ANY,
            "normal", TopicSettings.Type.NORMAL,
            "fifo", TopicSettings.Type.ORDERED,
            "delay", TopicSettings.Type.DELAYED,
            "transaction", TopicSettings.Type.TRANSACTIONAL);

    private TopicCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of("create", Create::new, "Create a topic."),
                Subcommand.of(
                        "quota",
                        QuotaCommand::new,
                        "Set the quota of a topic: above it, messages are refused. Without options, remove the limit."),
                Subcommand.of(
                        "retention",
                        RetentionCommand::new,
                        "Set the retention of a topic. Older messages are deleted, consumed or not."),
                Subcommand.of("queues", QueuesCommand::new, "Add queues to a topic. Queues cannot be removed."),
                Subcommand.of(
                        "list",
                        ListTopics::new,
                        "Show the topics with their limits, and the lag of their consumer groups."),
                Subcommand.of("delete", Delete::new, "Delete a topic with all its messages."),
                Subcommand.of("publish", PublishMessageCommand::new, "Send a message to a topic."),
                Subcommand.of("read", Read::new, "Show messages of a topic without consuming them."),
                Subcommand.of(
                        "delayed",
                        DelayedMessagesCommand::new,
                        "Show the delayed messages of a topic that wait for their time."),
                Subcommand.of(
                        "find", FindMessagesCommand::new, "Show the messages of a topic that have an id or a key."));
    }

    static final class Create extends ClusterCommand {
        private final Argument<String> name = parameter("NAME");
        private final Argument<String> type = option(
                "--type",
                "TYPE",
                "which messages it accepts: any, normal, fifo, delay or transaction; any by default",
                "any");
        private final Argument<Integer> queues =
                option("--queues", "N", "1 to 64, for consumers that read by offset; 1 by default", 1);
        private final Argument<Long> retentionHours = option(
                "--retention-hours", "N", "time after which messages are deleted, consumed or not; 72 by default", 72L);
        private final Argument<Long> retentionMib = option(
                "--retention-mib", "N", "size above which the oldest messages are deleted; 1024 by default", 1_024L);

        @Override
        protected void execute(Althing althing) {
            var wanted = TYPES.get(type.get());
            if (wanted == null) {
                throw CommandFailure.misused(
                        "--type must be one of any, normal, fifo, delay and transaction, not " + type);
            }
            var settings = TopicSettings.of(name.get())
                    .type(Objects.requireNonNull(wanted))
                    .queues((int) atLeast(1, "--queues", queues.get()))
                    .retention(Duration.ofHours(atLeast(1, "--retention-hours", retentionHours.get())))
                    .retentionBytes(atLeast(1, "--retention-mib", retentionMib.get()) << 20);
            var creation = althing.messagingAdmin().create(settings).await();
            commonOptions.print(
                    "topic " + EscapedText.cell(name.get())
                            + (creation.isNew() ? " is created" : " exists already with these settings"),
                    Json.from(creation));
        }
    }

    static final class ListTopics extends ClusterCommand {
        @Override
        protected void execute(Althing althing) {
            var topics = Pages.stream(althing.messagingAdmin()::topics, Page::all, Page::next);
            var listing = SubscriptionRow.listing(commonOptions, topics, TopicState::groups)
                    .column("TOPIC", row -> row.owner().settings().name())
                    .fields("type", "queues", "messages")
                    .column("SIZE", row -> ByteSize.of(row.owner().sizeBytes()))
                    .column("RETENTION", row -> retention(row.owner().settings()))
                    .column("QUOTA", row -> quota(row.owner().settings()));
            SubscriptionRow.print(listing, "GROUP", SubscriptionState::group);
        }

        private static String retention(TopicSettings settings) {
            long millis = settings.retention().toMillis();
            long hour = Duration.ofHours(1).toMillis();
            return (millis % hour == 0 ? millis / hour + " h" : millis + " ms") + ", "
                    + limit(settings.retentionBytes());
        }

        private static String quota(TopicSettings settings) {
            StringJoiner limits = new StringJoiner(", ").setEmptyValue("-");
            if (settings.quotaMessages() > 0) {
                limits.add(settings.quotaMessages() + " messages");
            }
            if (settings.quotaBytes() > 0) {
                limits.add(limit(settings.quotaBytes()));
            }
            return limits.toString();
        }

        /// Formats a size in MiB, the unit of the options, if it is a whole number of MiB, and
        /// otherwise in bytes.
        private static String limit(long bytes) {
            return bytes % (1 << 20) == 0 ? (bytes >> 20) + " MiB" : bytes + " B";
        }
    }

    static final class Delete extends ClusterCommand {
        private final Argument<String> name = parameter("NAME");
        private final Confirmation confirmation = confirmation();

        @Override
        protected void execute(Althing althing) {
            UseWarning.print(commonOptions, althing, "topic", name.get());
            if (hasDelayedMessages(althing)) {
                commonOptions.printNote("warning: the delayed messages that wait in this topic are deleted with it;"
                        + " `ctl topic delayed` shows them");
            }
            confirmation.ask("delete the topic " + EscapedText.cell(name.get()) + " with all its messages");
            long revision = althing.messagingAdmin().deleteTopic(name.get()).await();
            commonOptions.print("topic " + EscapedText.cell(name.get()) + " is deleted", "revision", revision);
        }

        private boolean hasDelayedMessages(Althing althing) {
            var request = ListScheduledRequest.newBuilder().setTopic(name.get()).build();
            try {
                return althing.call(MessagingGrpc.getListScheduledMethod(), request)
                                .await()
                                .getMessagesCount()
                        > 0;
            } catch (AlthingException _) {
                // A warning must not prevent the deletion, which reports its own failure.
                return false;
            }
        }
    }

    static final class Read extends ClusterCommand {
        private static final int PAGE = 100;
        private final Argument<String> name = parameter("NAME");
        private final Argument<Integer> queue =
                option("--queue", "N", "only this queue; all by default, one after the other", Integer.class);
        private final Argument<Long> offset =
                option("--offset", "N", "where to begin in each queue; the oldest message by default", 0L);
        private final Argument<Integer> limit = option("--limit", "N", "number of messages; 20 by default", 20);

        @Override
        protected void execute(Althing althing) {
            int queues = althing.messagingAdmin()
                    .topic(name.get())
                    .await()
                    .settings()
                    .queues();
            int first = !queue.isPresent() ? 0 : queue.get();
            int last = !queue.isPresent() ? queues - 1 : queue.get();
            int left = limit.get();
            for (int each = first; each <= last && left > 0; each++) {
                left -= read(althing, each, left, queues > 1);
            }
            if (left > 0 && left == limit.get()) {
                commonOptions.printNote(
                        "no message was found; `ctl topic delayed` shows those that wait for their time");
            }
        }

        /// Prints up to `countMax` messages of the queue `from`, and returns how many it has
        /// printed.
        private int read(Althing althing, int from, int countMax, boolean showsQueue) {
            long next = offset.get();
            int left = countMax;
            while (left > 0) {
                var messages = althing.topic(name.get())
                        .fetch(from, next, Math.min(left, PAGE), 0, Duration.ZERO)
                        .await();
                if (messages.isEmpty()) {
                    break;
                }
                messages.forEach(each -> print(commonOptions, each, showsQueue, List.of()));
                left -= messages.size();
                next = messages.getLast().offset() + 1;
            }
            return countMax - left;
        }
    }

    static void print(
            CommonOptions commonOptions, ReceivedMessage message, boolean showsQueue, List<GroupProgress> groups) {
        if (commonOptions.isStructured()) {
            commonOptions.print(Json.of("queue", message.queue())
                    .with("offset", message.offset())
                    .with("sent", message.sentAt())
                    .with("stored", message.storedAt())
                    .with("id", message.id())
                    .with("orderKey", message.orderKey())
                    .with("tag", message.tag())
                    .with("keys", message.keys())
                    .with("properties", message.properties())
                    .with("failure", message.failure())
                    .with("groups", groups)
                    .with("body", Bytes.of(message.body())));
            return;
        }
        String details = message.properties().entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(" "));
        commonOptions.print(message.offset() + " " + InstantFormat.of(message.storedAt())
                + (showsQueue ? " queue=" + message.queue() : "")
                + (message.orderKey().isEmpty() ? "" : " key=" + EscapedText.cell(message.orderKey()))
                + (message.tag().isEmpty() ? "" : " tag=" + EscapedText.cell(message.tag()))
                + (details.isEmpty() ? "" : " " + EscapedText.cell(details)));
        commonOptions.print("  " + EscapedText.cell(message.text()));
        message.failure().ifPresent(failure -> commonOptions.print("  " + text(failure)));
        for (GroupProgress each : groups) {
            commonOptions.print("  group " + EscapedText.line(each.group()) + ": " + Json.word(each.state())
                    + each.failure().map(failure -> "; " + text(failure)).orElse(""));
        }
    }

    private static String text(DeliveryFailure failure) {
        return EscapedText.line("failed " + InstantFormat.of(failure.failed())
                + (failure.consumer().isEmpty() ? "" : " in " + failure.consumer()) + ": "
                + (failure.error().isEmpty() ? "the consumer gave no error" : failure.error()));
    }
}
