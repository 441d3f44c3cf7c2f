package io.althing.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;

/// Describes the machine for the report.
public final class HostDescription {
    private static final Path PROCESSORS = Path.of("/proc/cpuinfo");
    private static final Path MELTDOWN = Path.of("/sys/devices/system/cpu/vulnerabilities/meltdown");

    private HostDescription() {}

    public static String described() {
        return String.format(
                Locale.ROOT,
                "%d cores%s, %s %s, Java %s",
                Runtime.getRuntime().availableProcessors(),
                processor(),
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                Runtime.version().feature());
    }

    /// Returns the processor's model in parentheses, or an empty string if it is unknown. The
    /// text also says if page table isolation is on, because that slows servers that make many
    /// system calls.
    private static String processor() {
        try (Stream<String> lines = Files.lines(PROCESSORS)) {
            boolean isIsolated =
                    Files.exists(MELTDOWN) && Files.readString(MELTDOWN).contains("PTI");
            return lines.filter(line -> line.startsWith("model name"))
                    .findFirst()
                    .map(line -> line.substring(line.indexOf(':') + 1).strip())
                    .map(model -> " (" + model + (isIsolated ? ", with page table isolation" : "") + ")")
                    .orElse("");
        } catch (IOException e) {
            return "";
        }
    }
}
