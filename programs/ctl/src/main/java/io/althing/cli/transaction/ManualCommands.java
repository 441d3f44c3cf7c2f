package io.althing.cli.transaction;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.ConfirmOption;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;

/// The commands with which an operator finishes a stuck transaction by hand: `retry`, `resolve`,
/// `commit` and `rollback`. The audit log records them.
final class ManualCommands {
    private ManualCommands() {}

    static final class Retry extends ClusterCommand {
        private String id = "";
        private String branch = "";

        Retry(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("retry", "Make the next calls at once, rather than when they are due.");
            arguments.parameter("ID", value -> id = value);
            arguments.option("--branch", "NAME", "only this one", value -> branch = value);
        }

        @Override
        protected void execute(Althing althing) {
            long revision = althing.transactionAdmin().retry(id, branch).await();
            commonOptions.print("the calls are due now", "revision", revision);
        }
    }

    static final class Resolve extends ClusterCommand {
        private String id = "";
        private String branch = "";
        private String reason = "";
        private final ConfirmOption confirmOption = new ConfirmOption();

        Resolve(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name(
                    "resolve",
                    "Mark a branch as finished after you have done its work by hand: its participant is not"
                            + " called any more.");
            arguments.parameter("ID", value -> id = value);
            arguments.parameter("BRANCH", value -> branch = value);
            arguments
                    .option("--reason", "TEXT", "what you have done", value -> reason = value)
                    .required(true);
            confirmOption.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            commonOptions.confirm(
                    "take the branch " + EscapedText.cell(branch) + " of " + EscapedText.cell(id)
                            + " as finished, without another call to its participant",
                    confirmOption.isConfirmed());
            long revision =
                    althing.transactionAdmin().resolve(id, branch, reason).await();
            commonOptions.print("the branch counts as finished", "revision", revision);
        }
    }

    @SuppressWarnings("ExposedPrivateType") // Only picocli uses the supertype.
    static final class Commit extends Decision {
        Commit(Terminal terminal) {
            super(terminal, true);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("commit", "Decide to commit a transaction whose application does not decide.");
        }
    }

    @SuppressWarnings("ExposedPrivateType") // Only picocli uses the supertype.
    static final class Rollback extends Decision {
        Rollback(Terminal terminal) {
            super(terminal, false);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name(
                    "rollback",
                    "Decide to roll back a transaction whose application does not decide, or a saga that is"
                            + " under way.");
        }
    }

    private abstract static class Decision extends ClusterCommand {
        private final boolean isCommit;
        private String id = "";
        private String reason = "";
        private final ConfirmOption confirmOption = new ConfirmOption();

        Decision(Terminal terminal, boolean isCommit) {
            super(terminal);
            this.isCommit = isCommit;
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.parameter("ID", value -> id = value);
            arguments
                    .option("--reason", "TEXT", "for the audit log", value -> reason = value)
                    .required(true);
            confirmOption.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            String action = isCommit ? "commit" : "roll back";
            commonOptions.confirm(action + " " + EscapedText.cell(id) + ", for good", confirmOption.isConfirmed());
            long revision =
                    althing.transactionAdmin().decide(id, isCommit, reason).await();
            commonOptions.print("decided to " + action, "revision", revision);
        }
    }
}
