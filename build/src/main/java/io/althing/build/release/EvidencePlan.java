package io.althing.build.release;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The content of [#FILE], which also describes its format.
///
/// @param shared the modules in which a small fix needs only a pass of [#SLICES]
/// @param critical the modules to which that never applies, even if they are inside a shared one
record EvidencePlan(List<Part> parts, List<Count> counts, ModulePaths shared, ModulePaths critical) {
    static final String FILE = "verification/evidence/parts.txt";

    /// The name of the part that runs the short slices of all judges.
    static final String SLICES = "slices";

    /// Some modules, given as the beginnings of the paths of their files.
    record ModulePaths(List<String> prefixes) {
        static final ModulePaths ALL = new ModulePaths(List.of(""));

        boolean contains(String path) {
            return prefixes.stream().anyMatch(path::startsWith);
        }
    }

    /// One command of a campaign.
    ///
    /// @param isRequired whether a release needs a pass. The other parts run every night.
    /// @param modules the code that the result depends on
    /// @param needs the programs and the `$VARIABLES` without which the command cannot run
    record Part(String name, boolean isRequired, ModulePaths modules, List<String> needs, String command) {
        String campaign() {
            return name.replaceFirst("/.*", "");
        }

        List<String> missing() {
            return needs.stream().filter(need -> !isPresent(need)).toList();
        }

        private static boolean isPresent(String need) {
            return need.startsWith("$")
                    ? System.getenv(need.substring(1)) != null
                    : Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                            .anyMatch(folder -> Files.isExecutable(Path.of(folder, need)));
        }
    }

    record Count(String name, Pattern pattern) {}

    static EvidencePlan read(Path checkout) throws IOException {
        List<Part> parts = new ArrayList<>();
        List<Count> counts = new ArrayList<>();
        Map<String, List<String>> named = new HashMap<>(Map.of("shared", List.of(), "critical", List.of()));
        for (String line : Files.readAllLines(checkout.resolve(FILE))) {
            String[] sides = line.split(" = ", 2);
            List<String> words = List.of(sides[0].split(" +"));
            if (line.matches("(required|nightly) [a-z\\d/-]+ .*= .+")) {
                parts.add(part(words, sides[1], named));
            } else if (line.matches("modules [a-z]+ = .+")) {
                named.put(words.get(1), expand(List.of(sides[1].split(" +")), named));
            } else if (line.matches("count [a-z ]+ = .+")) {
                counts.add(new Count(sides[0].replaceFirst("count ", ""), Pattern.compile(sides[1])));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                throw new IOException(FILE + " has a line of an unknown kind: " + line);
            }
        }
        return new EvidencePlan(
                parts,
                counts,
                new ModulePaths(expand(List.of("@shared"), named)),
                new ModulePaths(expand(List.of("@critical"), named)));
    }

    private static Part part(List<String> words, String command, Map<String, List<String>> named) throws IOException {
        List<String> modules = new ArrayList<>();
        List<String> needs = new ArrayList<>();
        for (String word : words.subList(2, words.size())) {
            (word.startsWith("@") || word.contains("/") ? modules : needs).add(word);
        }
        return new Part(
                words.get(1),
                words.getFirst().equals("required"),
                modules.isEmpty() ? ModulePaths.ALL : new ModulePaths(expand(modules, named)),
                needs,
                command);
    }

    /// Replaces each `@NAME` by its paths.
    private static List<String> expand(List<String> words, Map<String, List<String>> named) throws IOException {
        List<String> paths = new ArrayList<>();
        for (String word : words) {
            List<String> expanded = word.startsWith("@") ? named.get(word.substring(1)) : List.of(word);
            if (expanded == null) {
                throw new IOException(FILE + " uses " + word + " before a line has named these modules.");
            }
            paths.addAll(expanded);
        }
        return paths;
    }

    /// Returns the required parts, or the nightly ones.
    List<Part> parts(boolean areRequired) {
        return parts.stream().filter(part -> part.isRequired == areRequired).toList();
    }

    /// Returns the parts that a user has asked for. The name of a part selects it whatever its kind is.
    ///
    /// @param names the names of campaigns and parts, or none for all parts of the kind
    List<Part> select(List<String> names, boolean areRequired) throws IOException {
        List<Part> selected = new ArrayList<>();
        for (String name : names) {
            List<Part> found = parts.stream()
                    .filter(part -> part.name.equals(name)
                            || (part.isRequired == areRequired
                                    && part.campaign().equals(name)))
                    .toList();
            if (found.isEmpty()) {
                throw new IOException("'%s' is no part, and no campaign with %s parts. %s lists them."
                        .formatted(name, areRequired ? "required" : "nightly", FILE));
            }
            selected.addAll(found);
        }
        return names.isEmpty() ? parts(areRequired) : selected;
    }

    /// Returns the counts in the output of a part, without those that are 0.
    Map<String, Long> count(Stream<String> output) {
        Map<String, Long> sums = new LinkedHashMap<>();
        output.forEach(line -> {
            for (Count count : counts) {
                Matcher match = count.pattern.matcher(line);
                if (match.find()) {
                    long number = match.groupCount() == 0
                            ? 1
                            : Long.parseLong(match.group(1).replace(",", ""));
                    sums.merge(count.name, number, Long::sum);
                }
            }
        });
        sums.values().removeIf(sum -> sum == 0);
        return sums;
    }
}
