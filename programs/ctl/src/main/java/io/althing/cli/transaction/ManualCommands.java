package io.althing.cli.transaction;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.Althing;
import java.util.List;

/// The commands with which an operator finishes a stuck transaction by hand: `retry`, `resolve`,
/// `commit` and `rollback`. The audit log records them.
final class ManualCommands {
    private ManualCommands() {}

    static final class Retry extends ClusterCommand {
        private final Argument<String> id = parameter("ID");
        private final Argument<String> branch = option("--branch", "NAME", "only this one");

        @Override
        protected void execute(Althing althing) {
            long revision =
                    althing.transactionAdmin().retry(id.get(), branch.get()).await();
            commonOptions.print("the calls are due now", "revision", revision);
        }
    }

    static final class Resolve extends ClusterCommand {
        private final Argument<String> id = parameter("ID");
        private final Argument<String> branch = parameter("BRANCH");
        private final Argument<String> reason = requiredOption("--reason", "TEXT", "what you have done");
        private final Argument<String> work =
                option("--work", "WHAT", "done or undone; refused if the branch waits for the other");
        private final Confirmation confirmation = confirmation();

        @Override
        protected void execute(Althing althing) {
            if (!List.of("", "done", "undone").contains(work.get())) {
                throw CommandFailure.misused("--work must be done or undone");
            }
            confirmation.ask("take the branch " + EscapedText.cell(branch.get()) + " of " + EscapedText.cell(id.get())
                    + " as finished, without another call to its participant (`tx show` shows its input)");
            var admin = althing.transactionAdmin();
            long revision = (work.get().isEmpty()
                            ? admin.resolve(id.get(), branch.get(), reason.get())
                            : admin.resolve(id.get(), branch.get(), work.get().equals("undone"), reason.get()))
                    .await();
            commonOptions.print("the branch counts as finished", "revision", revision);
        }
    }

    static final class Decision extends ClusterCommand {
        private final boolean isCommit;
        private final Argument<String> id = parameter("ID");
        private final Argument<String> reason = requiredOption("--reason", "TEXT", "for the audit log");
        private final Confirmation confirmation = confirmation();

        Decision(boolean isCommit) {
            this.isCommit = isCommit;
        }

        @Override
        protected void execute(Althing althing) {
            String action = isCommit ? "commit" : "roll back";
            confirmation.ask(action + " " + EscapedText.cell(id.get()) + ", for good");
            long revision = althing.transactionAdmin()
                    .decide(id.get(), isCommit, reason.get())
                    .await();
            commonOptions.print("decided to " + action, "revision", revision);
        }
    }
}
