package io.althing.cli.transaction;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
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
    private final Argument<String> branch =
            option("--branch", "NAME", "show the input of this branch, instead of those of the pending calls");

    @Override
    protected void execute(Althing althing) {
        TransactionDescription description =
                althing.transactionAdmin().describe(id.get(), branch.get()).await();
        if (!branch.get().isEmpty() && description.branches().stream().noneMatch(this::isSelected)) {
            throw CommandFailure.failed("the transaction has no such branch: leave out --branch to list them");
        }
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
        if (description.branches().stream().anyMatch(this::isSelected)) {
            description.branches().forEach(this::printData);
        }
    }

    private boolean isSelected(BranchDescription each) {
        return branch.get().isEmpty()
                ? each.due() != null
                : each.branch().name().equals(branch.get());
    }

    /// Prints what a person needs in order to do the work of the selected branches by hand.
    private void printData(BranchDescription each) {
        String name = EscapedText.line(each.branch().name());
        if (isSelected(each)) {
            String input = each.isShortened()
                    ? "see --branch " + name
                    : EscapedText.escaped(each.branch().input());
            commonOptions.print("input of " + name + ": " + input);
        }
        if (!each.result().isEmpty()) {
            commonOptions.print("result of " + name + ": " + EscapedText.escaped(each.result()));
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
}
