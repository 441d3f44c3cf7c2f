package io.althing.cli.transaction;

import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.transaction.RetryPolicy;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionAdmin.Page;
import io.althing.client.transaction.TransactionSummary;
import io.althing.client.transaction.TransactionSummary.State;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lists transactions.
final class ListTransactionsCommand extends ClusterCommand {
    private static final int PAGE = 100;

    private boolean isStuck;
    private String state = "";
    private int limit = PAGE;

    ListTransactionsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.name("list", "Show the transactions, in the order of their ids.");
        arguments.flag("--stuck", "only those with calls that keep failing", value -> isStuck = value);
        arguments.option(
                "--state",
                "STATE",
                "active, committing, rolling-back, committed or rolled-back",
                value -> state = value);
        arguments.option("--limit", "N", "number of transactions; 100 by default", int.class, value -> limit = value);
    }

    @Override
    protected void execute(Althing althing) {
        if (limit < 1) {
            throw CommandFailure.misused("--limit must be at least 1, not " + limit);
        }
        State wanted = state();
        boolean hasMore = commonOptions.isStructured()
                ? show(althing, wanted, each -> commonOptions.print(json(each)))
                : showTable(althing, wanted);
        if (hasMore) {
            commonOptions.printNote("the list stops at " + limit + " transactions; --limit shows more");
        }
    }

    private boolean showTable(Althing althing, @Nullable State wanted) {
        try (TextTable textTable =
                commonOptions.table("TRANSACTION", "KIND", "STATE", "APPLICATION", "BEGAN", "BRANCHES", "STUCK")) {
            return show(
                    althing,
                    wanted,
                    each -> textTable.row(
                            EscapedText.cell(each.id()),
                            TransactionCommands.word(each.kind()),
                            TransactionCommands.word(each.state()),
                            EscapedText.cell(each.application()),
                            InstantFormat.of(each.began()),
                            String.valueOf(each.branches()),
                            String.valueOf(each.stuck())));
        }
    }

    private @Nullable State state() {
        if (state.isEmpty()) {
            return null;
        }
        return Arrays.stream(State.values())
                .filter(each -> TransactionCommands.word(each).equals(state))
                .findFirst()
                .orElseThrow(() -> CommandFailure.misused("--state must be one of "
                        + Arrays.stream(State.values())
                                .map(TransactionCommands::word)
                                .collect(Collectors.joining(", "))
                        + ", not " + state));
    }

    /// Passes the matching transactions to the consumer, up to the limit. Returns whether there are
    /// more.
    private boolean show(Althing althing, @Nullable State wanted, Consumer<TransactionSummary> each) {
        String next = "";
        int left = limit;
        do {
            Page page = althing.transactionAdmin()
                    .list(wanted, isStuck, next, Math.min(left, PAGE))
                    .await();
            page.transactions().forEach(each);
            left -= page.transactions().size();
            next = page.next();
        } while (!next.isEmpty() && left > 0);
        return !next.isEmpty();
    }

    static JsonObject json(TransactionSummary summary) {
        RetryPolicy retry = summary.retryPolicy();
        JsonObject out = Json.object(
                "id", summary.id(),
                "kind", TransactionCommands.word(summary.kind()),
                "state", TransactionCommands.word(summary.state()),
                "application", summary.application(),
                "user", summary.user(),
                "began", summary.began(),
                "deadline", summary.deadline(),
                "ended", summary.ended(),
                "branchCount", summary.branches(),
                "stuck", summary.stuck(),
                "reason", summary.reason(),
                "firstDelayMillis", retry.firstDelay().toMillis(),
                "maxDelayMillis", retry.maxDelay().toMillis(),
                "stuckAfter", retry.stuckAfter(),
                "stepAttempts", retry.stepAttempts(),
                "checks", summary.checks());
        add(out, "check", summary.check());
        return out;
    }

    /// Adds the address of a call's target as the field `name`, and its action and timeout as
    /// fields with `name` as their prefix.
    static void add(JsonObject out, String name, @Nullable Target target) {
        out.addProperty(name, target == null ? "" : target.address());
        if (target != null) {
            out.addProperty(name + "Action", target.action());
            out.addProperty(name + "TimeoutMillis", target.timeout().toMillis());
        }
    }
}
