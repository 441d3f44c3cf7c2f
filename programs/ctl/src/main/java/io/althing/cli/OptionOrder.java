package io.althing.cli;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.terminal.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/// Accepts the common options before a command too, as etcdctl does: `--endpoints X member list`
/// and `member --endpoints X list` become `member list --endpoints X`.
final class OptionOrder {
    private final Terminal terminal;

    /// The common options by name. The map is filled lazily, when the first option is seen.
    private Map<String, OptionSpec> common = Map.of();

    OptionOrder(Terminal terminal) {
        this.terminal = terminal;
    }

    /// Returns how many arguments the common option at the start of `arguments` occupies, including
    /// its value. Returns 0 if the first argument is not a common option.
    private int length(List<String> arguments) {
        String first = arguments.getFirst();
        if (!first.startsWith("-")) {
            return 0;
        }
        if (common.isEmpty()) {
            common = Arguments.specOf(new CommonOptions(terminal)).optionsMap();
        }
        OptionSpec option = common.get(first.split("=", 2)[0]);
        if (option == null) {
            return 0;
        }
        boolean isValueNext = option.arity().max() > 0 && !first.contains("=");
        return isValueNext ? Math.min(2, arguments.size()) : 1;
    }

    /// Returns the index of the command's first word, or the number of arguments if there is no
    /// command.
    int commandAt(List<String> arguments) {
        int at = 0;
        while (at < arguments.size()) {
            int length = length(arguments.subList(at, arguments.size()));
            if (length == 0) {
                return at;
            }
            at += length;
        }
        return at;
    }

    /// Returns the same arguments with the words of the command first. Omits the options before an
    /// unknown command, so that the error is about the command.
    List<String> commandFirst(CommandLine root, List<String> arguments) {
        List<String> words = new ArrayList<>();
        List<String> options = new ArrayList<>();
        CommandLine command = root;
        int at = 0;
        while (at < arguments.size() && !command.getSubcommands().isEmpty()) {
            CommandLine next = command.getSubcommands().get(arguments.get(at));
            int length = next == null ? length(arguments.subList(at, arguments.size())) : 1;
            if (length == 0) {
                break;
            }
            (next == null ? options : words).addAll(arguments.subList(at, at + length));
            command = next == null ? command : next;
            at += length;
        }
        if (!words.isEmpty()) {
            words.addAll(options);
        }
        words.addAll(arguments.subList(at, arguments.size()));
        return words;
    }
}
