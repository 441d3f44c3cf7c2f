package io.althing.chaos.report;

import io.althing.chaos.fault.FaultKind;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Renders the result of a run as one self-contained HTML page.
public final class ChaosReport {
    private static final String STYLE = """
            :root { color-scheme: light dark; --ink: #222; --paper: #fff; --quiet: #888; }
            @media (prefers-color-scheme: dark) { :root { --ink: #ddd; --paper: #181818; } }
            body { font: 15px/1.45 system-ui, sans-serif; color: var(--ink); background: var(--paper);
                   max-width: 60rem; margin: 0 auto; padding: 1rem; }
            h1 { font-size: 1.4rem; } h2 { font-size: 1.1rem; margin-top: 2rem; }
            .verdict { padding: .6rem 1rem; border-radius: .4rem; color: #fff; font-size: 1.1rem; }
            .good { background: #1a7f37; } .bad { background: #b3261e; }
            .wide { overflow-x: auto; }
            table { border-collapse: collapse; } td, th { padding: .2rem .7rem .2rem 0; text-align: left;
                   border-bottom: 1px solid #8884; vertical-align: top; }
            td.n, th.n { text-align: right; white-space: nowrap; }
            svg text { font: 11px system-ui, sans-serif; fill: var(--quiet); }
            .axis { stroke: #8888; } polyline { fill: none; stroke-width: 1.2; }
            .rate { stroke: #1f6feb; } .median { stroke: #1a7f37; } .slow { stroke: #d29922; }
            .fault { fill: #b3261e22; } .harm { fill: #b3261e; } .rest { fill: #8882; } .leader { fill: #1f6feb; }
            .key span { padding-left: .8rem; margin-right: 1rem; border-left: .8rem solid; }
            """;

    private final ChaosResult chaosResult;
    private final StringBuilder html = new StringBuilder();

    private ChaosReport(ChaosResult chaosResult) {
        this.chaosResult = chaosResult;
    }

    public static String of(ChaosResult chaosResult) {
        ChaosReport chaosReport = new ChaosReport(chaosResult);
        chaosReport.write();
        return chaosReport.html.toString();
    }

    static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("'", "&#39;")
                .replace("\"", "&quot;");
    }

    private void say(String line) {
        html.append(line).append('\n');
    }

    private void write() {
        say("<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\">");
        say("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">");
        say("<title>Althing: chaos</title><style>" + STYLE + "</style></head><body>");
        say("<h1>Althing chaos report</h1>");
        verdict();
        timeline();
        kinds();
        faults();
        say("</body></html>");
    }

    private void verdict() {
        RunTimeline runTimeline = chaosResult.timeline();
        say("<p class=\"verdict " + (chaosResult.isGood() ? "good\">Passed: " : "bad\">Failed: ")
                + runTimeline.faults().size() + " faults, "
                + runTimeline.findings().size() + " findings</p>");
        if (!chaosResult.isGood()) {
            list("Findings", runTimeline.findings());
        }
        say("<p><code>" + escape(chaosResult.command()) + "</code></p>");
        say("<div class=\"wide\"><table>");
        row("members, election timeout", chaosResult.members() + ", " + chaosResult.electionMillis() + " ms");
        row("time", TimeLabels.seconds(chaosResult.seconds()));
        row("seed", Long.toString(chaosResult.seed()));
        row("calls of clients", number(chaosResult.calls()));
        row(
                "responses and events checked",
                number(chaosResult.checks()) + " in " + chaosResult.histories() + " histories");
        row("keys whose search for an order of calls was too large", number(chaosResult.undecided()));
        row(
                "writes of a client that retries: succeeded, failed",
                number(chaosResult.retried()) + ", " + number(chaosResult.failed()));
        chaosResult.statistics().forEach(each -> row(each.what(), each.number()));
        say("</table></div>");
        if (!runTimeline.skipped().isEmpty()) {
            list("Skipped faults", runTimeline.skipped());
        }
    }

    private static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    private void row(String what, String figure) {
        say("<tr><td>" + escape(what) + "</td><td class=\"n\">" + escape(figure) + "</td></tr>");
    }

    private void list(String title, List<String> lines) {
        say("<h2>" + title + "</h2><ul>");
        lines.forEach(line -> say("<li>" + escape(line) + "</li>"));
        say("</ul>");
    }

    private void timeline() {
        say("<h2>Timeline</h2><p class=\"key\"><span class=\"k\" style=\"border-color:#1f6feb\">responses per second;"
                + " leader</span><span style=\"border-color:#1a7f37\">median latency</span><span"
                + " style=\"border-color:#d29922\">p99 latency</span><span style=\"border-color:#b3261e\">fault</span>"
                + "<span style=\"border-color:#888\">clients pause</span></p>");
        say("<div class=\"wide\">" + TimelineChart.of(chaosResult) + "</div>");
    }

    private void kinds() {
        say("<h2>Kinds of faults</h2><p>A gap is the longest time without a successful write of a client that"
                + " always has one in progress at every member, from the begin of the fault until all members serve"
                + " again. Only faults that no other fault overlapped.</p>");
        say("<div class=\"wide\"><table><tr><th>fault</th><th class=\"n\">times</th><th class=\"n\">p50</th>"
                + "<th class=\"n\">p99</th><th class=\"n\">longest</th><th class=\"n\">most elections</th></tr>");
        for (Map.Entry<FaultKind, AvailabilityGaps> each :
                AvailabilityGaps.byKind(chaosResult.timeline().faults()).entrySet()) {
            AvailabilityGaps availabilityGaps = each.getValue();
            say("<tr><td>" + each.getKey().label() + ": "
                    + escape(each.getKey().description()) + "</td>" + cell(number(availabilityGaps.count()))
                    + cell(TimeLabels.millis(availabilityGaps.medianMillis()))
                    + cell(TimeLabels.millis(availabilityGaps.slowMillis()))
                    + cell(TimeLabels.millis(availabilityGaps.longestMillis()))
                    + cell(number(availabilityGaps.termsMax())) + "</tr>");
        }
        say("</table></div>");
    }

    private static String cell(String text) {
        return "<td class=\"n\">" + text + "</td>";
    }

    private void faults() {
        say("<h2>Faults</h2><div class=\"wide\"><table><tr><th class=\"n\">at</th><th class=\"n\">for</th>"
                + "<th>fault</th><th class=\"n\">gap</th><th class=\"n\">elections</th>"
                + "<th class=\"n\">all serve after</th></tr>");
        for (RunTimeline.FaultRecord each : chaosResult.timeline().faults()) {
            say("<tr>" + cell(TimeLabels.clock(each.beganSeconds()))
                    + cell(TimeLabels.seconds(each.endedSeconds() - each.beganSeconds())) + "<td>"
                    + escape(each.words())
                    + (each.isOverlapped() ? " (overlapped)" : "") + "</td>" + cell(TimeLabels.millis(each.gapMillis()))
                    + cell(number(each.terms())) + cell(TimeLabels.seconds(each.backSeconds())) + "</tr>");
        }
        say("</table></div>");
    }
}
