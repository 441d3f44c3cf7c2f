package io.althing.bench.harness;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/// The results of a turn, in the order in which they were added. A name includes the unit. NaN
/// stands for a figure that could not be measured.
public final class Figures {
    public static final double MIB = 1 << 20;

    public enum Better {
        HIGHER,
        LOWER,

        /// The figure only helps to interpret others.
        NEITHER
    }

    public record Figure(String name, double value, Better better) {}

    private final List<Figure> all = new ArrayList<>();

    public Figures higher(String name, double value) {
        all.add(new Figure(name, value, Better.HIGHER));
        return this;
    }

    public Figures lower(String name, double value) {
        all.add(new Figure(name, value, Better.LOWER));
        return this;
    }

    public Figures note(String name, double value) {
        all.add(new Figure(name, value, Better.NEITHER));
        return this;
    }

    public List<Figure> all() {
        return List.copyOf(all);
    }

    public double get(String name) {
        return all.stream()
                .filter(each -> each.name.equals(name))
                .mapToDouble(Figure::value)
                .findFirst()
                .orElse(Double.NaN);
    }

    public static double median(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        return (sorted[sorted.length / 2] + sorted[(sorted.length - 1) / 2]) / 2;
    }

    /// Formats a value for readers, such as `2.67` or `11,414`.
    public static String format(double value) {
        boolean hasFraction = value < 10 && value != Math.rint(value);
        return Double.isFinite(value) ? String.format(Locale.ROOT, hasFraction ? "%.2f" : "%,.0f", value) : "-";
    }

    /// Formats a value so that it can be parsed again.
    public static String exact(double value) {
        return Double.isFinite(value)
                ? new BigDecimal(value, new MathContext(9)).stripTrailingZeros().toPlainString()
                : "NaN";
    }
}
