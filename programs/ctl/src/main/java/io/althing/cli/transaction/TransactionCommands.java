package io.althing.cli.transaction;

import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import picocli.CommandLine;

/// Commands for transactions across services.
public final class TransactionCommands {
    private TransactionCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of(
                        "list", ListTransactionsCommand::new, "Show the transactions, in the order of their ids."),
                Subcommand.of(
                        "show",
                        ShowTransactionCommand::new,
                        "Show a transaction: each branch with its next call and the last response of its participant."),
                Subcommand.of(
                        "retry",
                        ManualCommands.Retry::new,
                        "Make the next calls at once, rather than when they are due."),
                Subcommand.of(
                        "resolve",
                        ManualCommands.Resolve::new,
                        "Mark a branch as finished after you have done its work by hand: its participant is not"
                                + " called any more."),
                Subcommand.of(
                        "commit",
                        () -> new ManualCommands.Decision(true),
                        "Decide to commit a transaction whose application does not decide."),
                Subcommand.of(
                        "rollback",
                        () -> new ManualCommands.Decision(false),
                        "Decide to roll back a transaction whose application does not decide, or a saga that is"
                                + " under way."));
    }
}
