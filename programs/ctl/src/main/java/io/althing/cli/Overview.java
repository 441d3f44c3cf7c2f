package io.althing.cli;

import io.althing.api.mapping.PackagedFiles;
import io.althing.cli.command.Subcommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// Builds the texts of `ctl help`, which group the commands by the topics in `help.txt`. It does not
/// use picocli for the lists, because building and formatting picocli's model of all commands takes
/// longer than starting the JVM.
final class Overview {
    private static final int WIDTH = 80;
    private static final int NAME_WIDTH = 22;
    private static final String USAGE = "Usage: althing ctl COMMAND [OPTIONS]\n";

    private static final String HOW_TO_SEE_MORE = """

        Give --endpoints HOST:PORT for a cluster other than that of `up`. To see more:
          althing ctl COMMAND --help   the options of a command, and examples
          althing ctl help TOPIC       all commands of a topic, such as diagnose
          althing ctl help options     the options of all commands, and the exit codes
          althing ctl help all         all topics and options
        """;

    private final Map<String, Subcommand> commands = new LinkedHashMap<>();
    private final List<Topic> topics = new ArrayList<>();
    private final Supplier<String> commonOptions;

    /// @param summaries the summary for each list of names that has a line in the first help
    /// @param others the commands that the first help only names
    private record Topic(String name, String title, Map<List<String>, String> summaries, List<String> others) {
        Topic(String name, String title) {
            this(name, title, new LinkedHashMap<>(), new ArrayList<>());
        }

        List<String> commands() {
            List<String> all = new ArrayList<>();
            summaries.keySet().forEach(all::addAll);
            all.addAll(others);
            return all;
        }
    }

    Overview(List<Subcommand> all, Supplier<String> commonOptions) {
        this.commonOptions = commonOptions;
        all.forEach(each -> commands.put(each.name(), each));
        PackagedFiles.text(Overview.class, "help.txt").lines().forEach(this::read);
        var rest = new Topic("other", "Other commands");
        rest.others.addAll(commands.keySet());
        topics.forEach(topic -> rest.others.removeAll(topic.commands()));
        if (!rest.others.isEmpty()) {
            topics.add(rest);
        }
    }

    private void read(String line) {
        if (line.startsWith("[")) {
            String[] parts = line.substring(1).split("] ", 2);
            topics.add(new Topic(parts[0], parts[1]));
        } else if (!line.isEmpty() && !line.startsWith("#")) {
            String[] parts = line.split(": ", 2);
            // A program that embeds the command line may lack the commands for a member's files.
            List<String> names = new ArrayList<>(List.of(parts[0].split(",? ")));
            names.retainAll(commands.keySet());
            if (parts.length == 1) {
                topics.getLast().others.addAll(names);
            } else if (!names.isEmpty()) {
                topics.getLast().summaries.put(names, parts[1]);
            }
        }
    }

    /// Returns the text of `ctl help`, which names all commands and explains the most common ones.
    String first() {
        StringBuilder out = new StringBuilder(USAGE);
        for (Topic topic : topics) {
            out.append("\n" + topic.title + " (help " + topic.name + "):\n");
            topic.summaries.forEach((names, summary) -> row(out, String.join(", ", names), summary));
            if (!topic.others.isEmpty()) {
                wrap(out, topic.summaries.isEmpty() ? " " : "  also", String.join(", ", topic.others));
            }
        }
        return out.append(HOW_TO_SEE_MORE).toString();
    }

    /// Returns the text of `ctl help NAME`, or nothing if there is no such topic.
    Optional<String> of(String name) {
        StringBuilder out = new StringBuilder(USAGE);
        boolean isAll = name.equals("all");
        for (Topic topic : topics) {
            if (isAll || topic.name.equals(name)) {
                out.append("\n" + topic.title + ":\n");
                topic.commands().stream()
                        .map(commands::get)
                        .forEach(
                                each -> row(out, each.name(), each.description().getFirst()));
            }
        }
        if (isAll || name.equals("options")) {
            out.append("\nCommon options of the commands for a cluster, before or after the command:\n");
            out.append(commonOptions.get());
            out.append("\nExit codes: 0 success; 1 not found, refused or failed; 2 wrong usage.\n");
        }
        return out.length() == USAGE.length()
                ? Optional.empty()
                : Optional.of(out + "\n`althing ctl COMMAND --help` shows the options of a command, and examples.\n");
    }

    private static void row(StringBuilder out, String name, String text) {
        wrap(out, "  " + name + " ".repeat(Math.max(1, NAME_WIDTH - 2 - name.length())), text);
    }

    /// Appends the start of a line and a word-wrapped text. Further lines begin below that text.
    private static void wrap(StringBuilder out, String start, String text) {
        int column = start.length();
        out.append(start);
        for (String word : text.split(" ")) {
            if (column + 1 + word.length() > WIDTH) {
                out.append('\n').append(" ".repeat(start.length()));
                column = start.length();
            }
            out.append(' ').append(word);
            column += 1 + word.length();
        }
        out.append('\n');
    }
}
