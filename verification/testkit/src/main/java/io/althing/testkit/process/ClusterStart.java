package io.althing.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Measures how long a cluster takes to start, for the report of `./althing test`. The time is
/// appended to the file that the system property `althing.starts` names. Without that property
/// nothing is written. The log is not used, because its level differs between modules.
///
/// @param kind `processes` or `in-process members`
public record ClusterStart(String kind, long startNanos) {
    public static ClusterStart ofProcesses() {
        return new ClusterStart("processes", System.nanoTime());
    }

    public static ClusterStart inProcess() {
        return new ClusterStart("in-process members", System.nanoTime());
    }

    /// Appends a line with the elapsed milliseconds and the kind of cluster to the file. Several
    /// JVMs may append at the same time.
    public void end() {
        String file = System.getProperty("althing.starts");
        if (file == null) {
            return;
        }
        String line = (System.nanoTime() - startNanos) / 1_000_000 + " " + kind + "\n";
        try {
            Files.writeString(Path.of(file), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot record the start of a cluster in " + file, e);
        }
    }
}
