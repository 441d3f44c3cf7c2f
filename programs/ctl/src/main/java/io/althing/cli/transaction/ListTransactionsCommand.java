package io.althing.cli.transaction;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.rpc.Pages;
import io.althing.client.transaction.TransactionAdmin.Page;
import io.althing.client.transaction.TransactionSummary;
import io.althing.client.transaction.TransactionSummary.State;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Lists transactions.
final class ListTransactionsCommand extends ClusterCommand {
    private static final int PAGE = 100;

    private final Argument<Boolean> isStuck = flag("--stuck", "only those with calls that keep failing");
    private final Argument<String> state =
            option("--state", "STATE", "active, committing, rolling-back, committed or rolled-back");
    private final Argument<Integer> limit = option("--limit", "N", "number of transactions; 100 by default", PAGE);

    @Override
    protected void execute(Althing althing) {
        CommandFailure.requireAtLeast(1, "--limit", limit.get());
        State wanted = state();
        var admin = althing.transactionAdmin();
        var all = Pages.stream(page -> admin.list(wanted, isStuck.get(), page, PAGE), Page::transactions, Page::next)
                .iterator();
        listing(IntStream.range(0, limit.get()).takeWhile(_ -> all.hasNext()).mapToObj(_ -> all.next()))
                .column("TRANSACTION", TransactionSummary::id)
                .fields("kind", "state", "application", "began")
                .column("BRANCHES", TransactionSummary::branches)
                .fields("stuck")
                .print();
        if (all.hasNext()) {
            commonOptions.printNote("the list stops at " + limit + " transactions; --limit shows more");
        }
    }

    private @Nullable State state() {
        if (state.get().isEmpty()) {
            return null;
        }
        return Arrays.stream(State.values())
                .filter(each -> Json.word(each).equals(state.get()))
                .findFirst()
                .orElseThrow(() -> CommandFailure.misused("--state must be one of "
                        + Arrays.stream(State.values()).map(Json::word).collect(Collectors.joining(", "))
                        + ", not " + state));
    }
}
