package io.althing.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Words that texts and identifiers must not use, read from `banned-words.txt`.
///
/// @param replacements what to write instead, by word
/// @param allowed beginnings of paths in which a word is allowed, by word
/// @param beginnings the first word of each phrase, because most lines contain none of them
record BannedWords(Map<String, String> replacements, Map<String, List<String>> allowed, Set<String> beginnings) {
    private static final Path LIST = Path.of("src/test/resources/banned-words.txt");
    private static final Pattern CHECKED = Pattern.compile(
            "(^|.*/)(althing|pom\\.xml|[^/]*\\.(java|kt|ts|tsx|sh|yaml|yml|md|json|proto|txt|script|html))");

    /// The list itself, generated files, and the inputs of fuzz tests.
    private static final Pattern EXEMPT = Pattern.compile("chaos\\.html|.*/(banned-words\\.txt|corpus/[^/]*)");

    static BannedWords read() throws IOException {
        return parse(Files.readAllLines(LIST));
    }

    static BannedWords parse(List<String> lines) {
        Map<String, String> replacements = new LinkedHashMap<>();
        Map<String, List<String>> allowed = new LinkedHashMap<>();
        for (String line : lines) {
            if (line.startsWith("allow ")) {
                int path = line.lastIndexOf(' ') + 1;
                allowed.computeIfAbsent(line.substring("allow ".length(), path - 1), _ -> new ArrayList<>())
                        .add(line.substring(path));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                String[] parts = line.split(" = ", 2);
                for (String word : parts[0].split(", ")) {
                    replacements.put(word, parts[1]);
                }
            }
        }
        Set<String> beginnings =
                replacements.keySet().stream().map(word -> word.split(" ")[0]).collect(Collectors.toSet());
        return new BannedWords(replacements, allowed, beginnings);
    }

    /// @param path of a file, relative to the checkout
    static boolean isChecked(String path) {
        return CHECKED.matcher(path).matches() && !EXEMPT.matcher(path).matches();
    }

    /// Returns the words of a line in lower case, also those within identifiers.
    private static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        int begin = 0;
        for (int i = 0; i < line.length(); i++) {
            boolean isEnd = !isLetter(line, i) || isUpper(line, i) && (!isUpper(line, i - 1) || isLower(line, i + 1));
            if (isEnd) {
                add(words, line, begin, i);
                begin = isLetter(line, i) ? i : i + 1;
            }
        }
        add(words, line, begin, line.length());
        return words;
    }

    private static void add(List<String> words, String line, int begin, int end) {
        if (begin < end) {
            words.add(line.substring(begin, end).toLowerCase(Locale.ROOT));
        }
    }

    private static boolean isLetter(String line, int at) {
        return isUpper(line, at) || isLower(line, at);
    }

    private static boolean isUpper(String line, int at) {
        return at >= 0 && line.charAt(at) >= 'A' && line.charAt(at) <= 'Z';
    }

    private static boolean isLower(String line, int at) {
        return at < line.length() && line.charAt(at) >= 'a' && line.charAt(at) <= 'z';
    }

    /// Returns a message for each banned word in a line.
    List<String> in(String path, String line) {
        List<String> split = words(line);
        if (split.stream().noneMatch(beginnings::contains)) {
            return List.of();
        }
        String words = " " + String.join(" ", split) + " ";
        List<String> findings = new ArrayList<>();
        replacements.forEach((word, replacement) -> {
            if (words.contains(" " + word + " ")
                    && allowed.getOrDefault(word, List.of()).stream().noneMatch(path::startsWith)) {
                findings.add("'" + word + "': write " + replacement);
            }
        });
        return findings;
    }
}
