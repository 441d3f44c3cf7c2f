package io.althing.server.console;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.error.RequestException;
import io.althing.platform.metrics.MetricsSource;
import io.althing.server.telemetry.MetricsPage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Keeps the last ten minutes of the metrics that the console draws, so that a chart shows the
/// recent past as soon as its page opens. Thread-safe.
///
/// The history has only the series of the latest sample, and their sources limit their number.
final class MetricsHistory {
    /// The time between two samples.
    static final Duration PERIOD = Duration.ofSeconds(10);

    static final int SAMPLES_MAX = 60;

    /// The beginning of the first line of [#text].
    private static final String AGES = "# ages ";

    /// The metrics of the charts on the pages Health and Topics.
    private static final Pattern DRAWN = Pattern.compile("(# TYPE )?("
            + "althing_protocol_(requests_total|errors_total|connections)"
            + "|althing_(write_stage|read_index)_seconds|althing_apply_lag_entries"
            + "|althing_topic_messages_total|althing_group_waiting_messages"
            + "|etcd_mvcc_(put|range|delete)_total|etcd_debugging_mvcc_events_total"
            + "|etcd_mvcc_db_total_size(_in_use)?_in_bytes|etcd_server_proposals_pending"
            + "|etcd_(disk_wal_fsync|server_range)_duration_seconds)(_bucket)?[ {]");

    private final MetricsPage all;
    private final LongSupplier nanoTime;

    /// The sources that write any of the drawn metrics; null before the first sample. Only the thread
    /// that calls [#sample] uses this field.
    private @Nullable MetricsPage drawn;

    @GuardedBy("this")
    private final ArrayDeque<Long> sampleNanos = new ArrayDeque<>();

    /// The values of each series, the oldest first. A new series has fewer values than there are
    /// samples.
    @GuardedBy("this")
    private Map<String, double[]> values = new HashMap<>();

    MetricsHistory(MetricsPage all, LongSupplier nanoTime) {
        this.all = all;
        this.nanoTime = nanoTime;
    }

    /// Takes a sample. Call this method once in each [#PERIOD], from one thread at a time. It may
    /// wait for the disk.
    void sample() {
        try {
            if (drawn == null) {
                drawn = new MetricsPage(
                        all.sources().stream().filter(MetricsHistory::isDrawn).toList());
            }
            add(drawn.text());
        } catch (RequestException _) {
            // The store is closed for a snapshot or a shutdown. The charts do without this sample.
        }
    }

    private static boolean isDrawn(MetricsSource source) {
        return new MetricsPage(List.of(source))
                .text()
                .lines()
                .anyMatch(line -> DRAWN.matcher(line).lookingAt());
    }

    private synchronized void add(String page) {
        Map<String, double[]> next = new LinkedHashMap<>();
        for (String line : page.split("\n", -1)) {
            if (line.startsWith("#") || !DRAWN.matcher(line).lookingAt()) {
                continue;
            }
            String series = seriesOf(line);
            double[] old = values.getOrDefault(series, new double[0]);
            double[] kept = Arrays.copyOfRange(old, old.length == SAMPLES_MAX ? 1 : 0, old.length + 1);
            kept[kept.length - 1] = Double.parseDouble(line.substring(series.length() + 1));
            next.put(series, kept);
        }
        values = next;
        sampleNanos.add(nanoTime.getAsLong());
        if (sampleNanos.size() > SAMPLES_MAX) {
            sampleNanos.removeFirst();
        }
    }

    /// Returns the history in the format of a metrics page, but with a list of values in each line.
    /// The first line has the age of each sample in milliseconds. All lists end with the newest sample.
    synchronized String text() {
        long nowNanos = nanoTime.getAsLong();
        var text = new StringBuilder(sampleNanos.stream()
                .map(each -> Long.toString((nowNanos - each) / 1_000_000))
                .collect(Collectors.joining(",", AGES, "\n")));
        values.forEach((series, list) -> text.append(Arrays.stream(list)
                .mapToObj(each -> each == Math.rint(each) ? Long.toString((long) each) : Double.toString(each))
                .collect(Collectors.joining(",", series + " ", "\n"))));
        return text.toString();
    }

    /// Reduces the [#text] of any member to the series that a filter of metrics pages lets through.
    static String visiblePart(String text, UnaryOperator<String> filter) {
        Set<String> visible =
                filter.apply(text).lines().map(MetricsHistory::seriesOf).collect(Collectors.toSet());
        return text.lines()
                .filter(line -> line.startsWith(AGES) || visible.contains(seriesOf(line)))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /// Returns the name of the metric in a line, with its labels.
    private static String seriesOf(String line) {
        return line.substring(0, Math.max(0, line.lastIndexOf(' ')));
    }
}
