package io.althing.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;

/// The figures that a page of the console shows at one moment, for a comparison with the truth.
///
/// A page names each figure with the attribute `data-figure`. [#assertAllCompared] fails for a
/// figure that the test has not compared, and for a number outside of all named figures. So a new
/// figure fails the test until the test knows its truth.
final class ShownFigures {
    private static final String READ = """
            () => {
              const main = document.querySelector('main');
              const figures = [...main.querySelectorAll('[data-figure]')]
                .map((each) => [each.dataset.figure, each.textContent.trim()]);
              const texts = document.createTreeWalker(main, NodeFilter.SHOW_TEXT);
              // Titles, and the sentences of the checks that have tests of their own, are no figures.
              const others = '[data-figure], h2, th, dt, button, .u-legend, .series-name, .attention li, .failure';
              while (texts.nextNode()) {
                const { parentElement, data } = texts.currentNode;
                if (/\\b\\d/.test(data) && !parentElement.closest(others)) figures.push([`unnamed ${data}`, data]);
              }
              return figures;
            }""";

    private static final Pattern AMOUNT = Pattern.compile("(\\d[\\d,]*(?:\\.(\\d+))?) ?([A-Za-zµ%]*)");
    private static final Map<String, Double> UNITS = Map.ofEntries(
            Map.entry("", 1.0),
            Map.entry("%", 0.01),
            Map.entry("B", 1.0),
            Map.entry("KiB", 0x1p10),
            Map.entry("MiB", 0x1p20),
            Map.entry("GiB", 0x1p30),
            Map.entry("TiB", 0x1p40),
            Map.entry("µs", 1e-6),
            Map.entry("ms", 1e-3),
            Map.entry("s", 1.0),
            Map.entry("min", 60.0),
            Map.entry("h", 3_600.0),
            Map.entry("d", 86_400.0));

    private final Map<String, String> uncompared = new TreeMap<>();
    private final SoftAssertions softly = new SoftAssertions();

    @SuppressWarnings("unchecked") // The script returns pairs of texts.
    ShownFigures(Page page) {
        for (List<String> each : (List<List<String>>) page.evaluate(READ)) {
            assertThat(uncompared.put(each.getFirst(), each.getLast()))
                    .as("another figure with the name " + each.getFirst())
                    .isNull();
        }
    }

    /// Compares the text of a figure.
    void is(String name, Object truth) {
        softly.assertThat(uncompared.remove(name)).as(name).isEqualTo(String.valueOf(truth));
    }

    /// Compares an amount, such as `1.5 KiB`, up to its last digit. An unknown amount is NaN.
    void isAmount(String name, double truth) {
        if (Double.isNaN(truth)) {
            is(name, "–");
        } else {
            isBetween(name, truth, truth);
        }
    }

    /// Compares an amount whose truth is known to be in a range.
    void isBetween(String name, double least, double most) {
        String text = String.valueOf(uncompared.remove(name));
        double shown = 0;
        double lastDigit = Double.NaN;
        for (Matcher part = AMOUNT.matcher(text); part.find(); ) {
            double unit = UNITS.getOrDefault(part.group(3), Double.NaN);
            shown += Double.parseDouble(part.group(1).replace(",", "")) * unit;
            lastDigit = unit
                    / Math.pow(10, part.group(2) == null ? 0 : part.group(2).length());
        }
        softly.assertThat(shown > least - lastDigit && shown < most + lastDigit)
                .as("%s is %s, and should be from %s to %s", name, text, least, most)
                .isTrue();
    }

    void assertAllCompared() {
        softly.assertThat(uncompared).as("figures without a known truth").isEmpty();
        softly.assertAll();
    }
}
