package io.althing.cli.state;

import static io.althing.cli.state.StateFormat.cell;

import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.DurationText;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import io.althing.client.stack.StackAdmin;
import io.althing.client.stack.StackDetails;
import io.althing.client.stack.StackSummary;
import java.util.List;
import picocli.CommandLine;

/// Builds the group of `state` commands, and implements `list`, `show`, `history` and `diff`.
public final class StateCommands {
    private StateCommands() {}

    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(
                new ListStates(terminal),
                new Show(terminal),
                new History(terminal),
                new Diff(terminal),
                new StateChangeCommands.Pull(terminal),
                new StateChangeCommands.Push(terminal),
                new StateChangeCommands.Restore(terminal),
                new StateChangeCommands.Unlock(terminal),
                new StateChangeCommands.Policy(terminal),
                new StateChangeCommands.DiscardJournal(terminal),
                new StateChangeCommands.Delete(terminal),
                new StatePlanCommands.Run(terminal),
                new StatePlanCommands.Drift(terminal),
                new StatePlanCommands.Plans(terminal),
                new StatePlanCommands.Review(terminal, true),
                new StatePlanCommands.Review(terminal, false));
    }

    private static final class ListStates extends ClusterCommand {
        private String prefix = "";
        private boolean isLockedOnly;

        ListStates(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("list", "List the states, and who holds their locks since when.");
            arguments
                    .parameter("PREFIX", "of the names", value -> prefix = value)
                    .arity("0..1");
            arguments.flag("--locked", "only those that are locked", value -> isLockedOnly = value);
        }

        @Override
        protected void execute(Althing althing) {
            List<StackSummary> stacks = althing.stackAdmin().list(prefix).await().stream()
                    .filter(stack -> !isLockedOnly || stack.lock().isPresent())
                    .toList();
            if (commonOptions.isStructured()) {
                stacks.forEach(stack -> commonOptions.print(StateFormat.json(stack)));
                return;
            }
            try (TextTable table =
                    commonOptions.table("NAME", "SERIAL", "RESOURCES", "WRITTEN", "LOCKED BY", "WAITING", "NOTE")) {
                for (StackSummary stack : stacks) {
                    table.row(
                            stack.name(),
                            stack.state().map(state -> "" + state.serial()).orElse("-"),
                            stack.state().map(state -> "" + state.resources()).orElse("-"),
                            stack.state()
                                    .map(state -> InstantFormat.of(state.time()))
                                    .orElse("-"),
                            stack.lock().map(StateFormat::describe).orElse("-"),
                            "" + stack.waiting(),
                            String.join("; ", StateFormat.remarks(stack)));
                }
            }
        }
    }

    private static final class Show extends StateCommand {
        Show(Terminal terminal) {
            super(terminal, "show", "Show a state's current version, its lock, the clients that wait, and its policy.");
        }

        @Override
        protected void execute(Althing althing) {
            StackDetails details = althing.stack(name).describe();
            StackSummary stack = details.summary();
            if (commonOptions.isStructured()) {
                JsonObject json = StateFormat.json(stack);
                json.add(
                        "waiters",
                        Json.object(
                                        "all",
                                        details.waiters().stream()
                                                .map(StateFormat::json)
                                                .toList())
                                .get("all"));
                commonOptions.print(json);
                return;
            }
            line("state", stack.state().map(Show::describe).orElse("none yet"));
            line("lock", stack.lock().map(Show::describe).orElse("free"));
            details.waiters().forEach(waiter -> line("waiting", StateFormat.describe(waiter)));
            line(
                    "policy",
                    (stack.lockExpiry().isZero()
                                    ? "locks expire as --terraform-lock-expiry says"
                                    : "locks expire " + DurationText.of(stack.lockExpiry()) + " after their last write")
                            + (stack.requiresLock() ? "; writes need the lock" : "")
                            + (stack.allowsPush() ? "; the next write may have any lineage and serial" : ""));
            stack.run().ifPresent(run -> line("last run", run.number() + ", " + StateFormat.word(run.status())));
            StateFormat.remarks(stack).forEach(remark -> line("note", remark));
            details.events().stream()
                    .filter(event -> event.kind().equals("WRITE_REFUSED"))
                    .filter(event -> stack.state()
                            .filter(state -> state.time().isAfter(event.time()))
                            .isEmpty())
                    .limit(1)
                    .forEach(event -> line(
                            "refused",
                            InstantFormat.of(event.time()) + ": " + EscapedText.escaped(Bytes.of(event.detail()))));
        }

        private void line(String label, String text) {
            commonOptions.print("%-9s %s".formatted(label, text));
        }

        private static String describe(StackSummary.Version state) {
            return "version " + state.number() + ", serial " + state.serial() + ", lineage " + cell(state.lineage())
                    + ", " + state.resources() + " resources, " + ByteSize.of(state.sizeBytes())
                    + (state.isEncrypted() ? ", encrypted" : ", not encrypted (see --secret-keys)");
        }

        private static String describe(StackSummary.Holder lock) {
            String end = lock.lease() != 0
                    ? ", ends with its process"
                    : lock.expires()
                            .map(time -> ", expires " + InstantFormat.of(time))
                            .orElse("");
            return StateFormat.describe(lock) + ", since " + InstantFormat.of(lock.since()) + ", from "
                    + cell(lock.address()) + ", ID " + EscapedText.escaped(Bytes.of(lock.id())) + end;
        }
    }

    private static final class History extends StateCommand {
        private int limit = 20;

        History(Terminal terminal) {
            super(
                    terminal,
                    "history",
                    "Show the versions of a state, and what has happened to its lock, the newest first.");
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.option(
                    "--limit",
                    "N",
                    "the most versions and events to show (default: 20)",
                    Integer.class,
                    value -> limit = Math.max(0, value));
        }

        @Override
        protected void execute(Althing althing) {
            StackDetails details = althing.stack(name).describe();
            var versions = details.versions().stream().limit(limit).toList();
            var events = details.events().stream().limit(limit).toList();
            if (commonOptions.isStructured()) {
                versions.forEach(version -> commonOptions.print(StateFormat.json(version)));
                events.forEach(event -> commonOptions.print(StateFormat.json(event)));
                return;
            }
            try (TextTable table =
                    commonOptions.table("VERSION", "TIME", "SERIAL", "RESOURCES", "SIZE", "BY", "OPERATION")) {
                versions.forEach(version -> table.row(
                        "" + version.number(),
                        InstantFormat.of(version.time()),
                        "" + version.serial(),
                        "" + version.resources(),
                        ByteSize.of(version.sizeBytes()),
                        StateFormat.client(version.who(), version.user()),
                        version.restoredFrom() == 0
                                ? StateFormat.operation(version.operation())
                                : "restore of version " + version.restoredFrom()));
            }
            commonOptions.print("");
            try (TextTable table = commonOptions.table("TIME", "EVENT", "BY", "LOCK OF", "OPERATION", "DETAIL")) {
                events.forEach(event -> table.row(
                        InstantFormat.of(event.time()),
                        StateFormat.word(event.kind()),
                        cell(event.user()),
                        cell(event.who()),
                        StateFormat.operation(event.operation()),
                        EscapedText.escaped(Bytes.of(event.detail()))));
            }
        }
    }

    private static final class Diff extends StateCommand {
        private long from;
        private long to;

        Diff(Terminal terminal) {
            super(terminal, "diff", "Show how two versions of a state differ, without sensitive values.");
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.option(
                    "--from", "VERSION", "default: the version before --to", Long.class, value -> from = value);
            arguments.option("--to", "VERSION", "default: the current version", Long.class, value -> to = value);
        }

        @Override
        protected void execute(Althing althing) {
            StackAdmin.Differences found =
                    althing.stackAdmin().compare(name, from, to).await();
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.object("from", found.from(), "to", found.to(), "text", found.text()));
                return;
            }
            commonOptions.print(
                    (found.from() == 0 ? "an empty state" : "version " + found.from()) + " -> version " + found.to());
            printText(found.text().isEmpty() ? "No resource or output differs." : found.text());
        }
    }
}
