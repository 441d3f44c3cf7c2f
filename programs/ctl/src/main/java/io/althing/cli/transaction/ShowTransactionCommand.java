package io.althing.cli.transaction;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.transaction.BranchDescription;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionDescription;
import io.althing.client.transaction.TransactionSummary;
import io.althing.client.transaction.TransactionSummary.State;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Shows one transaction.
final class ShowTransactionCommand extends ClusterCommand {
    private final Argument<String> id = parameter("ID");

    @Override
    protected void execute(Althing althing) {
        TransactionDescription description =
                althing.transactions().describe(id.get()).await();
        if (commonOptions.isStructured()) {
            commonOptions.print(Json.from(description));
            return;
        }
        TransactionSummary summary = description.summary();
        commonOptions.print(Json.word(summary.kind()) + " of " + EscapedText.cell(summary.application())
                + (summary.user().isEmpty() ? "" : " by " + EscapedText.cell(summary.user())) + ": "
                + Json.word(summary.state())
                + (summary.reason().isEmpty() ? "" : ", " + EscapedText.cell(summary.reason())));
        commonOptions.print("began " + InstantFormat.of(summary.began()) + end(summary));
        if (description.branches().isEmpty()) {
            return;
        }
        commonOptions.print("");
        listing(description.branches())
                .column("BRANCH", each -> each.branch().name())
                .column("STATE", each -> Json.word(each.state()) + (each.isStuck() ? ", stuck" : ""))
                .column("PARTICIPANT", each -> participant(summary, each))
                .column("FAILED", BranchDescription::failures)
                .column("NEXT CALL", each -> next(each.due()))
                .text("LAST RESPONSE", BranchDescription::answer)
                .print();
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
}
