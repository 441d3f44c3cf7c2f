package io.althing.cli.transaction;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.BranchDescription;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionDescription;
import io.althing.client.transaction.TransactionSummary;
import io.althing.client.transaction.TransactionSummary.State;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Shows one transaction.
final class ShowTransactionCommand extends ClusterCommand {
    private String id = "";

    ShowTransactionCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.name(
                "show", "Show a transaction: each branch with its next call and the last response of its participant.");
        arguments.parameter("ID", value -> id = value);
    }

    @Override
    protected void execute(Althing althing) {
        TransactionDescription description = althing.transactions().describe(id).await();
        if (commonOptions.isStructured()) {
            commonOptions.print(json(description));
            return;
        }
        TransactionSummary summary = description.summary();
        commonOptions.print(TransactionCommands.word(summary.kind()) + " of " + EscapedText.cell(summary.application())
                + (summary.user().isEmpty() ? "" : " by " + EscapedText.cell(summary.user())) + ": "
                + TransactionCommands.word(summary.state())
                + (summary.reason().isEmpty() ? "" : ", " + EscapedText.cell(summary.reason())));
        commonOptions.print("began " + InstantFormat.of(summary.began()) + end(summary));
        if (description.branches().isEmpty()) {
            return;
        }
        commonOptions.print("");
        try (TextTable textTable =
                commonOptions.table("BRANCH", "STATE", "PARTICIPANT", "FAILED", "NEXT CALL", "LAST RESPONSE")) {
            description
                    .branches()
                    .forEach(each -> textTable.row(
                            EscapedText.cell(each.branch().name()),
                            TransactionCommands.word(each.state()) + (each.isStuck() ? ", stuck" : ""),
                            EscapedText.cell(participant(summary, each)),
                            String.valueOf(each.failures()),
                            next(each.due()),
                            EscapedText.cell(each.answer())));
        }
    }

    private static String end(TransactionSummary summary) {
        if (summary.ended() != null) {
            return ", ended " + InstantFormat.of(summary.ended());
        }
        return summary.deadline() == null ? "" : ", has time until " + InstantFormat.of(summary.deadline());
    }

    private static String next(@Nullable Instant due) {
        if (due == null) {
            return "-";
        }
        return due.isAfter(Instant.now()) ? InstantFormat.of(due) : "now";
    }

    private static String participant(TransactionSummary summary, BranchDescription each) {
        boolean isBackward = summary.state() == State.ROLLING_BACK || summary.state() == State.ROLLED_BACK;
        Target backward = each.branch().backward();
        return address(isBackward && backward != null ? backward : each.branch().forward());
    }

    private static String address(@Nullable Target target) {
        return target == null ? "" : target.address();
    }

    private static JsonObject json(TransactionDescription description) {
        JsonObject out = ListTransactionsCommand.json(description.summary());
        JsonArray branches = new JsonArray();
        description.branches().forEach(each -> branches.add(json(each)));
        out.add("branches", branches);
        return out;
    }

    private static JsonObject json(BranchDescription description) {
        Branch branch = description.branch();
        JsonObject out = Json.object(
                "name", branch.name(),
                "after", description.after(),
                "orderKey", branch.orderKey(),
                "state", TransactionCommands.word(description.state()),
                "tried", TransactionCommands.word(description.tried()),
                "failures", description.failures(),
                "due", description.due(),
                "stuck", description.isStuck(),
                "answer", description.answer(),
                "locks", description.locks(),
                "shortened", description.isShortened());
        ListTransactionsCommand.add(out, "forward", branch.forward());
        ListTransactionsCommand.add(out, "backward", branch.backward());
        Json.add(out, "input", branch.input());
        Json.add(out, "result", description.result());
        var times = description.times();
        out.add(
                "times",
                Json.object(
                        "added", times.added(),
                        "tried", times.tried(),
                        "forward", times.forward(),
                        "forwardEnded", times.forwardEnded(),
                        "backward", times.backward(),
                        "backwardEnded", times.backwardEnded()));
        return out;
    }
}
