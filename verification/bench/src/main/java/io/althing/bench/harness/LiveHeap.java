package io.althing.bench.harness;

import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Measures the size of the live objects on a JVM's heap.
public final class LiveHeap {
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    /// Matches the histogram lines of filler objects. A full collection may leave gaps of megabytes
    /// and cover them with fillers, which must not be counted.
    private static final Pattern FILLER = Pattern.compile("(?m)^ *\\d+: +\\d+ +(\\d+) .*jdk\\.internal\\.vm\\.Filler");

    private LiveHeap() {}

    public static long bytes(long pid) throws IOException {
        String text = ChildProgram.jdk("jcmd", "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC")
                .arguments(Long.toString(pid), "GC.class_histogram")
                .limit(Duration.ofMinutes(10))
                .run()
                .output();
        Matcher total = TOTAL.matcher(text);
        if (!total.find()) {
            throw new IOException("no histogram of the heap of process " + pid);
        }
        long gaps = FILLER.matcher(text)
                .results()
                .mapToLong(line -> Long.parseLong(line.group(1)))
                .sum();
        return Long.parseLong(total.group(1)) - gaps;
    }
}
