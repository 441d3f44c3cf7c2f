package io.althing.cli.stack;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.client.Althing;
import io.althing.format.hcl.syntax.Attribute;
import io.althing.format.hcl.syntax.Expr;
import io.althing.stacks.StackException;
import io.althing.stacks.cluster.ClusterBackend;
import io.althing.stacks.engine.Stack;
import io.althing.stacks.engine.StackOptions;
import io.althing.stacks.graph.Parallelism;
import io.althing.stacks.plan.PlanOptions;
import io.althing.stacks.plan.SavedPlan;
import io.althing.stacks.state.StackBackend;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// The options that the `stack` commands share. They are divided into groups, and each command
/// declares the groups that it needs.
final class StackArguments {
    private static final String STATE_PATH = "/terraform/state/";

    private Path folder = Path.of(".");
    private String name = "";
    private int lockSeconds = 60;
    private List<Path> pluginDirs = List.of();
    private Map<String, String> variables = Map.of();
    private List<Path> variableFiles = List.of();
    private int parallelism = Parallelism.DEFAULT.total();
    private Map<String, String> providerLimits = Map.of();
    private long providerSeconds = StackOptions.DEFAULT_PROVIDER_TIMEOUT.toSeconds();
    private List<String> targets = List.of();
    private List<String> replacements = List.of();
    private boolean assumesNotCreated;

    void declareFolder(Arguments arguments) {
        arguments
                .parameter(
                        "DIR",
                        "folder with the .tf files; the current one by default",
                        Path.class,
                        value -> folder = Objects.requireNonNullElse(value, folder))
                .arity("0..1");
    }

    void declareName(Arguments arguments) {
        declareFolder(arguments);
        arguments.option("--name", "NAME", "name of the state; that of the folder by default", value -> name = value);
    }

    void declareLock(Arguments arguments) {
        arguments.option(
                "--lock-timeout",
                "SECONDS",
                "how long to wait for the lock; 60 by default",
                int.class,
                value -> lockSeconds = value);
    }

    void declareProviders(Arguments arguments) {
        arguments.list(
                "--plugin-dir",
                "DIR",
                "folder with providers, beside those of `tofu init`",
                Path.class,
                value -> pluginDirs = value);
        arguments.map("--var", "NAME=VALUE", "value of a variable", value -> variables = value);
        arguments.list(
                "--var-file", "FILE", "file with values of variables", Path.class, value -> variableFiles = value);
        arguments.option(
                "--parallelism",
                "N",
                "resources at the same time; 10 by default",
                int.class,
                value -> parallelism = value);
        arguments.map(
                "--provider-limit",
                "TYPE=N",
                "resources of one provider at the same time",
                value -> providerLimits = value);
        arguments.option(
                "--provider-timeout",
                "SECONDS",
                "time limit of a call of a provider; 3600 by default",
                long.class,
                value -> providerSeconds = value);
    }

    void declareTargets(Arguments arguments) {
        arguments.list(
                "--target",
                "ADDRESS",
                "only this resource or module, and what that requires",
                String.class,
                value -> targets = value);
        declareAssumption(arguments);
    }

    void declareReplacements(Arguments arguments) {
        arguments.list(
                "--replace",
                "ADDRESS",
                "replace this instance although it has not changed",
                String.class,
                value -> replacements = value);
    }

    void declareAssumption(Arguments arguments) {
        arguments.flag(
                "--assume-not-created",
                "the creations with an unknown outcome have left nothing behind",
                value -> assumesNotCreated = value);
    }

    Path folder() {
        return folder;
    }

    String name() {
        return name.isEmpty()
                ? String.valueOf(folder.toAbsolutePath().normalize().getFileName())
                : name;
    }

    PlanOptions planOptions(boolean destroys) {
        return new PlanOptions(destroys, targets, replacements, assumesNotCreated);
    }

    /// Adds the variables and variable files of a saved plan to those on the command line. Rejects
    /// options that would change the plan.
    void use(SavedPlan saved) {
        if (!planOptions(false).equals(PlanOptions.normal())) {
            throw CommandFailure.misused(
                    "--target, --replace and --assume-not-created belong to `ctl stack plan --out`");
        }
        Map<String, String> all = new HashMap<>(saved.variables());
        all.putAll(variables);
        variables = all;
        variableFiles = Stream.concat(saved.variableFiles().stream().map(Path::of), variableFiles.stream())
                .toList();
    }

    StackBackend backend(Althing althing) {
        return new ClusterBackend(althing, name(), Duration.ofSeconds(Math.max(0, lockSeconds)));
    }

    Stack open(Althing althing, CommonOptions common) {
        Map<String, Integer> limits = new HashMap<>();
        providerLimits.forEach((type, limit) -> {
            if (!limit.matches("\\d{1,6}")) {
                throw CommandFailure.misused(
                        "--provider-limit takes the type of a provider and a number, such as local=2");
            }
            limits.put(type, Integer.valueOf(limit));
        });
        if (providerSeconds < 1) {
            throw CommandFailure.misused("--provider-timeout must be at least 1");
        }
        Stack stack = Stack.openWith(
                new StackOptions(
                        folder,
                        pluginDirs,
                        variables,
                        variableFiles,
                        common.terminal().environment(),
                        new Parallelism(parallelism, limits),
                        Duration.ofSeconds(providerSeconds),
                        common::printNote),
                backend(althing),
                althing);
        Attribute address = stack.configuration().backendAddress().orElse(null);
        // Refuse to use a state other than the one that the backend block names: the plan would create everything a
        // second time.
        if (name.isEmpty()
                && address != null
                && address.expression() instanceof Expr.Literal literal
                && !literal.value().toString().endsWith(STATE_PATH + name() + "\"")) {
            stack.close();
            throw new StackException(address.at() + ": the backend names another state than '" + name()
                    + "', the name of the folder; give --name with the part of its address after " + STATE_PATH);
        }
        return stack;
    }
}
