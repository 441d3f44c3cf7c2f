package io.althing.architecture.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the commands in a page. docs/contribute/writing-docs.md describes the conventions.
final class PageCommands {
    private static final Pattern FENCE = Pattern.compile("( *)```(\\w*)");
    private static final Pattern MARKER = Pattern.compile("<!-- (not run|not run in this section|before): (\\S.*) -->");
    private static final Pattern HEADING = Pattern.compile("(#+) .*");
    private static final Pattern INLINE = Pattern.compile("`([^`]+)`");
    private static final String PROMPT = "$ ";

    enum Use {
        /// Named in a sentence or a table, maybe without its arguments.
        MENTIONED,
        /// A whole command that is only parsed.
        SHOWN,
        RUN
    }

    /// @param line from 1
    /// @param output the lines below a command with a prompt
    record Command(int line, String text, Use use, List<String> output) {}

    private final List<String> lines;
    private final List<Command> commands = new ArrayList<>();
    private int at;
    private int headingLevel;
    private boolean isBlockSkipped;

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
        Matcher heading = HEADING.matcher(line);
        if (line.isBlank()) {
            at++;
        } else if (fence.matches()) {
            int end = find(at + 1, " *```");
            if (fence.group(2).matches("|sh|bash|console")) {
                at++;
                readBlock(end, fence.group(1).length());
            }
            at = end + 1;
        } else if (marker.matches()) {
            at++;
            switch (marker.group(1)) {
                case "before" -> commands.add(new Command(at, marker.group(2), Use.RUN, List.of()));
                case "not run" -> isBlockSkipped = true;
                default -> skippedLevel = Math.max(1, headingLevel);
            }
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
            commands.add(new Command(line, text, Use.MENTIONED, List.of()));
        });
        at = end;
    }

    private void readBlock(int end, int indent) {
        boolean hasPrompt = false;
        while (at < end) {
            int number = at + 1;
            String text = next(indent);
            boolean isPrompt = text.startsWith(PROMPT);
            if (hasPrompt && !isPrompt) {
                commands.getLast().output().add(text);
                continue;
            }
            hasPrompt = isPrompt;
            while (at < end && ShellWords.continues(text)) {
                text += "\n" + next(indent);
            }
            Use use = isPrompt && !isBlockSkipped && skippedLevel == 0 ? Use.RUN : Use.SHOWN;
            commands.add(new Command(number, text.substring(isPrompt ? PROMPT.length() : 0), use, new ArrayList<>()));
        }
        isBlockSkipped = false;
    }

    private String next(int indent) {
        return lines.get(at++).replaceFirst("^ {0," + indent + "}", "");
    }
}
