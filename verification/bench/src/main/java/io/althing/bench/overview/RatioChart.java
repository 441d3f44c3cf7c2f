package io.althing.bench.overview;

import com.google.errorprone.annotations.FormatMethod;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/// Draws the overview's chart as SVG. Each row has two bars, for the cold and the warm ratio, which
/// start at 1 on a logarithmic scale. The chart has its own background, so that it is readable on a
/// dark page too.
final class RatioChart {
    private static final int WIDTH = 760;
    private static final int LEFT = 290;
    private static final int RIGHT = 70;
    private static final int TOP = 62;
    private static final int BOTTOM = 34;
    private static final int ROW_HEIGHT = 46;
    private static final int BAR_HEIGHT = 15;

    /// The most doublings that the axis shows in each direction. A longer bar is cut off at the
    /// edge.
    private static final int DOUBLINGS_MAX = 7;

    private static final String COLD = "#1c7ed6";
    private static final String WARM = "#e8590c";

    /// A ratio is not finite if the other system has served nothing.
    record Bars(String title, double coldRatio, double warmRatio) {}

    private final List<Bars> rows;
    private final int least;
    private final int most;
    private final StringBuilder svg = new StringBuilder();

    private RatioChart(List<Bars> rows) {
        this.rows = rows;
        var range = rows.stream()
                .flatMapToDouble(row -> DoubleStream.of(row.coldRatio(), row.warmRatio()))
                .map(RatioChart::doublings)
                .filter(Double::isFinite)
                .summaryStatistics();
        least = (int) Math.clamp(Math.floor(range.getMin()), -DOUBLINGS_MAX, -1);
        most = (int) Math.clamp(Math.ceil(range.getMax()), 1, DOUBLINGS_MAX);
    }

    static String svg(List<Bars> rows) {
        return new RatioChart(rows).draw();
    }

    /// Formats a ratio for display, such as `1.25 ×`.
    private static String ratio(double value) {
        if (!Double.isFinite(value)) {
            return "no ratio";
        }
        return String.format(Locale.ROOT, value < 0.1 ? "%.3f ×" : value < 10 ? "%.2f ×" : "%.1f ×", value);
    }

    private static double doublings(double ratio) {
        return Math.log(ratio) / Math.log(2);
    }

    private String draw() {
        int end = TOP + rows.size() * ROW_HEIGHT;
        String title = "Requests per second of Althing, divided by those of the other system";
        say(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='13'"
                        + " fill='#212529' role='img' aria-label='%s'>",
                WIDTH, end + BOTTOM, title);
        say("<rect width='%d' height='%d' rx='6' fill='#fff'/>", WIDTH, end + BOTTOM);
        say("<text x='16' y='24' font-size='15' font-weight='bold'>%s</text>", title);
        legend(16, COLD, "cold");
        legend(86, WARM, "warm");
        say("<text x='%.1f' y='52' text-anchor='end' fill='#495057'>← slower</text>", x(0) - 8);
        say("<text x='%.1f' y='52' fill='#495057'>faster →</text>", x(0) + 8);
        for (int step = least; step <= most; step++) {
            say("<path d='M%.1f %dV%d' stroke='%s'/>", x(step), TOP, end, step == 0 ? "#212529" : "#e9ecef");
            say(
                    "<text x='%.1f' y='%d' text-anchor='middle'>%s</text>",
                    x(step), end + 20, step < 0 ? "1/" + (1 << -step) : 1 << step);
        }
        for (int i = 0; i < rows.size(); i++) {
            int middle = TOP + i * ROW_HEIGHT + ROW_HEIGHT / 2;
            say("<text x='16' y='%d'>%s</text>", middle + 4, rows.get(i).title());
            bar(middle - BAR_HEIGHT - 1, COLD, rows.get(i).coldRatio());
            bar(middle + 1, WARM, rows.get(i).warmRatio());
        }
        say("</svg>");
        return svg.toString();
    }

    private void legend(int x, String colour, String name) {
        say("<path d='M%d 41h12v12h-12z' fill='%s'/><text x='%d' y='52'>%s</text>", x, colour, x + 17, name);
    }

    private void bar(int y, String colour, double ratio) {
        double tip = x(Double.isFinite(ratio) ? Math.clamp(doublings(ratio), least, most) : 0);
        say(
                "<rect x='%.1f' y='%d' width='%.1f' height='%d' fill='%s'/>",
                Math.min(tip, x(0)), y, Math.abs(tip - x(0)), BAR_HEIGHT, colour);
        say(
                "<text x='%.1f' y='%d' text-anchor='%s'>%s</text>",
                tip + (ratio < 1 ? -5 : 5), y + BAR_HEIGHT - 3, ratio < 1 ? "end" : "start", ratio(ratio));
    }

    private double x(double doublings) {
        return LEFT + (WIDTH - LEFT - RIGHT) * (doublings - least) / (most - least);
    }

    @FormatMethod
    private void say(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
