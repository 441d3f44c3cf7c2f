package io.althing.chaos.report;

import com.google.errorprone.annotations.FormatMethod;
import io.althing.chaos.load.CallTimeline;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/// Draws the timeline of a run as one SVG image. It shows throughput and latency with one point per
/// second, and below them the leaders and the faults.
final class TimelineChart {
    private static final int WIDTH_MIN = 860;
    private static final int LEFT = 50;
    private static final int PLOT = 120;
    private static final int LANE = 14;
    private static final int LATENCY_TOP = PLOT + 30;
    private static final int LEADERS_TOP = LATENCY_TOP + PLOT + 24;
    private static final double MILLIS_MAX = 10_000;

    private final ChaosResult chaosResult;
    private final double scale;
    private final int width;
    private final int height;
    private final StringBuilder svg = new StringBuilder();

    private TimelineChart(ChaosResult chaosResult) {
        this.chaosResult = chaosResult;
        // Use at least two pixels per second. The chart of a long run then scrolls horizontally.
        this.scale = Math.max(2, WIDTH_MIN / Math.max(1, chaosResult.seconds()));
        this.width = LEFT + (int) (chaosResult.seconds() * scale) + 10;
        this.height = LEADERS_TOP + (chaosResult.members() + 2) * LANE + 30;
    }

    static String of(ChaosResult chaosResult) {
        TimelineChart timelineChart = new TimelineChart(chaosResult);
        timelineChart.draw();
        return timelineChart.svg.toString();
    }

    private void draw() {
        say(
                "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' role='img'"
                        + " aria-label='timeline of the run'>",
                width, height);
        for (RunTimeline.PausePeriod each : chaosResult.timeline().pauses()) {
            band("rest", each.fromSeconds(), each.toSeconds(), 0, LEADERS_TOP, "clients pause, responses are checked");
        }
        faultBands("fault", 0, LEADERS_TOP);
        double most = chaosResult.callsPerSecond().stream()
                .mapToDouble(CallTimeline.Second::answered)
                .max()
                .orElse(1);
        axis(0, String.format(Locale.ROOT, "%.0f/s", most), "0");
        line("rate", chaosResult.callsPerSecond(), second -> PLOT - PLOT * second.answered() / Math.max(1, most));
        axis(LATENCY_TOP, "10 s", "1 ms");
        line("slow", chaosResult.callsPerSecond(), second -> latency(second.slowMicros()));
        line("median", chaosResult.callsPerSecond(), second -> latency(second.medianMicros()));
        leaders();
        faults();
        minutes();
        svg.append("</svg>");
    }

    @FormatMethod
    private void say(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }

    private double x(double seconds) {
        return LEFT + seconds * scale;
    }

    /// Returns the y coordinate of a latency, on a logarithmic scale from 1 ms at the bottom to 10
    /// s at the top.
    private static double latency(long micros) {
        double millis = Math.clamp(micros / 1e3, 1, MILLIS_MAX);
        return LATENCY_TOP + PLOT - PLOT * Math.log10(millis) / Math.log10(MILLIS_MAX);
    }

    private void axis(int top, String above, String below) {
        say("<text x='2' y='%d'>%s</text><text x='2' y='%d'>%s</text>", top + 10, above, top + PLOT, below);
        say("<line class='axis' x1='%d' y1='%d' x2='%d' y2='%d'/>", LEFT, top + PLOT, width, top + PLOT);
    }

    private void line(String kind, List<CallTimeline.Second> pace, ToDoubleFunction<CallTimeline.Second> y) {
        StringBuilder points = new StringBuilder();
        for (int i = 0; i < pace.size(); i++) {
            points.append(String.format(Locale.ROOT, "%.0f,%.0f ", x(i + 0.5), y.applyAsDouble(pace.get(i))));
        }
        say("<polyline class='%s' points='%s'/>", kind, points.toString().stripTrailing());
    }

    private void band(String kind, double from, double to, int top, int bottom, String title) {
        say(
                "<rect class='%s' x='%.1f' y='%d' width='%.1f' height='%d'><title>%s</title></rect>",
                kind, x(from), top, Math.max(1, (to - from) * scale), bottom - top, ChaosReport.escape(title));
    }

    private void faultBands(String kind, int top, int bottom) {
        for (RunTimeline.FaultRecord each : chaosResult.timeline().faults()) {
            String title = each.words() + ": gap " + TimeLabels.millis(each.gapMillis());
            band(kind, each.beganSeconds(), each.endedSeconds(), top, bottom, title);
        }
    }

    private void leaders() {
        List<RunTimeline.LeaderPeriod> leaderPeriods = chaosResult.timeline().leaderPeriods();
        for (int member = 0; member < chaosResult.members(); member++) {
            say("<text x='2' y='%d'>m%d leads</text>", LEADERS_TOP + member * LANE + 11, member);
        }
        for (int i = 0; i < leaderPeriods.size(); i++) {
            RunTimeline.LeaderPeriod leaderPeriod = leaderPeriods.get(i);
            double to = i + 1 < leaderPeriods.size() ? leaderPeriods.get(i + 1).fromSeconds() : chaosResult.seconds();
            if (leaderPeriod.leader() >= 0) {
                int top = LEADERS_TOP + leaderPeriod.leader() * LANE;
                band("leader", leaderPeriod.fromSeconds(), to, top, top + LANE - 3, "term " + leaderPeriod.term());
            }
        }
    }

    private void faults() {
        int top = LEADERS_TOP + chaosResult.members() * LANE;
        say("<text x='2' y='%d'>faults</text>", top + 11);
        faultBands("harm", top, top + LANE - 3);
    }

    private void minutes() {
        int step = chaosResult.seconds() > 300 ? 60 : 10;
        for (int second = 0; second <= chaosResult.seconds(); second += step) {
            say("<text x='%.0f' y='%d'>%d:%02d</text>", x(second), height - 8, second / 60, second % 60);
        }
    }
}
