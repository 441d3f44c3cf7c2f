package io.althing.cli.stack;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.stack.StackArguments.Part;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.ShutdownHooks;
import io.althing.client.Althing;
import io.althing.stacks.engine.ApplyResult;
import io.althing.stacks.engine.Stack;
import io.althing.stacks.engine.StoredOutputs;
import io.althing.stacks.plan.Plan;
import io.althing.stacks.plan.SavedPlan;
import io.althing.stacks.state.ApplyListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The commands `stack apply` and `stack destroy`. They show a plan, ask for confirmation, and
/// carry out the plan.
final class ApplyCommand extends StackCommand implements ApplyListener {
    private final boolean destroys;
    private boolean isApproved;
    private @Nullable Path planFile;

    ApplyCommand(boolean destroys) {
        this.destroys = destroys;
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        stack.declare(arguments, Part.NAME, Part.LOCK, Part.PROVIDERS, Part.TARGETS);
        arguments.flag("--auto-approve,--yes,-y", "do not ask for confirmation", value -> isApproved = value);
        if (destroys) {
            arguments.name("destroy", "Destroy all objects of a stack, after showing them and asking.");
        } else {
            arguments.name("apply", "Show the plan, ask, and make the changes. It continues an interrupted apply.");
            stack.declare(arguments, Part.REPLACEMENTS);
            arguments.option(
                    "--plan",
                    "FILE",
                    "apply this saved plan without asking, unless it is stale",
                    Path.class,
                    value -> planFile = value);
        }
    }

    @Override
    protected void execute(Althing althing) {
        SavedPlan saved = planFile == null ? null : read(planFile);
        try (Stack opened = stack.open(althing, commonOptions);
                Interrupt interrupt = new Interrupt();
                Stack.Held _ = opened.lock(destroys ? "destroy" : "apply")) {
            Plan plan = saved == null ? opened.plan(stack.planOptions(destroys)) : opened.restore(saved);
            print(plan);
            if (saved == null && (plan.hasChanges() || plan.options().assumesNotCreated())) {
                commonOptions.confirm(
                        (destroys ? "destroy these objects of " : "make these changes to ") + stack.name(), isApproved);
            }
            interrupt.stops(opened);
            ApplyResult result = opened.apply(plan, this);
            commonOptions.print(
                    "\n" + result.summary(),
                    Json.of("succeeded", result.succeeded()).with("summary", result.summary()));
            if (!result.succeeded()) {
                // Print the problems here instead of throwing: after Ctrl-C, the process exits as soon as this
                // block ends.
                result.problems().stream().flatMap(String::lines).forEach(commonOptions::printNote);
                exitCode = CommandFailure.FAILED;
                return;
            }
            if (!result.outputs().isEmpty() && !commonOptions.isStructured()) {
                commonOptions.print("\nOutputs:\n");
                result.outputs().forEach((name, stored) -> printOutput(name, StoredOutputs.decode(stored)));
            }
        }
    }

    private SavedPlan read(Path file) {
        try {
            SavedPlan saved = SavedPlan.parse(Files.readString(file));
            stack.use(saved);
            return saved;
        } catch (IOException e) {
            throw CommandFailure.failed("cannot read the plan: " + e);
        }
    }

    @Override
    public void changed(Step step, Status status, String detail) {
        List<String> words = switch (step.action()) {
            case "create" -> List.of("Creating...", "Creation");
            case "update" -> List.of("Modifying...", "Modification");
            case "delete" -> List.of("Destroying...", "Destruction");
            default -> List.of("Reading...", "Read");
        };
        String text = switch (status) {
            case RUNNING -> words.getFirst();
            case DONE -> words.getLast() + " complete" + (detail.isEmpty() ? "" : " [id=" + detail + "]");
            case FAILED -> words.getLast() + " failed";
            case SKIPPED -> words.getLast() + " skipped because of " + detail;
        };
        commonOptions.print(
                step.address() + ": " + text,
                Json.of("address", step.address().toString())
                        .with("action", step.action())
                        .with("status", status.name().toLowerCase(Locale.ROOT))
                        .with("detail", detail));
    }

    /// Handles Ctrl-C: stops the apply, and keeps the process alive until the running steps are
    /// saved and the lock is released.
    private final class Interrupt implements AutoCloseable {
        private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
        private @Nullable Thread hook;

        void stops(Stack running) {
            hook = new Thread(() -> {
                commonOptions.printNote("interrupted; waiting for the running steps");
                running.stop();
                closed.join();
            });
            Runtime.getRuntime().addShutdownHook(hook);
        }

        @Override
        public void close() {
            closed.complete(true);
            if (hook != null) {
                ShutdownHooks.cancel(hook);
            }
        }
    }
}
