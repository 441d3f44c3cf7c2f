package io.althing.raft.script;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// A script for a cluster of Raft cores, with its expected output.
///
/// A file consists of blocks separated by blank lines: commands and comments, `----`, and the
/// expected output.
public final class Transcript {
    static final Path ROOT = Path.of("raft/src/test/transcripts");
    private static final String RULE = "----";

    private final StringBuilder out = new StringBuilder();
    private final SortedSet<String> transitions = new TreeSet<>();

    private Transcript(String text) {
        TranscriptCommands transcriptCommands = new TranscriptCommands(transitions);
        for (String block : text.strip().split("\n\\s*\n")) {
            out.append(out.isEmpty() ? "" : "\n");
            play(commands(block), transcriptCommands);
        }
    }

    public static List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(ROOT)) {
            return all.filter(file -> file.toString().endsWith(".txt")).sorted().toList();
        }
    }

    /// Runs the commands of this file and ignores its expected output.
    public static Transcript play(Path file) throws IOException {
        return new Transcript(Files.readString(file));
    }

    private void play(List<String> commands, TranscriptCommands transcriptCommands) {
        commands.forEach(command -> out.append(command).append('\n'));
        List<String> played =
                commands.stream().filter(command -> !command.startsWith("#")).toList();
        if (played.isEmpty()) {
            return;
        }
        List<String> lines = new ArrayList<>();
        played.forEach(command -> lines.addAll(transcriptCommands.run(command)));
        out.append(RULE).append('\n');
        (lines.isEmpty() ? List.of("ok") : lines)
                .forEach(line -> out.append(line).append('\n'));
    }

    private static List<String> commands(String block) {
        return block.lines().takeWhile(line -> !line.equals(RULE)).toList();
    }

    /// The commands with their actual output, in the format of the file.
    String text() {
        return out.toString();
    }

    /// The changes of roles so far, such as `FOLLOWER > CANDIDATE`.
    public SortedSet<String> transitions() {
        return Collections.unmodifiableSortedSet(transitions);
    }
}
