package io.althing.cli.admin;

import io.althing.cli.command.Argument;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.DurationText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.ClusterMember;
import io.althing.client.admin.Membership;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/// The maintenance commands `compact`, `defrag`, `move-leader`, `rolling-restart`,
/// `accept-clock-jump` and `skip-command`.
public final class MaintenanceCommands {
    private MaintenanceCommands() {}

    public static List<Subcommand> all() {
        return List.of(
                Subcommand.of(
                        "compact",
                        () -> new Compact(),
                        "Compact the history up to a revision: values that were replaced or deleted before can no"
                                + " longer be read."),
                Subcommand.of("defrag", () -> new Defrag(), "Defragment the files of members."),
                Subcommand.of("move-leader", () -> new MoveLeader(), "Transfer leadership to another member."),
                Subcommand.of(
                        "rolling-restart",
                        () -> new RollingRestartCommand(),
                        "Restart all members one after another, the leader last, while the others serve."),
                Subcommand.of(
                        "accept-clock-jump",
                        () -> new AcceptClockJump(),
                        "Accept a jump of the clocks that the cluster has held back."),
                Subcommand.of(
                        "skip-command",
                        () -> new SkipCommand(),
                        "Make all members skip a command of the log that kills or hangs them."),
                Subcommand.of("api", () -> new ApiCommand(), "Make a unary call of the native API, with JSON."));
    }

    private static final class SkipCommand extends ClusterCommand {
        private final Argument<String> command = parameter("COMMAND", "as doctor names it", String.class);
        private final Argument<Boolean> ignoresAbsent =
                flag("--ignore-absent", "skip it although some members do not respond");
        private final Confirmation confirmation = confirmation();

        @Override
        protected Althing connect() {
            return commonOptions.connect(AlthingOptions::lazily);
        }

        @Override
        protected void execute(Althing althing) {
            confirmation.ask("lose the command " + command + " on all members, which cannot be undone");
            Membership.Skipped skipped = althing.membership()
                    .skipCommand(command.get(), ignoresAbsent.get())
                    .await();
            commonOptions.print(
                    "these members skip the command: " + String.join(", ", skipped.skipping())
                            + line("these hang in it and now exit; start them again", skipped.restarting())
                            + line("these learn the decision when they connect", skipped.unconfirmed()),
                    Json.from(skipped));
        }

        private static String line(String text, List<String> members) {
            return members.isEmpty() ? "" : "\n" + text + ": " + String.join(", ", members);
        }
    }

    private static final class AcceptClockJump extends ClusterCommand {
        private final Confirmation confirmation = confirmation();

        @Override
        protected void execute(Althing althing) {
            confirmation.ask("deliver the messages and expire the keys whose date has come by the members' clocks,"
                    + " which cannot be undone");
            long millis = althing.membership().acceptClockJump().await().toMillis();
            commonOptions.print(
                    millis == 0
                            ? "no jump is held back"
                            : "accepted a jump of " + DurationText.of(Duration.ofMillis(millis)),
                    "jump_millis",
                    millis);
        }
    }

    static final class Compact extends ClusterCommand {
        private final Argument<Long> revision = parameter("REVISION", "", long.class);
        final Argument<Boolean> isPhysical = flag("--physical", "wait until the member has removed the old values");
        private final Confirmation confirmation = confirmation();

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.alias("compaction");
        }

        @Override
        protected void execute(Althing althing) {
            confirmation.ask("delete the history before revision " + revision);
            (isPhysical.get()
                            ? althing.kv().compactPhysically(revision.get())
                            : althing.kv().compact(revision.get()))
                    .await();
            commonOptions.print("compacted revision " + revision, "compacted", revision.get());
        }
    }

    private static final class Defrag extends CtlCommand {
        private static final Duration AT_MOST = Duration.ofMinutes(10);

        private final MemberQuery members = include(new MemberQuery());

        @Override
        public Integer call() {
            boolean isWell = members.ask(commonOptions, Defrag::tookNanos, this::show);
            return isWell ? 0 : 1;
        }

        private static long tookNanos(Althing althing) {
            long began = System.nanoTime();
            althing.maintenance().defragment(AT_MOST).await();
            return System.nanoTime() - began;
        }

        private void show(MemberQuery.Response<Long> response) {
            if (response.answer().isEmpty()) {
                commonOptions.printNote("failed to defragment " + response.endpoint() + ": " + response.failure());
            }
            response.answer().ifPresent(nanos -> {
                long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
                String took = String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
                commonOptions.print(
                        "Finished defragmenting member " + response.endpoint() + ", took " + took,
                        Json.of("endpoint", response.endpoint()).with("tookMillis", millis));
            });
        }
    }

    private static final class MoveLeader extends CtlCommand {
        private final Argument<String> member = parameter("ID|NAME", "the new leader");

        /// Finds the current leader and sends the request to it, because only the leader can
        /// transfer leadership.
        @Override
        public Integer call() {
            ClusterMember next;
            String leader;
            try (Althing althing = commonOptions.connect()) {
                next = MemberCommands.find(althing, member.get());
                long leading = althing.maintenance().status().await().leader();
                leader = althing.membership().list().await().stream()
                        .filter(each -> each.id() == leading)
                        .flatMap(each -> each.clientUrls().stream())
                        .findFirst()
                        .orElseGet(() -> commonOptions.addresses().getFirst());
            }
            try (Althing althing = commonOptions.connectTo(leader)) {
                althing.maintenance().moveLeader(next.id()).await();
            }
            String id = Long.toHexString(next.id());
            commonOptions.print("Leadership transferred to " + id + " (" + next.name() + ")", "leader", id);
            return 0;
        }
    }
}
