package io.althing.bench.overview;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.bench.overview.ComparedPair.Side;
import io.althing.bench.turn.LoadMeter.Schedule;
import io.althing.bench.turn.TurnFigures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

class OverviewPageTest {
    private static final Schedule MINUTE = Schedule.of(60);

    @TempDir
    Path folder;

    private final OverviewRun run = new OverviewRun(MINUTE, _ -> {});
    private final OverviewPage page = new OverviewPage("./althing bench", "2 cores, today", MINUTE, List.of());
    private final List<Integer> startedMembers = new ArrayList<>();

    private Side side(double cold, double warm, boolean hasOwnClient) {
        return new Side(
                (_, members, _) -> {
                    startedMembers.add(members);
                    return new TurnFigures(
                            new TurnFigures.Period(cold, 90, 800),
                            new TurnFigures.Period(warm, 9, 80),
                            warm,
                            1 << 30,
                            0);
                },
                true,
                hasOwnClient);
    }

    private Path write(ComparedPair... pairs) throws IOException {
        for (ComparedPair pair : pairs) {
            page.add(pair, run.row(pair));
        }
        page.write(folder.resolve("new/overview.md"));
        return folder.resolve("new/overview.md");
    }

    private static ComparedPair pair(String name, ComparedPair.Version version, Side ours, Side theirs) {
        return new ComparedPair(name, name, "Some requests.", "synced", 3, version, ours, theirs);
    }

    @Test
    void aMissingSystemAndAFailedTurnAreNamedAndTheOtherRowsStay() throws IOException {
        Side ours = side(1_000, 8_000, false);
        Side failing = new Side(
                (_, _, _) -> {
                    throw new IllegalStateException("no\nleader");
                },
                true,
                false);
        ComparedPair.Version absent = () -> {
            throw new IOException("it is not on the path");
        };
        assertThat(write(
                        pair("absent", absent, ours, ours),
                        pair("broken", () -> "Broken 1", ours, failing),
                        pair("good", () -> "Good 2", ours, side(2_000, 2_000, false))))
                .content()
                .contains("- absent (it is not on the path).", "- broken (the turn of Broken 1 failed: no leader).")
                .contains("| good | Althing | 1,000 → 8,000 | 90 → 9.00 | 800 → 80 | 1,024 |", "| Good 2 | 2,000 →")
                .contains("](overview.svg)", "2 cores, today");
    }

    @Test
    void aNewClientIsWarmedOnOneMemberAndASharedSideIsMeasuredOnce() throws IOException {
        Side ours = side(1, 1, false);
        write(pair("a", () -> "A", ours, side(1, 1, false)), pair("b", () -> "B", ours, side(1, 1, true)));
        assertThat(startedMembers).containsExactly(1, 3, 3, 1, 3);
    }

    @Test
    void barsLeadFromOneToTheRatioOnALogarithmicScale() throws Exception {
        Side ours = side(1_000, 8_000, false);
        Path file = write(
                pair("a", () -> "A", ours, side(2_000, 2_000, false)),
                pair("b", () -> "B", ours, side(0, 8_000, false)));
        var chart = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(file.resolveSibling("overview.svg").toFile());
        assertThat(chart.getDocumentElement().getTextContent()).contains("0.50 ×", "4.00 ×", "no ratio", "1.00 ×");
        NodeList bars = chart.getElementsByTagName("rect");
        assertThat(Math.round(number(bars, 1, "x") + number(bars, 1, "width")))
                .isEqualTo(Math.round(number(bars, 2, "x")));
        assertThat(Math.round(number(bars, 2, "width"))).isEqualTo(Math.round(2 * number(bars, 1, "width")));
        assertThat(number(bars, 3, "width")).isZero();
    }

    private static double number(NodeList all, int index, String attribute) {
        return Double.parseDouble(((Element) all.item(index)).getAttribute(attribute));
    }
}
