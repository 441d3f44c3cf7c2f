package io.althing.cli.transaction;

import io.althing.cli.command.CommandGroup;
import io.althing.cli.terminal.Terminal;
import java.util.Locale;
import picocli.CommandLine;

/// Commands for transactions across services.
public final class TransactionCommands {
    private TransactionCommands() {}

    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(
                new ListTransactionsCommand(terminal),
                new ShowTransactionCommand(terminal),
                new ManualCommands.Retry(terminal),
                new ManualCommands.Resolve(terminal),
                new ManualCommands.Commit(terminal),
                new ManualCommands.Rollback(terminal));
    }

    /// Returns `rolling-back` for `ROLLING_BACK`.
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
