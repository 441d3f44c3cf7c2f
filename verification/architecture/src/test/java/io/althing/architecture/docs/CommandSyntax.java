package io.althing.architecture.docs;

import io.althing.agent.drift.DriftOptions;
import io.althing.agent.node.NodeOptions;
import io.althing.cli.Cli;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

/// Gives command lines to the parsers of the program, without running them.
final class CommandSyntax {
    private static final Pattern LAUNCHER = Pattern.compile("(\\./|bin/)?althing");
    private static final String OMITTED = "…|\\.\\.\\.";
    private static final String PLACEHOLDER = "[A-Z][A-Z_]*|\\$.*";

    /// The errors of `serve` that neither omitted flags nor absent files can cause.
    private static final String SYNTAX_ERROR = "(unknown|unexpected|flag) .*|.* is not supported: .*";

    private static final Map<String, String> TOOL_PARSERS = Map.of(
            "bench", "io.althing.bench.BenchOptions",
            "chaos", "io.althing.chaos.ChaosOptions",
            "sim", "io.althing.simulation.command.SimulationOptions");

    private final Cli cli = Ctl.withoutCluster().cli();
    private final String launcherHelp;
    private final List<String> testClasses;

    CommandSyntax() throws IOException {
        launcherHelp = ChildProgram.of(Page.CHECKOUT.resolve("althing"), "help")
                .separateErrors()
                .run()
                .output();
        testClasses = Page.files("Test.java").stream()
                .map(file -> file.getFileName().toString().replace(".java", ""))
                .toList();
    }

    /// Returns the words after `althing`; nothing for the command of another program.
    static Optional<List<String>> arguments(List<String> words) {
        if (words.size() > 1 && LAUNCHER.matcher(words.getFirst()).matches()) {
            return Optional.of(words.subList(1, words.size()));
        }
        return Optional.of(words)
                .filter(_ -> words.size() > 1 && words.getFirst().equals("ctl"));
    }

    /// Returns what is wrong with the words after `althing`.
    ///
    /// @param isMention whether required arguments may be missing
    Optional<String> error(List<String> arguments, boolean isMention) {
        String command = arguments.getFirst();
        List<String> given = arguments.subList(1, arguments.size());
        boolean isPartial = isMention || given.stream().anyMatch(word -> word.matches(OMITTED));
        List<String> words = given.stream()
                .map(word -> word.replaceAll("^\\[|]$", ""))
                .filter(word -> !word.matches(OMITTED))
                .map(word -> word.matches(PLACEHOLDER) && !command.equals("test") ? "1" : word)
                .toList();
        try {
            if (words.isEmpty() || isHelp(words)) {
                checkLauncher(command, List.of());
            } else if (command.equals("ctl")) {
                parseCtl(words, isPartial);
            } else if (command.equals("serve")) {
                parseServe(words, isMention);
            } else if (command.equals("agent") && !isPartial && words.contains("--workers")) {
                parse("io.althing.tasks.cluster.WorkerAgent", words);
            } else if (command.equals("agent") && !isPartial) {
                parse(
                        NodeOptions.isSelected(words)
                                ? NodeOptions.class.getName()
                                : DriftOptions.isSelected(words)
                                        ? DriftOptions.class.getName()
                                        : "io.althing.agent.AgentOptions",
                        words,
                        Map.of());
            } else if (command.equals("chaos") && words.contains("--soak")) {
                parse("io.althing.chaos.SoakOptions", words);
            } else if (TOOL_PARSERS.containsKey(command)
                    && (command.equals("bench") || words.getFirst().startsWith("-"))
                    && !isMention) {
                parse(TOOL_PARSERS.get(command), words);
            } else {
                checkLauncher(command, words);
            }
            return Optional.empty();
        } catch (ParameterException | IllegalArgumentException e) {
            return Optional.of(e.getMessage());
        }
    }

    /// Whether the words ask for the help text, also for that of any command.
    private static boolean isHelp(List<String> words) {
        return String.join(" ", words).matches("help( \\w+)?|(1 )?--help|--help \\w+");
    }

    private void parseCtl(List<String> words, boolean isPartial) {
        try {
            CommandLine last = cli.parse(words).asCommandLineList().getLast();
            boolean isWhole = last.getCommand() instanceof Callable<?> || last.isUsageHelpRequested();
            if (!isPartial && !isWhole) {
                throw new IllegalArgumentException("a command of this group is missing");
            }
        } catch (MissingParameterException e) {
            if (!isPartial) {
                throw e;
            }
            List<String> unknown = e.getCommandLine().getUnmatchedArguments();
            if (!unknown.isEmpty()) {
                throw new IllegalArgumentException("unknown arguments " + unknown, e);
            }
        }
    }

    private static void parseServe(List<String> words, boolean isMention) {
        try {
            ServerConfig.of(words);
        } catch (UsageException e) {
            e.getMessage()
                    .lines()
                    .filter(line -> line.matches(SYNTAX_ERROR) && !(isMention && line.endsWith("needs a value")))
                    .findFirst()
                    .ifPresent(line -> {
                        throw new IllegalArgumentException(line, e);
                    });
        }
    }

    /// Calls the method `parse` of a class, which only its own package needs otherwise.
    private static void parse(String type, Object... arguments) {
        try {
            Method parse = arguments.length == 1
                    ? Class.forName(type).getDeclaredMethod("parse", List.class)
                    : Class.forName(type).getDeclaredMethod("parse", List.class, Map.class);
            parse.setAccessible(true);
            parse.invoke(null, arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(e.getCause().getMessage(), e);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type + " has no parser", e);
        }
    }

    /// The launcher acts while it reads its arguments, so they are compared with its help text.
    private void checkLauncher(String command, List<String> words) {
        Matcher lines =
                Pattern.compile("(?m)^  " + Pattern.quote(command) + "\\s.*").matcher(launcherHelp);
        List<String> usage = lines.results()
                .flatMap(line -> Pattern.compile("[^\\w-]+").splitAsStream(line.group()))
                .toList();
        if (usage.isEmpty()) {
            throw new IllegalArgumentException("the launcher has no command " + command);
        }
        boolean hasOwnHelp = command.equals("agent") || TOOL_PARSERS.containsKey(command);
        for (int i = 0; i < words.size() && !hasOwnHelp; i++) {
            String word = words.get(i).split("=", 2)[0];
            if (word.startsWith("--") && !usage.contains(word)) {
                throw new IllegalArgumentException("the help of " + command + " has no " + word);
            }
            if (command.equals("test") && word.equals("--only") && i + 1 < words.size()) {
                checkTests(words.get(i + 1));
            }
        }
    }

    private void checkTests(String names) {
        for (String each : names.split(",", -1)) {
            String name = each.split("#", 2)[0];
            if (name.endsWith("Test") && !testClasses.contains(name)) {
                throw new IllegalArgumentException("there is no test " + name);
            }
        }
    }
}
