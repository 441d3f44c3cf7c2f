package io.althing.cli.messaging;

import static io.althing.cli.messaging.OptionRanges.atLeast;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.ConfirmOption;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.MessagingAdmin.GroupState;
import io.althing.client.messaging.SubscriptionState;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// Commands for consumer groups.
public final class GroupCommands {
    private GroupCommands() {}

    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(
                new Create(terminal),
                new ListGroups(terminal),
                new Delete(terminal),
                new Seek(terminal),
                new Replay(terminal));
    }

    static JsonArray json(List<SubscriptionState> subscriptions) {
        JsonArray all = new JsonArray();
        for (SubscriptionState each : subscriptions) {
            all.add(Json.object(
                    "topic",
                    each.topic(),
                    "group",
                    each.group(),
                    "waiting",
                    each.waiting(),
                    "delivered",
                    each.delivered(),
                    "retries",
                    each.retries(),
                    "blocked",
                    each.blocked(),
                    "consumers",
                    each.consumers(),
                    "filter",
                    each.filter(),
                    "offsets",
                    each.offsets()));
        }
        return all;
    }

    static final class Create extends ClusterCommand {
        private String name = "";
        private boolean isOrdered;
        private int maxRetries = 15;
        private long firstDelaySeconds = 1;

        Create(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name(
                    "create",
                    "Create a consumer group. Without this, its first consumer creates it with default settings.");
            arguments.parameter("NAME", value -> name = value);
            arguments.flag(
                    "--fifo",
                    "deliver messages with the same order key one after the other",
                    value -> isOrdered = value);
            arguments.option(
                    "--max-retries",
                    "N",
                    "number after which a message becomes a dead letter; 15 by default",
                    Integer.class,
                    value -> maxRetries = value);
            arguments.option(
                    "--first-delay-seconds",
                    "N",
                    "delay before the first retry of a rejected message; 1 by default, and twice as long each time",
                    Long.class,
                    value -> firstDelaySeconds = value);
        }

        @Override
        protected void execute(Althing althing) {
            var defaults = GroupSettings.of(name);
            var first = Duration.ofSeconds(atLeast(1, "--first-delay-seconds", firstDelaySeconds));
            var most = first.compareTo(defaults.maxDelay()) > 0 ? first : defaults.maxDelay();
            var settings =
                    new GroupSettings(name, isOrdered, (int) atLeast(0, "--max-retries", maxRetries) + 1, first, most);
            var creation = althing.messagingAdmin().create(settings).await();
            String outcome = creation.isNew()
                    ? " is created; it begins with the oldest message of each topic, unless you move it with group seek"
                    : " exists already with these settings";
            commonOptions.print(
                    "consumer group " + EscapedText.cell(name) + outcome,
                    "revision",
                    creation.revision(),
                    "created",
                    creation.isNew());
        }
    }

    static final class ListGroups extends ClusterCommand {
        ListGroups(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("list", "Show the consumer groups, and their lag in each topic.");
        }

        @Override
        protected void execute(Althing althing) {
            if (commonOptions.isStructured()) {
                show(althing, each -> commonOptions.print(json(each)));
                return;
            }
            try (TextTable textTable = commonOptions.table(
                    "GROUP", "FIFO", "RETRIES", "DEAD LETTERS", "TOPIC", "WAITING", "DELIVERIES", "IDLE CONSUMERS")) {
                show(althing, each -> {
                    row(
                            textTable,
                            each,
                            each.topics().isEmpty() ? null : each.topics().getFirst());
                    each.topics().stream().skip(1).forEach(topic -> row(textTable, each, topic));
                });
            }
        }

        private static void row(TextTable textTable, GroupState group, @Nullable SubscriptionState topic) {
            textTable.row(
                    EscapedText.cell(group.settings().name()),
                    group.settings().isOrdered() ? "yes" : "no",
                    String.valueOf(group.settings().maxAttempts() - 1),
                    String.valueOf(group.deadLetters()),
                    topic == null ? "-" : EscapedText.cell(topic.topic()),
                    topic == null ? "" : String.valueOf(TopicCommands.left(topic)),
                    topic == null ? "" : String.valueOf(topic.delivered()),
                    topic == null ? "" : String.valueOf(topic.consumers()));
        }

        private static void show(Althing althing, Consumer<GroupState> each) {
            String page = "";
            do {
                var found = althing.messagingAdmin().groups(page).await();
                found.all().forEach(each);
                page = found.next();
            } while (!page.isEmpty());
        }

        private static JsonObject json(GroupState group) {
            GroupSettings settings = group.settings();
            return Json.object(
                    "name", settings.name(),
                    "fifo", settings.isOrdered(),
                    "maxRetries", settings.maxAttempts() - 1,
                    "firstDelayMillis", settings.firstDelay().toMillis(),
                    "maxDelayMillis", settings.maxDelay().toMillis(),
                    "deadLetters", group.deadLetters(),
                    "topics", GroupCommands.json(group.topics()));
        }
    }

    static final class Delete extends ClusterCommand {
        private String name = "";
        private final ConfirmOption confirmOption = new ConfirmOption();

        Delete(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("delete", "Delete a consumer group. Its dead letters stay.");
            arguments.parameter("NAME", value -> name = value);
            confirmOption.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            commonOptions.confirm(
                    "delete the consumer group " + EscapedText.cell(name)
                            + ": a consumer that still runs creates it again, and gets all messages again",
                    confirmOption.isConfirmed());
            long revision = althing.messagingAdmin().deleteGroup(name).await();
            commonOptions.print("consumer group " + EscapedText.cell(name) + " is deleted", "revision", revision);
        }
    }

    static final class Seek extends ClusterCommand {
        private String group = "";
        private String topic = "";
        private String to = "";
        private final ConfirmOption confirmOption = new ConfirmOption();

        Seek(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("seek", "Move the position of a consumer group, to repeat or skip messages.");
            arguments.parameter("GROUP", value -> group = value);
            arguments.parameter("TOPIC", value -> topic = value);
            arguments
                    .option(
                            "--to",
                            "TIME",
                            "first, last, 15m, 2h, 3d, or a date such as 2026-01-31T08:00",
                            value -> to = value)
                    .required(true);
            confirmOption.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            Instant time = time();
            if (time != null && time.isAfter(Instant.now())) {
                throw CommandFailure.misused(
                        "--to is in the future, and a group cannot wait for a time: use --to last");
            }
            String where = time == null
                    ? "after the last message"
                    : time.isAfter(Instant.EPOCH) ? "at " + InstantFormat.of(time) : "at the oldest message";
            commonOptions.confirm("let " + EscapedText.cell(group) + " continue " + where, confirmOption.isConfirmed());
            long revision = althing.messagingAdmin().seek(topic, group, time).await();
            commonOptions.print(
                    "consumer group " + EscapedText.cell(group) + " continues " + where, "revision", revision);
        }

        private @Nullable Instant time() {
            return switch (to) {
                case "first" -> Instant.EPOCH;
                case "last" -> null;
                default -> {
                    try {
                        yield InstantFormat.read(to, Instant.now(), ZoneId.systemDefault());
                    } catch (IllegalArgumentException e) {
                        throw CommandFailure.misused(String.valueOf(e.getMessage()));
                    }
                }
            };
        }
    }

    static final class Replay extends ClusterCommand {
        private String group = "";
        private String topic = "";

        Replay(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("replay", "Deliver dead letters of a consumer group to it again.");
            arguments.parameter("GROUP", value -> group = value);
            arguments.parameter("TOPIC", "the original topic of the messages", value -> topic = value);
        }

        @Override
        protected void execute(Althing althing) {
            int count = althing.messagingAdmin().replayDeadLetters(topic, group).await();
            commonOptions.print(count + " messages are delivered again", "count", count);
        }
    }
}
