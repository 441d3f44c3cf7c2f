package io.althing.chaos.soak;

import com.google.errorprone.annotations.FormatMethod;
import io.althing.chaos.soak.Samples.Sample;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Draws the samples of a soak test as one SVG image, with a panel for each measure. Each axis
/// begins at 0, and the warm-up has a grey background.
final class SoakChart {
    private static final int COLUMNS = 3;
    private static final int CELL_WIDTH = 290;
    private static final int CELL_HEIGHT = 150;
    private static final int LEFT = 44;
    private static final int TOP = 26;
    private static final int WIDTH = 230;
    private static final int HEIGHT = 100;
    private static final int LEGEND_HEIGHT = 22;
    private static final List<String> COLOURS = List.of("#0b7285", "#e8590c", "#5f3dc4");
    private static final String CLIENTS_COLOUR = "#343a40";

    private final double seconds;
    private final StringBuilder svg = new StringBuilder();

    private SoakChart(double seconds) {
        this.seconds = seconds;
    }

    /// Returns the image.
    ///
    /// @param seconds the length of the run so far
    static String of(Samples samples, double seconds) {
        var chart = new SoakChart(seconds);
        chart.draw(samples);
        return chart.svg.toString();
    }

    private void draw(Samples samples) {
        int width = COLUMNS * CELL_WIDTH;
        int height = Math.ceilDiv(Measure.values().length, COLUMNS) * CELL_HEIGHT + LEGEND_HEIGHT;
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='11'"
                        + " role='img' aria-label='resources and speed of a cluster during a soak test'>",
                width, height);
        add("<rect width='%d' height='%d' fill='#fff'/>", width, height);
        for (Measure measure : Measure.values()) {
            add(
                    "<g transform='translate(%d %d)'>",
                    measure.ordinal() % COLUMNS * CELL_WIDTH + LEFT, measure.ordinal() / COLUMNS * CELL_HEIGHT + TOP);
            panel(measure, samples.of(measure));
            add("</g>");
        }
        add("<text x='%d' y='%d'>", LEFT, height - 8);
        for (int member = 0; member < COLOURS.size(); member++) {
            add("<tspan fill='%s'>m%d</tspan>", COLOURS.get(member), member);
        }
        add("are the members. The grey part is the warm-up.</text></svg>");
    }

    private void panel(Measure measure, Map<String, List<Sample>> sources) {
        double top = roundUp(sources.values().stream()
                .flatMap(List::stream)
                .mapToDouble(Sample::value)
                .max()
                .orElse(1));
        add("<text y='-8' font-weight='bold'>%s</text>", measure.heading());
        add("<rect width='%.0f' height='%d' fill='#f1f3f5'/>", WIDTH * Trend.WARM_UP_SHARE, HEIGHT);
        add("<path d='M0 0V%dH%d' fill='none' stroke='#adb5bd'/>", HEIGHT, WIDTH);
        add("<g text-anchor='end'><text x='-4' y='8'>%s</text><text x='-4' y='%d'>0</text>", number(top), HEIGHT);
        add("<text x='%d' y='%d'>%.0f min</text></g>", WIDTH, HEIGHT + 14, seconds / 60);
        int number = 0;
        for (List<Sample> line : sources.values()) {
            var points = new StringBuilder();
            for (Sample each : line) {
                points.append(String.format(
                        Locale.ROOT,
                        "%.0f,%.1f ",
                        WIDTH * each.seconds() / seconds,
                        HEIGHT - HEIGHT * each.value() / top));
            }
            String colour = sources.size() == 1 ? CLIENTS_COLOUR : COLOURS.get(number++ % COLOURS.size());
            add(
                    "<polyline fill='none' stroke='%s' points='%s'/>",
                    colour, points.toString().strip());
        }
    }

    /// Returns a round number that is a little above `value`.
    private static double roundUp(double value) {
        double least = Math.max(1, value * 1.1);
        double step = Math.pow(10, Math.floor(Math.log10(least))) / 2;
        return Math.ceil(least / step) * step;
    }

    /// Formats a number with three significant digits.
    static String number(double value) {
        return BigDecimal.valueOf(value)
                .round(new MathContext(3))
                .stripTrailingZeros()
                .toPlainString();
    }

    @FormatMethod
    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
