package io.althing.server.history;

import io.althing.api.mapping.Plural;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.store.data.ChangeAuthor;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Formats a comparison for an operator.
///
/// @param firstName describes the first side, such as the path of a data directory
public record ComparisonReport(Comparison comparison, String firstName, String secondName) {
    public String text() {
        List<String> lines = new ArrayList<>();
        lines.add(
                comparison.commonRevision() == 0
                        ? "The two sides have no write in common."
                        : "Both sides have the same history up to revision " + comparison.commonRevision() + ".");
        describe(firstName, comparison.first(), lines);
        describe(secondName, comparison.second(), lines);
        return String.join("\n", lines);
    }

    private static void describe(String name, Comparison.Side side, List<String> lines) {
        String head = EscapedText.line(name) + " is at revision " + side.revision() + ", and has ";
        if (side.total() == 0) {
            lines.add(head + "nothing that the other side lacks.");
            return;
        }
        lines.add(head + Plural.of(side.total(), "change") + " that the other side lacks: "
                + side.counts().entrySet().stream()
                        .map(each -> each.getKey() + " " + each.getValue())
                        .collect(Collectors.joining(", ")));
        side.newest().forEach(change -> lines.add("  " + line(change)));
        if (side.total() > side.newest().size()) {
            lines.add("  and " + (side.total() - side.newest().size()) + " more");
        }
        if (!side.isCertain()) {
            lines.add(
                    "  The other side has compacted its history, so it may have had some of these and replaced them.");
        }
    }

    private static String line(Comparison.Change change) {
        String line = change.kind() + " " + EscapedText.cell(change.name()) + ": " + Json.word(change.action());
        if (change.revision() != 0) {
            line += " at revision " + change.revision();
        }
        if (change.author() instanceof ChangeAuthor author) {
            line += ", " + Instant.ofEpochMilli(author.atMillis())
                    + (author.user().isEmpty() ? "" : ", by " + EscapedText.cell(author.user()));
        }
        return line;
    }

    public Json json() {
        return Json.of("commonRevision", comparison.commonRevision())
                .with("sides", List.of(json(firstName, comparison.first()), json(secondName, comparison.second())));
    }

    private static Json json(String name, Comparison.Side side) {
        return Json.of("name", name)
                .with("revision", side.revision())
                .with("total", side.total())
                .with("counts", Json.from(side.counts()))
                .with("certain", side.isCertain())
                .with(
                        "newest",
                        side.newest().stream().map(ComparisonReport::json).toList());
    }

    private static Json json(Comparison.Change change) {
        Json json = Json.of("kind", change.kind())
                .with("name", change.name())
                .with("action", Json.word(change.action()))
                .with("revision", change.revision());
        return change.author() instanceof ChangeAuthor author
                ? json.with("atMillis", author.atMillis()).with("user", author.user())
                : json;
    }
}
