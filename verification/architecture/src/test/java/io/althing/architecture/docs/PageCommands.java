package io.althing.architecture.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the commands in a page. docs/contribute/writing-docs.md describes the conventions.
final class PageCommands {
    private static final Pattern FENCE = Pattern.compile("( *)```(\\w*)");
    private static final Pattern MARKER =
            Pattern.compile("<!-- (not run|not run in this section|before|test)(?: on ([\\w ]+))?: (\\S.*) -->");
    private static final Pattern MACHINES = Pattern.compile("<!-- on ([\\w ]+) -->");
    private static final Pattern HEADING = Pattern.compile("(#+) .*");
    private static final Pattern INLINE = Pattern.compile("`([^`]+)`");
    private static final String PROMPT = "$ ";

    enum Use {
        /// Named in a sentence or a table, maybe without its arguments.
        MENTIONED,
        /// A whole command that is only parsed.
        SHOWN,
        RUN,
        /// A command in a comment, which only the test of an operator's page runs.
        HIDDEN,
        /// A block of YAML.
        SETTINGS
    }

    /// @param line from 1
    /// @param output the lines below a command with a prompt
    /// @param machine where the command runs; empty for the reader's own computer
    /// @param exemption the reason why the command is not run; empty if the page gives none
    record Command(int line, String text, Use use, List<String> output, String machine, String exemption) {
        Command withText(String newText, List<String> newOutput) {
            return new Command(line, newText, use, newOutput, machine, exemption);
        }
    }

    private final List<String> lines;
    private final List<Command> commands = new ArrayList<>();
    private int at;
    private int headingLevel;
    private String blockExemption = "";
    private String sectionExemption = "";
    private String blockMachines = "";

    /// The level of the heading of the section that is not run; 0 for none.
    private int skippedLevel;

    private PageCommands(String page) {
        this.lines = page.lines().toList();
    }

    static List<Command> of(String page) {
        PageCommands reader = new PageCommands(page);
        while (reader.at < reader.lines.size()) {
            reader.readNext();
        }
        return reader.commands;
    }

    private void readNext() {
        String line = lines.get(at);
        Matcher fence = FENCE.matcher(line);
        Matcher marker = MARKER.matcher(line.strip());
        Matcher machines = MACHINES.matcher(line.strip());
        Matcher heading = HEADING.matcher(line);
        if (line.isBlank()) {
            at++;
        } else if (fence.matches()) {
            int end = find(at + 1, " *```");
            if (fence.group(2).matches("|sh|bash|console")) {
                at++;
                readBlock(end, fence.group(1).length());
            } else if (fence.group(2).equals("yaml")) {
                String text = String.join("\n", lines.subList(at + 1, end)).stripIndent();
                addBlock(List.of(new Command(at + 1, text, Use.SETTINGS, List.of(), "", exemption())));
            }
            at = end + 1;
        } else if (machines.matches()) {
            at++;
            blockMachines = machines.group(1);
        } else if (marker.matches()) {
            at++;
            readMarker(marker.group(1), Objects.toString(marker.group(2), ""), marker.group(3));
        } else if (line.startsWith("    ")) {
            readBlock(
                    find(at, " {0,3}\\S.*"), line.length() - line.stripLeading().length());
        } else {
            if (heading.matches()) {
                headingLevel = heading.group(1).length();
                skippedLevel = headingLevel <= skippedLevel ? 0 : skippedLevel;
            }
            readParagraph(find(at + 1, " *(```.*|<!--.*)?"));
        }
    }

    private void readMarker(String kind, String machines, String text) {
        switch (kind) {
            case "before" -> add(List.of(new Command(at, text, Use.RUN, List.of(), "", "")), machines);
            case "test" -> add(List.of(new Command(at, text, Use.HIDDEN, List.of(), "", "")), machines);
            case "not run" -> blockExemption = text;
            default -> {
                skippedLevel = Math.max(1, headingLevel);
                sectionExemption = text;
            }
        }
    }

    private String exemption() {
        return skippedLevel == 0 ? blockExemption : sectionExemption;
    }

    /// Adds a block once for each of its machines, and forgets the comments that preceded it.
    private void addBlock(List<Command> block) {
        add(block, blockMachines);
        blockMachines = "";
        blockExemption = "";
    }

    private void add(List<Command> block, String machines) {
        for (String machine : machines.split(" ", -1)) {
            block.forEach(each ->
                    commands.add(new Command(each.line, each.text, each.use, each.output, machine, each.exemption)));
        }
    }

    /// Returns the first line from `from` on that matches, or the end of the page.
    private int find(int from, String pattern) {
        int found = from;
        while (found < lines.size() && !lines.get(found).matches(pattern)) {
            found++;
        }
        return found;
    }

    private void readParagraph(int end) {
        String paragraph = String.join("\n", lines.subList(at, end));
        INLINE.matcher(paragraph).results().forEach(code -> {
            int line = at + (int) paragraph.substring(0, code.end()).lines().count();
            String text = code.group(1).replace("\\|", "|").replaceAll("\\s+", " ");
            commands.add(new Command(line, text, Use.MENTIONED, List.of(), "", ""));
        });
        at = end;
    }

    private void readBlock(int end, int indent) {
        List<Command> block = new ArrayList<>();
        boolean hasPrompt = false;
        while (at < end) {
            int number = at + 1;
            String text = next(indent);
            boolean isPrompt = text.startsWith(PROMPT);
            if (hasPrompt && !isPrompt) {
                block.getLast().output().add(text);
                continue;
            }
            hasPrompt = isPrompt;
            while (at < end && ShellWords.continues(text)) {
                text += "\n" + next(indent);
            }
            Use use = isPrompt && exemption().isEmpty() ? Use.RUN : Use.SHOWN;
            String command = text.substring(isPrompt ? PROMPT.length() : 0);
            block.add(new Command(number, command, use, new ArrayList<>(), "", exemption()));
        }
        addBlock(block);
    }

    private String next(int indent) {
        return lines.get(at++).replaceFirst("^ {0," + indent + "}", "");
    }
}
