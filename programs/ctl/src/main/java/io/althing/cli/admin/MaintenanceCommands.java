package io.althing.cli.admin;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.ConfirmOption;
import io.althing.cli.command.HasArguments;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.DurationText;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.ClusterMember;
import io.althing.client.admin.Membership;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/// The maintenance commands `compact`, `defrag`, `move-leader`, `rolling-restart`,
/// `accept-clock-jump` and `skip-command`.
public final class MaintenanceCommands {
    private MaintenanceCommands() {}

    public static List<Subcommand> all(Terminal terminal) {
        return List.of(
                Subcommand.of(
                        "compact",
                        () -> new Compact(terminal),
                        "Compact the history up to a revision: values that were replaced or deleted before can no"
                                + " longer be read."),
                Subcommand.of("defrag", () -> new Defrag(terminal), "Defragment the files of members."),
                Subcommand.of("move-leader", () -> new MoveLeader(terminal), "Transfer leadership to another member."),
                Subcommand.of(
                        "rolling-restart",
                        () -> new RollingRestartCommand(terminal),
                        "Restart all members one after another, the leader last, while the others serve."),
                Subcommand.of(
                        "accept-clock-jump",
                        () -> new AcceptClockJump(terminal),
                        "Accept a jump of the clocks that the cluster has held back."),
                Subcommand.of(
                        "skip-command",
                        () -> new SkipCommand(terminal),
                        "Make all members skip a command of the log that kills or hangs them."));
    }

    private static final class SkipCommand extends ClusterCommand {
        private final ConfirmOption confirmOption = new ConfirmOption();
        private String command = "";
        private boolean ignoresAbsent;

        SkipCommand(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.parameter("COMMAND", "as doctor names it", String.class, value -> command = value);
            arguments.flag(
                    "--ignore-absent", "skip it although some members do not respond", value -> ignoresAbsent = value);
            confirmOption.declare(arguments);
        }

        @Override
        protected Althing connect() {
            return commonOptions.connect(AlthingOptions::lazily);
        }

        @Override
        protected void execute(Althing althing) {
            commonOptions.confirm(
                    "lose the command " + command + " on all members, which cannot be undone",
                    confirmOption.isConfirmed());
            Membership.Skipped skipped =
                    althing.membership().skipCommand(command, ignoresAbsent).await();
            commonOptions.print(
                    "these members skip the command: " + String.join(", ", skipped.skipping())
                            + line("these hang in it and now exit; start them again", skipped.restarting())
                            + line("these learn the decision when they connect", skipped.unconfirmed()),
                    "skipping",
                    skipped.skipping(),
                    "restarting",
                    skipped.restarting(),
                    "unconfirmed",
                    skipped.unconfirmed());
        }

        private static String line(String text, List<String> members) {
            return members.isEmpty() ? "" : "\n" + text + ": " + String.join(", ", members);
        }
    }

    private static final class AcceptClockJump extends ClusterCommand {
        private final ConfirmOption confirmOption = new ConfirmOption();

        AcceptClockJump(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            confirmOption.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            commonOptions.confirm(
                    "deliver the messages and expire the keys whose date has come by the members' clocks,"
                            + " which cannot be undone",
                    confirmOption.isConfirmed());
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
        private long revision;

        boolean isPhysical;

        private final ConfirmOption confirmOption = new ConfirmOption();

        Compact(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.alias("compaction");
            arguments.parameter("REVISION", "", long.class, value -> revision = value);
            arguments.flag(
                    "--physical", "wait until the member has removed the old values", value -> isPhysical = value);
            confirmOption.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            commonOptions.confirm("delete the history before revision " + revision, confirmOption.isConfirmed());
            (isPhysical
                            ? althing.kv().compactPhysically(revision)
                            : althing.kv().compact(revision))
                    .await();
            commonOptions.print("compacted revision " + revision, "compacted", revision);
        }
    }

    private static final class Defrag implements Callable<Integer>, HasArguments {
        private static final Duration AT_MOST = Duration.ofMinutes(10);

        private final CommonOptions commonOptions;
        private final MemberQuery members = new MemberQuery();

        Defrag(Terminal terminal) {
            this.commonOptions = new CommonOptions(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            commonOptions.declare(arguments);
            members.declare(arguments);
        }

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
                        "endpoint",
                        response.endpoint(),
                        "tookMillis",
                        millis);
            });
        }
    }

    private static final class MoveLeader implements Callable<Integer>, HasArguments {
        private final CommonOptions commonOptions;
        private String member = "";

        MoveLeader(Terminal terminal) {
            this.commonOptions = new CommonOptions(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            commonOptions.declare(arguments);
            arguments.parameter("ID|NAME", "the new leader", value -> member = value);
        }

        /// Finds the current leader and sends the request to it, because only the leader can
        /// transfer leadership.
        @Override
        public Integer call() {
            ClusterMember next;
            String leader;
            try (Althing althing = commonOptions.connect()) {
                next = MemberCommands.find(althing, member);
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
