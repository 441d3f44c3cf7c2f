package io.althing.server.ctl;

import io.althing.cli.command.Argument;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.ComparisonOptions;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.HistoryComparer;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.MemberStartException;
import io.althing.node.recovery.Quarantine;
import io.althing.server.history.ComparisonReport;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;

/// The commands `history compare` and `history set-aside`.
final class HistoryCommands {
    private HistoryCommands() {}

    static CommandLine of(FileCommands.ServeFlagParser parser) {
        return CommandGroup.of(
                Subcommand.of(
                        "compare",
                        () -> new Compare(parser),
                        "Show what each of two histories has that the other lacks. A side is the data directory of a"
                                + " stopped member, a snapshot, a backup, or the URLs of a cluster."),
                Subcommand.of(
                        "set-aside",
                        SetAside::new,
                        "Give up the history of a stopped member for that of the running cluster. Its files stay in"
                                + " a quarantine directory."));
    }

    private static final class Compare extends CtlCommand {
        private static final int LISTED_MAX = 100_000;

        private final Argument<String> first = parameter("SIDE", "the first side");
        private final Argument<String> second = optionalParameter(
                "OTHER", "the second side; the cluster in --endpoints by default", HistoryComparer.ENDPOINTS);
        private final Argument<Integer> limit = option(
                "--limit", "N", "list the newest N changes of each side; 20 by default", HistorySides.LISTED_DEFAULT);
        private final Map<String, String> flags = new TreeMap<>();
        private final FileCommands.ServeFlagParser parser;

        Compare(FileCommands.ServeFlagParser parser) {
            this.parser = parser;
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            TeamDataCommand.declareSource(arguments, flags, "for a backup");
        }

        @Override
        public Integer call() {
            if (limit.get() < 1 || limit.get() > LISTED_MAX) {
                throw CommandFailure.misused("--limit must be from 1 to " + LISTED_MAX + ", not " + limit);
            }
            try {
                ComparisonReport report =
                        new HistorySides(parser, commonOptions, flags).compare(first.get(), second.get(), limit.get());
                commonOptions.print(report.text(), report.json());
                return 0;
            } catch (IOException e) {
                throw CommandFailure.failed(String.valueOf(e.getMessage()));
            }
        }
    }

    private static final class SetAside extends CtlCommand {
        private static final String NEXT = "To let the member join with no data, run `ctl member replace NAME`, or"
                + " `ctl member add` if `ctl member list` lacks it. Then start the member. With --members-file, only"
                + " start it.";

        private final Argument<Path> directory = parameter("DIR", "the member's data directory", Path.class);
        private final ComparisonOptions comparison = include(new ComparisonOptions());
        private final Confirmation confirmation = confirmation();

        @Override
        public Integer call() {
            try {
                setAside(directory.get().toAbsolutePath().normalize());
                return 0;
            } catch (IOException e) {
                throw CommandFailure.failed(FileErrors.explain(e));
            } catch (MemberStartException e) {
                throw CommandFailure.failed(String.valueOf(e.getMessage()));
            }
        }

        private void setAside(Path root) throws IOException, MemberStartException {
            var disk = new LocalDisk();
            if (!Files.exists(root.resolve("lock")) && !Files.exists(root.resolve("identity"))) {
                throw CommandFailure.failed(root + " is not the data directory of a member");
            }
            Quarantine.checkStopped(disk, root);
            if (!Quarantine.hasFilesToSetAside(disk, root)) {
                commonOptions.print(root + " has no data to set aside.\n" + NEXT, "kept", "");
                return;
            }
            try (Althing althing = commonOptions.connect(AlthingOptions::lazily)) {
                if (althing.maintenance().status().await().leader() == 0) {
                    throw CommandFailure.failed("the cluster has no leader, so it may need this member's data and its"
                            + " vote; nothing was changed: see `ctl doctor`");
                }
            }
            comparison.show(commonOptions, root.toString(), HistoryComparer.ENDPOINTS);
            confirmation.ask("give up the data in " + root + ", and keep it in a quarantine directory there");
            Path kept = Quarantine.setAside(disk, root);
            commonOptions.print(
                    "The member's files stay in " + kept + " until you delete them.\n" + NEXT,
                    Json.of("kept", kept.toString()));
        }
    }
}
