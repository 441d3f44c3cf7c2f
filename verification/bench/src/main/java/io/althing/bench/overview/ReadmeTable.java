package io.althing.bench.overview;

import static io.althing.bench.overview.MarkdownCells.figure;
import static io.althing.bench.overview.MarkdownCells.mebibytes;
import static io.althing.bench.overview.MarkdownCells.plain;

import io.althing.bench.turn.ServerFootprint;
import io.althing.bench.turn.TurnFigures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Writes the table of figures in both READMEs from the saved turns of the published overview.
///
/// The text of each table is a resource of this package, with placeholders such as
/// `{etcd.peer.warm}`. A row is left out if one of its figures was not measured. A part of a row in
/// double brackets is left out in the same way.
final class ReadmeTable {
    static final String PUBLISHED_PAGE = "docs/understand/performance/overview.md";
    static final List<String> FILES = List.of("README.md", "README.zh.md");

    /// The READMEs show a load in which Althing is faster, and the load in which it is furthest
    /// behind.
    private static final List<String> SHOWN_TURNS = List.of(
            SavedTurns.ours("etcd"), SavedTurns.peer("etcd"), SavedTurns.ours("redis"), SavedTurns.peer("redis"));

    private static final Pattern TABLE = Pattern.compile("(?m)(?:^\\|.*\\n)+");
    private static final Pattern OPTIONAL_PART = Pattern.compile("\\[\\[(.*?)]]");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([\\w.]+)}");

    private final Map<String, String> values = new HashMap<>();

    ReadmeTable(List<ComparedPair> pairs, SavedTurns saved) {
        for (String turn : SHOWN_TURNS) {
            saved.figures(turn, TurnFigures.class).ifPresent(figures -> {
                put(turn + ".system", saved.system(turn));
                put(turn + ".coldSeconds", plain(figures.cold().seconds()));
                put(turn + ".cold", figure(figures.cold().perSecond()));
                put(turn + ".warm", figure(figures.warm().perSecond()));
                put(turn + ".memory", mebibytes(figures.footprint().endBytes()));
                if (figures.fixed().isReached()) {
                    put(turn + ".due", plain(figures.fixed().duePerSecond()));
                    put(turn + ".p50", figure(figures.fixed().p50Millis()));
                    put(turn + ".p99", figure(figures.fixed().p99Millis()));
                }
            });
        }
        for (String turn : List.of(SavedTurns.ours(OverviewRun.RECOVERY), SavedTurns.peer(OverviewRun.RECOVERY))) {
            saved.figures(turn, OperatingFigures.class).ifPresent(figures -> {
                put(turn + ".failover", figure(figures.failoverSeconds()));
                put(turn + ".idle", mebibytes(figures.idleBytes()));
            });
        }
        MixedComparison.of(pairs, saved).ifPresent(mixed -> {
            put("mixed.althing", mixed.ours().footprint());
            put("mixed.peer", mixed.sumOfPeers());
            put("mixed.due", plain(mixed.duePerSecond()));
            put("mixed.measured", String.join(", ", mixed.servers(true)));
            put("mixed.missing", String.join(", ", mixed.servers(false)));
            put("mixed.behind", String.join(", ", mixed.missedRates()));
            putLatencies(mixed);
        });
    }

    /// Compares the p99 of each load that was measured on both sides.
    private void putLatencies(MixedComparison mixed) {
        var ours = new DoubleSummaryStatistics();
        var peers = new DoubleSummaryStatistics();
        int slowerLoads = 0;
        for (MixedComparison.Share share : mixed.shares()) {
            if (share.theirs() instanceof TurnFigures theirs) {
                double ourMillis = share.ours().p99Millis();
                double peerMillis = theirs.fixed().p99Millis();
                ours.accept(ourMillis);
                peers.accept(peerMillis);
                slowerLoads += ourMillis > peerMillis ? 1 : 0;
                put("mixed." + share.pair().name() + ".p99", figure(ourMillis));
            }
        }
        if (ours.getCount() > 0) {
            put("mixed.loads", Long.toString(ours.getCount()));
            put("mixed.slowerLoads", Integer.toString(slowerLoads));
            put("mixed.althing.p99Min", figure(ours.getMin()));
            put("mixed.althing.p99Max", figure(ours.getMax()));
            put("mixed.peer.p99Min", figure(peers.getMin()));
            put("mixed.peer.p99Max", figure(peers.getMax()));
        }
    }

    private void put(String name, ServerFootprint footprint) {
        if (footprint.servers() > 0) {
            put(name + ".servers", Long.toString(footprint.servers()));
            put(name + ".startMemory", mebibytes(footprint.startBytes()));
            put(name + ".memory", mebibytes(footprint.endBytes()));
            put(name + ".cores", figure(footprint.workingCores()));
            put(name + ".compilerCores", figure(footprint.compilerCores()));
        }
    }

    private void put(String name, String value) {
        if (!value.isEmpty() && !value.equals(MarkdownCells.ABSENT)) {
            values.put(name, value);
        }
    }

    void write(Path checkout) throws IOException {
        for (String file : FILES) {
            Files.writeString(checkout.resolve(file), updated(checkout, file));
        }
    }

    /// Returns the text of a README with the current table. The old table is the one that begins
    /// with the same line as the new one.
    String updated(Path checkout, String file) throws IOException {
        String text = Files.readString(checkout.resolve(file));
        String table = table(file);
        String header = table.substring(0, table.indexOf('\n'));
        MatchResult old = TABLE.matcher(text)
                .results()
                .filter(each -> each.group().startsWith(header))
                .findFirst()
                .orElseThrow(() ->
                        new IOException(file + " has no table for the figures: add one that begins with " + header));
        return text.substring(0, old.start()) + table + text.substring(old.end());
    }

    String table(String file) throws IOException {
        return template(file)
                .lines()
                .map(row -> OPTIONAL_PART
                        .matcher(row)
                        .replaceAll(part ->
                                Matcher.quoteReplacement(filled(part.group(1)).orElse(""))))
                .flatMap(row -> filled(row).stream())
                .collect(Collectors.joining("\n", "", "\n"));
    }

    static String template(String file) throws IOException {
        try (InputStream in = Objects.requireNonNull(ReadmeTable.class.getResourceAsStream(file + ".txt"), file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// Replaces all placeholders in a text. Returns empty if one of them has no value.
    private Optional<String> filled(String text) {
        if (!PLACEHOLDER.matcher(text).results().allMatch(name -> values.containsKey(name.group(1)))) {
            return Optional.empty();
        }
        return Optional.of(PLACEHOLDER
                .matcher(text)
                .replaceAll(name -> Matcher.quoteReplacement(values.getOrDefault(name.group(1), ""))));
    }
}
