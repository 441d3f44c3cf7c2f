package io.althing.cli.state;

import static io.althing.cli.state.StateFormat.cell;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.DurationText;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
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

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of("list", ListStates::new, "List the states, and who holds their locks since when."),
                Subcommand.of(
                        "show",
                        Show::new,
                        "Show a state's current version, its lock, the clients that wait, and its policy."),
                Subcommand.of(
                        "history",
                        History::new,
                        "Show the versions of a state, and what has happened to its lock, the newest first."),
                Subcommand.of("diff", Diff::new, "Show how two versions of a state differ, without sensitive values."),
                Subcommand.of(
                        "pull",
                        StateChangeCommands.Pull::new,
                        "Print a state as it was written, with its sensitive values."),
                Subcommand.of(
                        "push",
                        StateChangeCommands.Push::new,
                        "Write a state from a file, under the lock. It needs the same lineage and a"
                                + " higher serial, unless `state policy --allow-push` came before."),
                Subcommand.of(
                        "restore",
                        StateChangeCommands.Restore::new,
                        "Write an earlier version again, with the next serial. It changes no resource."),
                Subcommand.of(
                        "unlock",
                        StateChangeCommands.Unlock::new,
                        "Release the lock of a state by force. Later writes of its holder are refused."
                                + " The audit log records it."),
                Subcommand.of(
                        "policy",
                        StateChangeCommands.Policy::new,
                        "Change when the locks of a state expire, and which writes it accepts."),
                Subcommand.of(
                        "discard-journal",
                        StateChangeCommands.DiscardJournal::new,
                        "Forget what an interrupted apply has done. Prefer `stack recover`, which keeps it."),
                Subcommand.of(
                        "delete",
                        StateChangeCommands.Delete::new,
                        "Delete a state with its history. It destroys no resource."),
                Subcommand.of("run", StatePlanCommands.Run::new, "Show the steps of an apply, also while it runs."),
                Subcommand.of(
                        "drift",
                        StatePlanCommands.Drift::new,
                        "Show what an agent has found at its last check for drift."),
                Subcommand.of(
                        "plans",
                        StatePlanCommands.Plans::new,
                        "List the plans that were submitted for approval, or show one."),
                Subcommand.of(
                        "approve",
                        () -> new StatePlanCommands.Review(true),
                        "Approve a plan. The agent applies it unless the state or the drift changes first."),
                Subcommand.of(
                        "reject",
                        () -> new StatePlanCommands.Review(false),
                        "Reject a plan. The agent leaves this drift as it is."));
    }

    private static final class ListStates extends ClusterCommand {
        private final Argument<String> prefix = optionalParameter("PREFIX", "of the names", "");
        private final Argument<Boolean> isLockedOnly = flag("--locked", "only those that are locked");

        @Override
        protected void execute(Althing althing) {
            List<StackSummary> stacks = althing.stackAdmin().list(prefix.get()).await().stream()
                    .filter(stack -> !isLockedOnly.get() || stack.lock().isPresent())
                    .toList();
            listing(stacks)
                    .text("NAME", StackSummary::name)
                    .column("SERIAL", stack -> stack.state().map(StackSummary.Version::serial))
                    .column("RESOURCES", stack -> stack.state().map(StackSummary.Version::resources))
                    .column("WRITTEN", stack -> stack.state().map(StackSummary.Version::time))
                    .escaped(
                            "LOCKED BY",
                            stack -> stack.lock().map(StateFormat::describe).orElse("-"))
                    .fields("waiting")
                    .text("NOTE", stack -> String.join("; ", StateFormat.remarks(stack)))
                    .print();
        }
    }

    private static final class Show extends StateCommand {
        @Override
        protected void execute(Althing althing) {
            StackDetails details = althing.stack(name.get()).describe();
            StackSummary stack = details.summary();
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.from(stack).with("waiters", details.waiters()));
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
        private final Argument<Integer> limit =
                option("--limit", "N", "the most versions and events to show (default: 20)", 20);

        @Override
        protected void execute(Althing althing) {
            StackDetails details = althing.stack(name.get()).describe();

            listing(details.versions().stream().limit(Math.max(0, limit.get())))
                    .fields("version", "time", "serial", "resources")
                    .column("SIZE", version -> ByteSize.of(version.sizeBytes()))
                    .escaped("BY", version -> StateFormat.client(version.who(), version.user()))
                    .escaped(
                            "OPERATION",
                            version -> version.restoredFrom() == 0
                                    ? StateFormat.operation(version.operation())
                                    : "restore of version " + version.restoredFrom())
                    .print();
            if (!commonOptions.isStructured()) {
                commonOptions.print("");
            }
            listing(details.events().stream().limit(Math.max(0, limit.get())))
                    .fields("time", "event")
                    .column("BY", StackDetails.Event::user)
                    .column("LOCK OF", StackDetails.Event::who)
                    .escaped("OPERATION", event -> StateFormat.operation(event.operation()))
                    .text("DETAIL", StackDetails.Event::detail)
                    .print();
        }
    }

    private static final class Diff extends StateCommand {
        private final Argument<Long> from = option("--from", "VERSION", "default: the version before --to", 0L);
        private final Argument<Long> to = option("--to", "VERSION", "default: the current version", 0L);

        @Override
        protected void execute(Althing althing) {
            StackAdmin.Differences found = althing.stackAdmin()
                    .compare(name.get(), from.get(), to.get())
                    .await();
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.from(found));
                return;
            }
            commonOptions.print(
                    (found.from() == 0 ? "an empty state" : "version " + found.from()) + " -> version " + found.to());
            printText(found.text().isEmpty() ? "No resource or output differs." : found.text());
        }
    }
}
