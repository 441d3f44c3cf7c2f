package io.althing.chaos.soak;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads the outcomes that the clients append to a file, and counts them by client.
/// [io.althing.testkit.soak.SoakSession] describes the format. Not thread-safe.
final class RoundLog {
    private static final double FAILED_SHARE_MAX = 0.02;

    /// A client with few rounds may always have this many failures.
    private static final int FAILED_TOLERATED = 3;

    private static final double SILENT_SECONDS_MAX = 300;

    private static final class Tally {
        long succeeded;
        long failed;
        boolean isSkipped;
        String lastReason = "";
        double lastSuccessSeconds;
        double longestSilenceSeconds;
    }

    private final Path file;
    private final Map<String, Tally> tallies = new TreeMap<>();
    private long position;

    RoundLog(Path file, Collection<String> clients) {
        this.file = file;
        clients.forEach(client -> tallies.put(client, new Tally()));
    }

    /// Reads the new lines, and returns the microseconds of the successful rounds in ascending
    /// order.
    ///
    /// @param seconds the time since the start of the run
    List<Long> read(double seconds) throws IOException {
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(position);
            text = new String(in.readAllBytes(), US_ASCII);
        }
        // A client may be writing the last line.
        String complete = text.substring(0, text.lastIndexOf('\n') + 1);
        position += complete.length();
        List<Long> micros = new ArrayList<>();
        for (String line : complete.lines().toList()) {
            String[] words = line.split(" ", 3);
            Tally tally = tallies.computeIfAbsent(words[0], _ -> new Tally());
            if (words.length == 2) {
                micros.add(Long.parseLong(words[1]));
                tally.succeeded++;
                tally.lastSuccessSeconds = seconds;
            } else {
                tally.isSkipped = words[1].equals("skipped");
                tally.failed += tally.isSkipped ? 0 : 1;
                tally.lastReason = words[2];
            }
        }
        for (Tally tally : tallies.values()) {
            tally.longestSilenceSeconds = Math.max(tally.longestSilenceSeconds, seconds - tally.lastSuccessSeconds);
        }
        micros.sort(null);
        return micros;
    }

    /// Returns one line for each client.
    List<String> summary() {
        List<String> lines = new ArrayList<>();
        tallies.forEach((client, tally) -> lines.add(
                tally.isSkipped
                        ? client + " was skipped: " + tally.lastReason
                        : client + ": " + tally.succeeded + " rounds succeeded, " + tally.failed + " failed"
                                + (tally.failed == 0 ? "" : ", the last with " + tally.lastReason)));
        return lines;
    }

    /// Describes each client that did not do its part of the load. Without the load, flat lines
    /// would prove nothing.
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        tallies.forEach((client, tally) -> {
            if (tally.isSkipped) {
                return;
            }
            if (tally.succeeded == 0) {
                problems.add("no round of the client " + client + " succeeded");
            } else if (tally.longestSilenceSeconds > SILENT_SECONDS_MAX) {
                problems.add("no round of the client " + client + " succeeded for "
                        + Math.round(tally.longestSilenceSeconds) + " s");
            } else if (tally.failed > Math.max(FAILED_TOLERATED, FAILED_SHARE_MAX * (tally.succeeded + tally.failed))) {
                problems.add(tally.failed + " rounds of the client " + client + " failed, which is more than 2 %");
            }
        });
        return problems;
    }
}
