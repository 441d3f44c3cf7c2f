package io.althing.bench.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// The resources that one or more processes have used, as reported by Linux.
///
/// @param cpuNanos the CPU time in user and system mode
/// @param compilerNanos the part of that time that JIT compilers have used
/// @param residentBytes the current resident memory
/// @param writtenBytes the bytes written to disks
public record ProcessUsage(long cpuNanos, long compilerNanos, long residentBytes, long writtenBytes) {
    static final ProcessUsage NONE = new ProcessUsage(0, 0, 0, 0);

    /// Linux reports CPU time to user programs in hundredths of a second.
    private static final long TICK_NANOS = 10_000_000L;

    private static final int USER_TICKS = 11;
    private static final int SYSTEM_TICKS = 12;

    public static ProcessUsage of(long pid) throws IOException {
        Path process = Path.of("/proc", Long.toString(pid));
        return new ProcessUsage(
                cpuNanos(Files.readString(process.resolve("stat"))),
                compilerNanos(pid),
                figure(process.resolve("status"), "VmRSS:") * 1024,
                figure(process.resolve("io"), "write_bytes:"));
    }

    /// Returns the CPU time that the JIT compilers of a JVM have used, or 0 for another program. It
    /// lacks the time of compiler threads that have ended, which a JVM with many cores lets them
    /// do.
    private static long compilerNanos(long pid) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return threads.mapToLong(ProcessUsage::nanosIfCompiler).sum();
        }
    }

    private static long nanosIfCompiler(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            return stat.contains(" CompilerThre)") ? cpuNanos(stat) : 0;
        } catch (IOException _) {
            // The thread has ended.
            return 0;
        }
    }

    private static long cpuNanos(String stat) {
        // The name in parentheses may contain any character, so fields are counted from its end.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[SYSTEM_TICKS])) * TICK_NANOS;
    }

    static long figure(Path file, String name) throws IOException {
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith(name)) {
                return Long.parseLong(line.substring(name.length()).strip().split(" ", 2)[0]);
            }
        }
        throw new IOException("no " + name + " in " + file);
    }

    public ProcessUsage plus(ProcessUsage other) {
        return new ProcessUsage(
                cpuNanos + other.cpuNanos,
                compilerNanos + other.compilerNanos,
                residentBytes + other.residentBytes,
                writtenBytes + other.writtenBytes);
    }

    /// Returns the CPU time and written bytes since `before`. The resident memory is the current
    /// value, not a difference.
    public ProcessUsage since(ProcessUsage before) {
        return new ProcessUsage(
                cpuNanos - before.cpuNanos,
                Math.max(0, compilerNanos - before.compilerNanos),
                residentBytes,
                writtenBytes - before.writtenBytes);
    }
}
