package io.althing.architecture.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits a line of a shell into commands and their words. Nothing is expanded.
final class ShellWords {
    private static final String QUOTED = "'([^']*)'|\"((?:[^\"\\\\]++|\\\\.)*+)\"";
    private static final String WORD = "(?:" + QUOTED + "|[^\\s'\"|;&()<>])++";
    private static final Pattern TOKEN =
            Pattern.compile("(?s)(?<comment>#[^\\n]*)|(?<end>[$<]?\\(|[|;&)\\n])|(?<redirection>\\d?[<>]+&?-? *" + WORD
                    + ")|(?<word>" + WORD + ")|(?<open>['\"])");

    private ShellWords() {}

    /// Returns the simple commands without comments, redirections and assignments of variables.
    static List<List<String>> commands(String line) {
        List<List<String>> commands = new ArrayList<>(List.of(new ArrayList<>()));
        Matcher token = TOKEN.matcher(line.replace("\\\n", " "));
        while (token.find()) {
            String word = token.group("word");
            if (token.group("end") != null) {
                commands.add(new ArrayList<>());
            } else if (word != null && !(commands.getLast().isEmpty() && word.matches("(?s)\\w+=.*|do|then|sudo"))) {
                commands.getLast().add(word.replaceAll("(?s)" + QUOTED, "$1$2"));
            }
        }
        return commands.stream().filter(words -> !words.isEmpty()).toList();
    }

    /// Whether a shell would read the next line as a part of this command.
    static boolean continues(String command) {
        Matcher document = Pattern.compile("<<-? *['\"]?(\\w+)").matcher(command);
        if (document.find()) {
            return !command.endsWith("\n" + document.group(1));
        }
        return command.endsWith("\\")
                || TOKEN.matcher(command).results().anyMatch(token -> token.group("open") != null);
    }
}
