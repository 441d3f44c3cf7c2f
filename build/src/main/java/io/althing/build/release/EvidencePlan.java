package io.althing.build.release;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The content of [#FILE], which also describes its format.
record EvidencePlan(List<Part> parts, List<Count> counts) {
    static final String FILE = "verification/evidence/parts.txt";

    /// One command of a campaign.
    ///
    /// @param needs the programs and the `$VARIABLES` without which the command cannot run, and each
    ///     `!folder/` whose code it does not load
    record Part(String name, List<String> needs, String command) {
        String campaign() {
            return name.replaceFirst("/.*", "");
        }

        boolean isSelectedBy(String word) {
            return name.equals(word) || campaign().equals(word);
        }

        boolean ignores(String path) {
            return needs.stream().anyMatch(("!" + path)::startsWith);
        }

        List<String> missing() {
            return needs.stream()
                    .filter(need -> !need.startsWith("!") && !isPresent(need))
                    .toList();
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
        var plan = new EvidencePlan(new ArrayList<>(), new ArrayList<>());
        for (String line : Files.readAllLines(checkout.resolve(FILE))) {
            String[] sides = line.split(" = ", 2);
            List<String> words = List.of(sides[0].split(" +"));
            if (line.matches("part [a-z\\d/-]+ .*= .+")) {
                plan.parts.add(new Part(words.get(1), words.subList(2, words.size()), sides[1]));
            } else if (line.matches("count [a-z ]+ = .+")) {
                plan.counts.add(new Count(sides[0].replaceFirst("count ", ""), Pattern.compile(sides[1])));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                throw new IOException(FILE + " has a line that is neither a part nor a count: " + line);
            }
        }
        return plan;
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
