package io.althing.cli.config;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.ConfirmOption;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin.Release;
import io.althing.client.config.ConfigFile;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/// The `config` commands for the releases of a namespace: `get`, `history`, `rollback`, `remove`
/// and `end-canary`.
final class ReleaseCommands {
    private static final int PAGE = 100;
    private static final Set<String> FOR_ALL = Set.of("PUBLISHED", "ROLLBACK", "PROMOTION");

    private ReleaseCommands() {}

    static String word(String constant) {
        return constant.toLowerCase(Locale.ROOT);
    }

    static final class Get extends NamespaceCommand {
        Get(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name(
                    "get",
                    "Print the file as clients get it, with inherited items,"
                            + " and with secrets in the clear if you may read them.");
        }

        @Override
        protected void execute(Althing althing) {
            ConfigFile file = althing.configs().read(name()).await();
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.object(
                        "namespace", name().path(), "format", word(file.format().name()), "text", file.text()));
            } else {
                commonOptions.terminal().out().print(file.text());
            }
        }
    }

    static final class History extends NamespaceCommand {
        private int limit = 20;

        History(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("history", "Show the releases, the newest first.");
            arguments.option("--limit", "N", "number of releases; 20 by default", int.class, value -> limit = value);
        }

        @Override
        protected void execute(Althing althing) {
            if (limit < 1) {
                throw CommandFailure.misused("--limit must be at least 1, not " + limit);
            }
            if (commonOptions.isStructured()) {
                show(althing, each -> commonOptions.print(NamespaceFormat.json(each)));
                return;
            }
            try (TextTable textTable = commonOptions.table("RELEASE", "KIND", "TIME", "USER", "REASON")) {
                show(
                        althing,
                        each -> textTable.row(
                                String.valueOf(each.revision()),
                                word(each.kind()) + (each.source() == 0 ? "" : " of " + each.source()),
                                InstantFormat.of(each.time()),
                                EscapedText.cell(each.user()),
                                EscapedText.cell(each.reason())));
            }
        }

        private void show(Althing althing, Consumer<Release> each) {
            long before = 0;
            int left = limit;
            while (left > 0) {
                // A page can have fewer releases than requested if the files are large.
                List<Release> page = althing.configAdmin()
                        .history(name(), before, Math.min(left, PAGE))
                        .await();
                if (page.isEmpty()) {
                    return;
                }
                page.forEach(each);
                left -= page.size();
                before = page.getLast().revision();
            }
        }
    }

    static final class Rollback extends NamespaceCommand {
        private long release;
        private String reason = "";

        Rollback(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("rollback", "Release the file of an earlier release again, for all clients.");
            arguments.option(
                    "--to",
                    "RELEASE",
                    "by default the one before the current release",
                    long.class,
                    value -> release = value);
            arguments.option("--reason", "TEXT", "shown in the history", value -> reason = value);
        }

        @Override
        protected void execute(Althing althing) {
            long target = release == 0 ? previous(althing) : release;
            long revision =
                    althing.configAdmin().rollBack(name(), target, reason).await();
            reportChange("rolled back to " + target, revision);
        }

        private long previous(Althing althing) {
            Release current = current(althing);
            // After a rollback, search from the release that it restored. Otherwise a second rollback would only
            // undo the first.
            long from = current.kind().equals("ROLLBACK") ? current.source() : current.revision();
            return althing.configAdmin().history(name(), from, PAGE).await().stream()
                    .filter(each -> FOR_ALL.contains(each.kind()))
                    .filter(each -> !each.file().equals(current.file()))
                    .findFirst()
                    .orElseThrow(() -> CommandFailure.failed(
                            "there is no earlier release with another file; `config history` shows all"))
                    .revision();
        }
    }

    static final class Remove extends NamespaceCommand {
        private String reason = "";
        private final ConfirmOption confirmOption = new ConfirmOption();

        Remove(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name(
                    "remove",
                    "Leave a namespace without a file. Running programs keep their last values; the history"
                            + " stays.");
            arguments.option("--reason", "TEXT", "shown in the history", value -> reason = value);
            confirmOption.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            commonOptions.confirm("remove the configuration " + name(), confirmOption.isConfirmed());
            reportChange("removed", althing.configAdmin().remove(name(), reason).await());
        }
    }

    static final class EndCanary extends NamespaceCommand {
        private String canary = "canary";
        private boolean isPromoted;
        private String reason = "";

        EndCanary(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("end-canary", "End a canary: its clients get the release of the others again.");
            arguments.option("--canary-name", "NAME", "of the canary; `canary` by default", value -> canary = value);
            arguments.flag("--promote", "release it for all clients instead", value -> isPromoted = value);
            arguments.option("--reason", "TEXT", "shown in the history", value -> reason = value);
        }

        @Override
        protected void execute(Althing althing) {
            long revision = althing.configAdmin()
                    .endCanary(name(), canary, isPromoted, reason)
                    .await();
            if (isPromoted) {
                reportChange("released the canary " + canary + " for all clients", revision);
            } else {
                commonOptions.print("ended the canary " + canary, "namespace", name().path(), "canary", canary);
            }
        }
    }
}
