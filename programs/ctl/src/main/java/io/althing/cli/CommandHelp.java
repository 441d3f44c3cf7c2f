package io.althing.cli;

import io.althing.api.mapping.PackagedFiles;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.terminal.Terminal;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Builds the help text of one command from its own options and its examples in `examples.txt`.
public final class CommandHelp {
    private static final int GROUP_EXAMPLES_MAX = 3;

    private final CommandSpec common;

    public CommandHelp(Terminal terminal) {
        this.common = Arguments.specOf(new CommonOptions(terminal));
    }

    /// Prints the help text if the arguments ask for it, and otherwise runs the command.
    static int printOrRun(Terminal terminal, ParseResult parsed) {
        for (CommandLine command : parsed.asCommandLineList()) {
            if (command.isUsageHelpRequested()) {
                terminal.out().print(new CommandHelp(terminal).text(command));
                return 0;
            }
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    /// Returns the help text for the options that all cluster commands share.
    String commonOptions() {
        common.usageMessage().sortOptions(false);
        return new CommandLine.Help(common, CommandLine.Help.defaultColorScheme(Ansi.OFF)).optionList();
    }

    /// Returns the options of a command without `--help` and the common ones.
    public List<OptionSpec> ownOptions(CommandSpec command) {
        Set<String> shared = hasCommonOptions(command) ? common.optionsMap().keySet() : Set.of("--help");
        return command.options().stream()
                .filter(option -> !shared.contains(option.longestName()))
                .toList();
    }

    /// Returns whether a command has all the common options. Having only some does not count,
    /// because a command such as `context set` reuses their names for options of its own.
    private boolean hasCommonOptions(CommandSpec command) {
        return command.optionsMap().keySet().containsAll(common.optionsMap().keySet());
    }

    private String text(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        boolean hasCommonOptions = hasCommonOptions(spec);
        // Remove the common options only for the help text. Declaring them as hidden would also drop them from
        // shell completion.
        List<OptionSpec> own = ownOptions(spec);
        List.copyOf(spec.options()).stream().filter(each -> !own.contains(each)).forEach(spec::remove);
        spec.usageMessage().sortOptions(false).sortSynopsis(false);
        StringBuilder text = new StringBuilder(command.getUsageMessage(Ansi.OFF));
        List<String> examples = examples(spec);
        if (!examples.isEmpty()) {
            text.append(examples.size() == 1 ? "\nExample:\n" : "\nExamples:\n");
            examples.forEach(each -> text.append("  ").append(each).append('\n'));
        }
        if (hasCommonOptions) {
            text.append("\n`althing ctl help options` lists the common options, such as --endpoints.\n");
        }
        return text.toString();
    }

    /// Returns the examples of a command. A group that has no examples of its own gets one from
    /// each of its first subcommands.
    private static List<String> examples(CommandSpec command) {
        List<String> all = allExamples();
        List<String> own = examples(command, all).toList();
        if (!own.isEmpty()) {
            return own;
        }
        return command.subcommands().values().stream()
                .distinct()
                .flatMap(each -> examples(each.getCommandSpec()).stream().limit(1))
                .limit(GROUP_EXAMPLES_MAX)
                .toList();
    }

    private static Stream<String> examples(CommandSpec command, List<String> all) {
        String name = command.qualifiedName();
        return all.stream()
                .filter(each -> (each + " ").startsWith(name + " "))
                .filter(each -> command.subcommands().keySet().stream()
                        .noneMatch(below -> (each + " ").startsWith(name + " " + below + " ")));
    }

    private static List<String> allExamples() {
        return PackagedFiles.text(CommandHelp.class, "examples.txt")
                .lines()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> "althing ctl " + line)
                .toList();
    }
}
