package io.althing.bench.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The CPU time of all processors since the machine started, as reported by Linux.
///
/// @param ticks the total of all kinds of time, including idle time
/// @param stolenTicks the time that the host gave to other virtual machines
public record ProcessorTime(long ticks, long stolenTicks) {
    private static final Path STAT = Path.of("/proc/stat");

    /// The number of columns that are summed: user, nice, system, idle, I/O wait, two kinds of
    /// interrupts, and stolen. Guest time is part of user time.
    private static final int KINDS = 8;

    private static final int STOLEN = 7;

    public static ProcessorTime now() throws IOException {
        return of(Files.readAllLines(STAT).getFirst());
    }

    /// Parses the first line of `/proc/stat`: the word `cpu`, followed by the ticks of each kind.
    static ProcessorTime of(String line) throws IOException {
        String[] fields = line.split(" +", -1);
        if (fields.length <= KINDS || !fields[0].equals("cpu")) {
            throw new IOException(STAT + " does not begin with the time of all processors: " + line);
        }
        long ticks = 0;
        for (int kind = 0; kind < KINDS; kind++) {
            ticks += Long.parseLong(fields[1 + kind]);
        }
        return new ProcessorTime(ticks, Long.parseLong(fields[1 + STOLEN]));
    }

    /// Returns the fraction of CPU time that was stolen since `before`, from 0 to 1.
    public double stolenSince(ProcessorTime before) {
        return (stolenTicks - before.stolenTicks) / (double) Math.max(1, ticks - before.ticks);
    }
}
