package io.althing.cli.stack;

import io.althing.cli.command.Argument;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.HasArguments;
import io.althing.cli.command.Subcommand;
import io.althing.cli.stack.StackArguments.Part;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.HclException;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.json.JsonTrees;
import io.althing.stacks.StackException;
import io.althing.stacks.config.ConfigGraph;
import io.althing.stacks.config.StackConfig;
import io.althing.stacks.engine.Stack;
import io.althing.stacks.engine.StoredOutputs;
import io.althing.stacks.plan.Plan;
import io.althing.stacks.plan.PlanOptions;
import io.althing.stacks.state.ResourceAddress;
import io.althing.stacks.state.StackBackend;
import io.althing.stacks.state.StateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/// The `stack` commands, which plan and apply a folder of Terraform `.tf` files.
public final class StackCommands {
    /// The exit code for a plan with changes under `--detailed-exitcode`, as in Terraform.
    private static final int DIFFERENT = 2;

    private StackCommands() {}

    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(
                Subcommand.of(
                        "plan",
                        ShowPlan::new,
                        "Show what an apply would change. It changes nothing and takes no lock."),
                new ApplyCommand(false),
                new ApplyCommand(true),
                Subcommand.of(
                        "drift",
                        ShowDrift::new,
                        "Show what has changed outside since the last apply, and exit with 1 if anything has."),
                Subcommand.of(
                        "import",
                        ImportObject::new,
                        "Add an existing object to the state, for a resource of the configuration."),
                Subcommand.of("output", ShowOutput::new, "Show the outputs in the state. Sensitive ones are hidden."),
                new ShowGraph(terminal),
                Subcommand.of(
                        "recover",
                        Recover::new,
                        "Save what an interrupted apply has done in the state, so that OpenTofu can go on."),
                Subcommand.of(
                        "install-provider",
                        InstallProviderCommand::new,
                        "Install Althing's provider for OpenTofu and Terraform."));
    }

    private static final class ShowPlan extends StackCommand {
        private final Argument<Boolean> destroys = flag("--destroy", "plan to destroy all objects");
        private final Argument<Boolean> hasDetailedExitCode =
                flag("--detailed-exitcode", "exit with 2 if there are changes");
        private final Argument<Path> file = option("--out", "FILE", "save the plan for `apply --plan`", Path.class);

        @Override
        protected void declareFirst(Arguments arguments) {
            stack.declare(arguments, Part.NAME, Part.PROVIDERS, Part.TARGETS, Part.REPLACEMENTS);
        }

        @Override
        protected void execute(Althing althing) {
            try (Stack opened = stack.open(althing, commonOptions)) {
                Plan plan = opened.plan(stack.planOptions(destroys.get()));
                print(plan);
                if (file.isPresent()) {
                    Files.writeString(file.get(), opened.save(plan).toJson());
                }
                exitCode = hasDetailedExitCode.get() && plan.hasChanges() ? DIFFERENT : 0;
            } catch (IOException e) {
                throw CommandFailure.failed("cannot save the plan: " + e);
            }
        }
    }

    private static final class ShowDrift extends StackCommand {
        @Override
        protected void declareFirst(Arguments arguments) {
            stack.declare(arguments, Part.NAME, Part.PROVIDERS);
        }

        @Override
        protected void execute(Althing althing) {
            try (Stack opened = stack.open(althing, commonOptions)) {
                Plan plan = opened.plan(PlanOptions.normal());
                if (plan.drift().isEmpty() && !commonOptions.isStructured()) {
                    commonOptions.print("No drift. Nothing has changed outside since the last apply.");
                } else {
                    print(plan);
                }
                exitCode = plan.drift().isEmpty() ? 0 : CommandFailure.FAILED;
            }
        }
    }

    private static final class ImportObject extends StackCommand {
        private final Argument<String> address = parameter("ADDRESS", "such as random_id.suffix");
        private final Argument<String> id = parameter("ID", "as the provider documents it for imports");

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            stack.declare(arguments, Part.NAME, Part.LOCK, Part.PROVIDERS);
        }

        @Override
        protected void execute(Althing althing) {
            try (Stack opened = stack.open(althing, commonOptions)) {
                opened.importObject(address.get(), id.get());
                commonOptions.print("imported " + address, "imported", address.get());
            }
        }
    }

    private static final class ShowOutput extends StackCommand {
        private final Argument<String> raw =
                option("--raw", "OUTPUT", "show only this value, without quotes, even if it is sensitive");

        @Override
        protected void declareFirst(Arguments arguments) {
            stack.declare(arguments, Part.NAME);
        }

        @Override
        protected void execute(Althing althing) {
            StateFile state = StateFile.parse(althing.stack(stack.name()).read().orElseThrow(this::noState));
            if (raw.get().isEmpty()) {
                state.outputs().forEach((name, stored) -> printOutput(name, StoredOutputs.decode(stored)));
                return;
            }
            var output = state.outputs().get(raw.get());
            if (output == null) {
                throw CommandFailure.failed("there is no output '" + raw + "'; the state has "
                        + state.outputs().keySet());
            }
            Value value = StoredOutputs.decode(output).unmarked();
            printOutput(
                    raw.get(),
                    value,
                    value.type().equals(Type.STRING) ? value.asString() : JsonTrees.write(HclJson.encode(value)));
        }
    }

    private static final class ShowGraph implements Callable<Integer>, HasArguments {
        private final StackArguments stack = new StackArguments();
        private final Terminal terminal;

        ShowGraph(Terminal terminal) {
            this.terminal = terminal;
        }

        @Override
        public void declare(Arguments arguments) {
            arguments.name(
                    "graph", "Show the dependencies between resources in Graphviz's language; needs no cluster.");
            stack.declare(arguments, Part.FOLDER);
            arguments.help();
        }

        @Override
        public Integer call() {
            try {
                Diagnostics errors = new Diagnostics();
                ConfigGraph graph = new ConfigGraph(StackConfig.load(stack.folder(), errors), errors);
                errors.throwIfAny();
                terminal.out().println(graph.toDot());
                return 0;
            } catch (HclException | StackException e) {
                throw CommandFailure.failed(String.valueOf(e.getMessage()).replace("\n", "\nalthing: "));
            }
        }
    }

    private static final class Recover extends StackCommand {
        @Override
        protected void declareFirst(Arguments arguments) {
            stack.declare(arguments, Part.NAME, Part.LOCK, Part.ASSUMPTION);
        }

        @Override
        protected void execute(Althing althing) {
            StackBackend backend = stack.backend(althing);
            StackBackend.Contents stored = backend.read();
            if (stored.state().length == 0 && stored.journal().isEmpty()) {
                throw noState();
            }
            List<ResourceAddress> unknown =
                    Stack.recover(backend, stack.planOptions(false).assumesNotCreated());
            if (!unknown.isEmpty()) {
                throw new StackException("the outcome of these creations is unknown: " + unknown + "\nuse `ctl stack"
                        + " import` for each object that exists, and then `ctl stack recover --assume-not-created`");
            }
            commonOptions.print("the state of " + stack.name() + " is complete", "recovered", stack.name());
        }
    }
}
