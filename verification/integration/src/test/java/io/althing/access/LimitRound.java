package io.althing.access;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A section of `team-limits.txt`, which runs on a cluster of its own. That file explains the steps.
record LimitRound(String name, String flagsText, List<Step> steps) {
    private static final Pattern STEP =
            Pattern.compile("(?:(\\w+\\.\\S+) )?(\\w+)(?: (\\d+))? ?(\\S*) ?(.*?)(?: ?~ (.*))?");

    /// @param limit the constant, or null
    /// @param subject the protocol of the request, or the part of the member
    /// @param expected a regular expression, or null
    record Step(String limit, String verb, int count, String subject, String request, String expected) {
        static Step parse(String line) {
            Matcher parts = STEP.matcher(line);
            if (!parts.matches()) {
                throw new AssertionError(line);
            }
            int count = parts.group(3) == null ? 1 : Integer.parseInt(parts.group(3));
            return new Step(parts.group(1), parts.group(2), count, parts.group(4), parts.group(5), parts.group(6));
        }

        boolean isExpected(String text) {
            return Pattern.compile(expected).matcher(text).find();
        }

        boolean accepts(Wire.Reply reply) {
            return expected == null ? reply.isOk() : isExpected(reply.text());
        }

        @Override
        public String toString() {
            return limit == null ? "%s %s %.80s".formatted(verb, subject, request) : limit;
        }
    }

    /// Returns all rounds, or those whose names match the system property `althing.rounds`.
    static Stream<LimitRound> selected() throws IOException {
        List<LimitRound> rounds = new ArrayList<>();
        for (String line : AccessMatrixTest.lines("team-limits.txt")) {
            if (line.startsWith("[")) {
                String[] parts = line.substring(1).split("]", 2);
                rounds.add(new LimitRound(parts[0], parts[1], new ArrayList<>()));
            } else if (!line.matches("\\S+ unfilled .*")) {
                rounds.getLast().steps.add(Step.parse(line));
            }
        }
        return rounds.stream().filter(round -> round.name.matches(System.getProperty("althing.rounds", ".*")));
    }

    List<String> flags(int recursorPort) {
        return Stream.of(flagsText
                        .replace("$recursor", "127.0.0.1:" + recursorPort)
                        .split(" "))
                .filter(flag -> !flag.isEmpty())
                .toList();
    }

    @Override
    public String toString() {
        return name;
    }
}
