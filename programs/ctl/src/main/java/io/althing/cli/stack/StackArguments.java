package io.althing.cli.stack;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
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
import java.util.stream.Stream;

/// The options that the `stack` commands share. They are divided into groups, and each command
/// declares the groups that it needs.
final class StackArguments extends ArgumentGroup {
    private static final String STATE_PATH = "/terraform/state/";

    private final Argument<Path> folder =
            optionalParameter("DIR", "folder with the .tf files; the current one by default", Path.class);
    private final Argument<String> name = option("--name", "NAME", "name of the state; that of the folder by default");
    private final Argument<Integer> lockSeconds =
            option("--lock-timeout", "SECONDS", "how long to wait for the lock; 60 by default", 60);
    private final Argument<List<Path>> pluginDirs =
            repeatedOption("--plugin-dir", "DIR", "folder with providers, beside those of `tofu init`", Path.class);
    private final Argument<Map<String, String>> variables = mapOption("--var", "NAME=VALUE", "value of a variable");
    private final Argument<List<Path>> variableFiles =
            repeatedOption("--var-file", "FILE", "file with values of variables", Path.class);
    private final Argument<Integer> parallelism =
            option("--parallelism", "N", "resources at the same time; 10 by default", Parallelism.DEFAULT.total());
    private final Argument<Map<String, String>> providerLimits =
            mapOption("--provider-limit", "TYPE=N", "resources of one provider at the same time");
    private final Argument<Long> providerSeconds = option(
            "--provider-timeout",
            "SECONDS",
            "time limit of a call of a provider; 3600 by default",
            StackOptions.DEFAULT_PROVIDER_TIMEOUT.toSeconds());
    private final Argument<List<String>> targets =
            repeatedOption("--target", "ADDRESS", "only this resource or module, and what that requires");
    private final Argument<List<String>> replacements =
            repeatedOption("--replace", "ADDRESS", "replace this instance although it has not changed");
    private final Argument<Boolean> assumesNotCreated =
            flag("--assume-not-created", "the creations with an unknown outcome have left nothing behind");

    /// The parts of the arguments. A command declares some, and the others keep their defaults.
    enum Part {
        FOLDER,
        NAME,
        LOCK,
        PROVIDERS,
        TARGETS,
        REPLACEMENTS,
        ASSUMPTION
    }

    void declare(Arguments arguments, Part... parts) {
        Stream.of(parts).flatMap(this::argumentsOf).forEach(each -> each.declare(arguments));
    }

    private Stream<Argument<?>> argumentsOf(Part part) {
        return switch (part) {
            case FOLDER -> Stream.of(folder);
            case NAME -> Stream.of(folder, name);
            case LOCK -> Stream.of(lockSeconds);
            case PROVIDERS ->
                Stream.of(pluginDirs, variables, variableFiles, parallelism, providerLimits, providerSeconds);
            case TARGETS -> Stream.of(targets, assumesNotCreated);
            case REPLACEMENTS -> Stream.of(replacements);
            case ASSUMPTION -> Stream.of(assumesNotCreated);
        };
    }

    Path folder() {
        return folder.isPresent() ? folder.get() : Path.of(".");
    }

    String name() {
        return name.get().isEmpty()
                ? String.valueOf(folder().toAbsolutePath().normalize().getFileName())
                : name.get();
    }

    PlanOptions planOptions(boolean destroys) {
        return new PlanOptions(destroys, targets.get(), replacements.get(), assumesNotCreated.get());
    }

    /// Adds the variables and variable files of a saved plan to those on the command line. Rejects
    /// options that would change the plan.
    void use(SavedPlan saved) {
        if (!planOptions(false).equals(PlanOptions.normal())) {
            throw CommandFailure.misused(
                    "--target, --replace and --assume-not-created belong to `ctl stack plan --out`");
        }
        Map<String, String> all = new HashMap<>(saved.variables());
        all.putAll(variables.get());
        variables.set(all);
        variableFiles.set(Stream.concat(saved.variableFiles().stream().map(Path::of), variableFiles.get().stream())
                .toList());
    }

    StackBackend backend(Althing althing) {
        return new ClusterBackend(althing, name(), Duration.ofSeconds(Math.max(0, lockSeconds.get())));
    }

    Stack open(Althing althing, CommonOptions common) {
        Map<String, Integer> limits = new HashMap<>();
        providerLimits.get().forEach((type, limit) -> {
            if (!limit.matches("\\d{1,6}")) {
                throw CommandFailure.misused(
                        "--provider-limit takes the type of a provider and a number, such as local=2");
            }
            limits.put(type, Integer.valueOf(limit));
        });
        if (providerSeconds.get() < 1) {
            throw CommandFailure.misused("--provider-timeout must be at least 1");
        }
        Stack stack = Stack.openWith(
                new StackOptions(
                        folder(),
                        pluginDirs.get(),
                        variables.get(),
                        variableFiles.get(),
                        common.terminal().environment(),
                        new Parallelism(parallelism.get(), limits),
                        Duration.ofSeconds(providerSeconds.get()),
                        common::printNote),
                backend(althing),
                althing);
        Attribute address = stack.configuration().backendAddress().orElse(null);
        // Refuse to use a state other than the one that the backend block names: the plan would create everything a
        // second time.
        if (name.get().isEmpty()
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
