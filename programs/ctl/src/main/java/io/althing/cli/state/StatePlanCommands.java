package io.althing.cli.state;

import static io.althing.cli.state.StateFormat.cell;
import static io.althing.cli.state.StateFormat.word;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import io.althing.client.stack.StackDrift;
import io.althing.client.stack.StackPlan;
import io.althing.client.stack.StackRun;
import java.util.Comparator;
import java.util.List;

/// The `state` commands that show the runs, the drift and the plans of a stack, and approve or
/// reject plans.
final class StatePlanCommands {
    private StatePlanCommands() {}

    static final class Run extends StateCommand {
        private long number;

        Run(Terminal terminal) {
            super(terminal, "run", "Show the steps of an apply, also while it runs.");
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments
                    .parameter("RUN", "its number (default: the last one)", Long.class, value -> number = value)
                    .arity("0..1");
        }

        @Override
        protected void execute(Althing althing) {
            StackRun run = althing.stack(name).describe().runs().stream()
                    .filter(each -> number == 0 || each.number() == number)
                    .findFirst()
                    .orElseThrow(() -> CommandFailure.failed(
                            "the stack " + name + " has no such run; it keeps the last 10 of `stack apply`"));
            List<StackRun.Progress> steps = althing.stack(name).steps(run.number()).stream()
                    .sorted(Comparator.comparing(StackRun.Progress::address))
                    .toList();
            if (commonOptions.isStructured()) {
                commonOptions.print(StateFormat.json(run));
                steps.forEach(step -> commonOptions.print(StateFormat.json(step)));
                return;
            }
            printText("run " + run.number() + " (" + run.operation() + ") by "
                    + StateFormat.client(run.who(), run.user()) + ", started " + InstantFormat.of(run.started()) + ": "
                    + word(run.status()) + "\n" + run.summary());
            try (TextTable table = commonOptions.table("RESOURCE", "ACTION", "STATUS", "DETAIL")) {
                for (StackRun.Progress step : steps) {
                    boolean isUnknown =
                            step.status() == StackRun.StepStatus.RUNNING && run.status() != StackRun.Status.RUNNING;
                    table.row(
                            EscapedText.escaped(Bytes.of(step.address())),
                            cell(step.action()),
                            isUnknown ? "interrupted" : word(step.status()),
                            (step.status() == StackRun.StepStatus.SKIPPED
                                                    && !step.detail().isEmpty()
                                            ? "because of "
                                            : "")
                                    + EscapedText.escaped(Bytes.of(step.detail())));
                }
            }
        }
    }

    static final class Drift extends StateCommand {
        Drift(Terminal terminal) {
            super(terminal, "drift", "Show what an agent has found at its last check for drift.");
        }

        @Override
        protected void execute(Althing althing) {
            StackDrift drift = althing.stack(name).drift();
            if (commonOptions.isStructured()) {
                commonOptions.print(StateFormat.json(drift));
                return;
            }
            String check = "checked " + InstantFormat.of(drift.checked()) + " by " + cell(drift.agent());
            if (!drift.error().isEmpty()) {
                printText(check + ", which failed: " + drift.error());
            }
            drift.since()
                    .ifPresent(since -> printText((drift.error().isEmpty() ? check : "found before") + ": "
                            + drift.count() + (drift.count() == 1 ? " resource differs" : " resources differ")
                            + " since " + InstantFormat.of(since) + "\n\n" + drift.text()));
            if (drift.since().isEmpty() && drift.error().isEmpty()) {
                commonOptions.print(check + ": no drift");
            }
            if (drift.plan() != 0) {
                commonOptions.print(
                        "\nTo remove the difference: althing ctl state approve " + name + " " + drift.plan());
            }
        }
    }

    static final class Plans extends StateCommand {
        private long number;

        Plans(Terminal terminal) {
            super(terminal, "plans", "List the plans that were submitted for approval, or show one.");
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments
                    .parameter("PLAN", "the number of the plan to show", Long.class, value -> number = value)
                    .arity("0..1");
        }

        @Override
        protected void execute(Althing althing) {
            List<StackPlan> plans = number == 0
                    ? althing.stack(name).describe().plans()
                    : List.of(althing.stack(name).plan(number));
            if (commonOptions.isStructured()) {
                plans.forEach(plan -> commonOptions.print(StateFormat.json(plan)));
                return;
            }
            try (TextTable table = commonOptions.table("PLAN", "STATUS", "TIME", "BY", "REVIEWER", "SUMMARY")) {
                plans.forEach(plan -> table.row(
                        "" + plan.number(),
                        word(plan.status()),
                        InstantFormat.of(plan.time()),
                        cell(plan.user()),
                        cell(plan.reviewer()),
                        cell(plan.summary())));
            }
            if (number != 0) {
                printText("\n" + plans.getFirst().text());
            }
        }
    }

    static final class Review extends StateCommand {
        private final boolean approves;
        private long number;

        Review(Terminal terminal, boolean approves) {
            super(
                    terminal,
                    approves ? "approve" : "reject",
                    approves
                            ? "Approve a plan. The agent applies it unless the state or the drift changes first."
                            : "Reject a plan. The agent leaves this drift as it is.");
            this.approves = approves;
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.parameter("PLAN", "one that `state plans` shows", Long.class, value -> number = value);
        }

        @Override
        protected void execute(Althing althing) {
            althing.stackAdmin().reviewPlan(name, number, approves).await();
            commonOptions.print(
                    "plan " + number + " of " + name + " is " + (approves ? "approved" : "rejected"), "plan", number);
        }
    }
}
