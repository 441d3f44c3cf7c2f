package io.althing.cli.state;

import static io.althing.cli.state.StateFormat.cell;
import static io.althing.cli.state.StateFormat.word;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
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
        private final Argument<Long> number = optionalParameter("RUN", "its number (default: the last one)", 0L);

        @Override
        protected void execute(Althing althing) {
            StackRun run = althing.stack(name.get()).describe().runs().stream()
                    .filter(each -> number.get() == 0 || each.number() == number.get())
                    .findFirst()
                    .orElseThrow(() -> CommandFailure.failed(
                            "the stack " + name + " has no such run; it keeps the last 10 of `stack apply`"));
            List<StackRun.Progress> steps = althing.stack(name.get()).steps(run.number()).stream()
                    .sorted(Comparator.comparing(StackRun.Progress::address))
                    .toList();
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.from(run));
                steps.forEach(step -> commonOptions.print(Json.from(step)));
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
        @Override
        protected void execute(Althing althing) {
            StackDrift drift = althing.stack(name.get()).drift();
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.from(drift));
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
        private final Argument<Long> number = optionalParameter("PLAN", "the number of the plan to show", 0L);

        @Override
        protected void execute(Althing althing) {
            List<StackPlan> plans = number.get() == 0
                    ? althing.stack(name.get()).describe().plans()
                    : List.of(althing.stack(name.get()).plan(number.get()));
            listing(plans)
                    .fields("plan", "status", "time")
                    .column("BY", StackPlan::user)
                    .fields("reviewer", "summary")
                    .print();
            if (number.get() != 0 && !commonOptions.isStructured()) {
                printText("\n" + plans.getFirst().text());
            }
        }
    }

    static final class Review extends StateCommand {
        private final boolean approves;
        private final Argument<Long> number = parameter("PLAN", "one that `state plans` shows", Long.class);

        Review(boolean approves) {
            this.approves = approves;
        }

        @Override
        protected void execute(Althing althing) {
            althing.stackAdmin().reviewPlan(name.get(), number.get(), approves).await();
            commonOptions.print(
                    "plan " + number + " of " + name + " is " + (approves ? "approved" : "rejected"),
                    "plan",
                    number.get());
        }
    }
}
