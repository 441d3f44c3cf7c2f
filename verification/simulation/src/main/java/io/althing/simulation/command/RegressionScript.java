package io.althing.simulation.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A checked-in script that reproduces a fixed bug, or a mutant (a deliberate bug) that few seeds
/// find.
///
/// @param name the name of the script's file
record RegressionScript(String name, String text) {
    private static final String FOLDER = "verification/simulation/src/test/scripts";
    private static final int VARIANTS = 40;
    private static final Pattern SEED = Pattern.compile("(?m)^seed (\\d+)$");
    private static final Pattern MUTANT = Pattern.compile("With the mutant (\\S+) it fails");

    /// Reads all regression scripts, sorted by name.
    ///
    /// @param sources the root of the source tree
    static List<RegressionScript> all(Path sources) throws IOException {
        List<RegressionScript> scripts = new ArrayList<>();
        try (Stream<Path> files = Files.list(sources.resolve(FOLDER))) {
            for (Path file : files.sorted().toList()) {
                scripts.add(new RegressionScript(file.getFileName().toString(), Files.readString(file)));
            }
        }
        return scripts;
    }

    /// Returns the names of the mutants that make this script fail, according to the script's
    /// comment.
    List<String> mutants() {
        return MUTANT.matcher(text).results().map(found -> found.group(1)).toList();
    }

    /// Returns copies of the script with its own seed and with the following seeds. A change of the
    /// code can shift the timing of events, so that the bug appears only with another seed.
    List<String> variants() {
        Matcher seed = SEED.matcher(text);
        if (!seed.find()) {
            throw new IllegalArgumentException(name + " has no line 'seed NUMBER'");
        }
        long first = Long.parseLong(seed.group(1));
        return LongStream.range(first, first + VARIANTS)
                .mapToObj(next -> seed.replaceFirst("seed " + next))
                .toList();
    }
}
