package io.althing.cli.messaging;

import static io.althing.cli.messaging.OptionRanges.atLeast;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.usage.UseWarning;
import io.althing.client.Althing;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.MessagingAdmin.GroupState;
import io.althing.client.messaging.MessagingAdmin.Page;
import io.althing.client.messaging.SubscriptionState;
import io.althing.client.rpc.Pages;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// Commands for consumer groups.
public final class GroupCommands {
    private GroupCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of(
                        "create",
                        Create::new,
                        "Create a consumer group. Without this, its first consumer creates it with default settings."),
                Subcommand.of("list", ListGroups::new, "Show the consumer groups, and their lag in each topic."),
                Subcommand.of("delete", Delete::new, "Delete a consumer group. Its dead letters stay."),
                Subcommand.of("seek", Seek::new, "Move the position of a consumer group, to repeat or skip messages."),
                Subcommand.of("replay", Replay::new, "Deliver dead letters of a consumer group to it again."),
                Subcommand.of("discard", Discard::new, "Delete dead letters of a consumer group."));
    }

    static final class Create extends ClusterCommand {
        private final Argument<String> name = parameter("NAME");
        private final Argument<Boolean> isOrdered =
                flag("--fifo", "deliver messages with the same order key one after the other");
        private final Argument<Integer> maxRetries =
                option("--max-retries", "N", "number after which a message becomes a dead letter; 15 by default", 15);
        private final Argument<Long> firstDelaySeconds = option(
                "--first-delay-seconds",
                "N",
                "delay before the first retry of a rejected message; 1 by default, and twice as long each time",
                1L);

        @Override
        protected void execute(Althing althing) {
            var defaults = GroupSettings.of(name.get());
            var first = Duration.ofSeconds(atLeast(1, "--first-delay-seconds", firstDelaySeconds.get()));
            var most = first.compareTo(defaults.maxDelay()) > 0 ? first : defaults.maxDelay();
            var settings = new GroupSettings(
                    name.get(), isOrdered.get(), (int) atLeast(0, "--max-retries", maxRetries.get()) + 1, first, most);
            var creation = althing.messagingAdmin().create(settings).await();
            String outcome = creation.isNew()
                    ? " is created; it begins with the oldest message of each topic, unless you move it with group seek"
                    : " exists already with these settings";
            commonOptions.print("consumer group " + EscapedText.cell(name.get()) + outcome, Json.from(creation));
        }
    }

    static final class ListGroups extends ClusterCommand {
        @Override
        protected void execute(Althing althing) {
            var groups = Pages.stream(althing.messagingAdmin()::groups, Page::all, Page::next);
            var listing = SubscriptionRow.listing(commonOptions, groups, GroupState::topics)
                    .column("GROUP", row -> row.owner().settings().name())
                    .column("FIFO", row -> row.owner().settings().isOrdered() ? "yes" : "no")
                    .column("RETRIES", row -> row.owner().settings().maxAttempts() - 1)
                    .fields("deadLetters");
            SubscriptionRow.print(listing, "TOPIC", SubscriptionState::topic);
        }
    }

    static final class Delete extends ClusterCommand {
        private final Argument<String> name = parameter("NAME");
        private final Confirmation confirmation = confirmation();

        @Override
        protected void execute(Althing althing) {
            UseWarning.print(commonOptions, althing, "group", name.get());
            confirmation.ask("delete the consumer group " + EscapedText.cell(name.get())
                    + " with its position in each topic, and stop its consumers");
            long revision = althing.messagingAdmin().deleteGroup(name.get()).await();
            commonOptions.print("consumer group " + EscapedText.cell(name.get()) + " is deleted", "revision", revision);
        }
    }

    static final class Seek extends ClusterCommand {
        private final Argument<String> group = parameter("GROUP");
        private final Argument<String> topic = parameter("TOPIC");
        private final Argument<String> to =
                requiredOption("--to", "TIME", "first, last, 15m, 2h, 3d, or a date such as 2026-01-31T08:00");
        private final Confirmation confirmation = confirmation();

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
            confirmation.ask("let " + EscapedText.cell(group.get()) + " continue " + where);
            long revision = althing.messagingAdmin()
                    .seek(topic.get(), group.get(), time)
                    .await();
            commonOptions.print(
                    "consumer group " + EscapedText.cell(group.get()) + " continues " + where, "revision", revision);
        }

        private @Nullable Instant time() {
            return switch (to.get()) {
                case "first" -> Instant.EPOCH;
                case "last" -> null;
                default -> InstantFormat.read(to.get(), Instant.now(), ZoneId.systemDefault());
            };
        }
    }

    /// The option `--offset`, which selects dead letters.
    private static final class Selection extends ArgumentGroup {
        private final Argument<List<Long>> given =
                repeatedOption("--offset", "N", "only this offset in GROUP.dead-letters; can be repeated", Long.class);

        List<Long> offsets() {
            return given.get().stream().distinct().toList();
        }

        /// @param cause what can be wrong with an offset that was not counted
        void requireAllFound(int count, String cause) {
            if (count < offsets().size()) {
                throw CommandFailure.failed((offsets().size() - count) + " of the offsets " + cause
                        + ": `topic read GROUP.dead-letters` shows the offsets");
            }
        }
    }

    static final class Replay extends ClusterCommand {
        private final Argument<String> group = parameter("GROUP");
        private final Argument<String> topic = parameter("TOPIC", "the original topic of the messages");
        private final Selection selection = include(new Selection());

        @Override
        protected void execute(Althing althing) {
            var admin = althing.messagingAdmin();
            int count = (selection.offsets().isEmpty()
                            ? admin.replayDeadLetters(topic.get(), group.get())
                            : admin.replayDeadLetters(topic.get(), group.get(), selection.offsets()))
                    .await();
            String remark = count == 0 ? "; a dead letter that is already on its way to the group is skipped" : "";
            commonOptions.print(count + " messages are delivered again" + remark, "count", count);
            selection.requireAllFound(count, "have no dead letter, or one that is already on its way to the group");
        }
    }

    static final class Discard extends ClusterCommand {
        private final Argument<String> group = parameter("GROUP");
        private final Selection selection = include(new Selection());
        private final Argument<Long> before = option("--before", "N", "all dead letters before this offset", 0L);
        private final Confirmation confirmation = confirmation();

        @Override
        protected void execute(Althing althing) {
            if (selection.offsets().isEmpty() == (before.get() <= 0)) {
                throw CommandFailure.misused("select dead letters with either --offset or --before");
            }
            confirmation.ask("delete these dead letters of " + EscapedText.cell(group.get()) + " for good");
            var admin = althing.messagingAdmin();
            int count = selection.offsets().isEmpty()
                    ? IntStream.generate(() -> admin.discardDeadLettersBefore(group.get(), before.get())
                                    .await())
                            .takeWhile(each -> each > 0)
                            .sum()
                    : admin.discardDeadLetters(group.get(), selection.offsets()).await();
            commonOptions.print(count + " dead letters are discarded", "count", count);
            selection.requireAllFound(count, "have no dead letter");
        }
    }
}
