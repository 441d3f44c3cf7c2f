package io.althing.cli.migrate;

import io.althing.cli.migrate.Part.Match;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.ProgressLine;
import io.althing.cli.terminal.Terminal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// One pass over the items of a [Part]. It compares each item with the cluster, optionally writes
/// it, and counts the results.
final class PartRun<T> {
    private static final long BATCH_BYTES_MAX = 256 << 10;
    private static final int EXAMPLES_MAX = 5;

    private final Part<T> part;
    private final Set<Match> toWrite;
    private final Map<Match, Long> counts = new EnumMap<>(Match.class);
    private final Map<Match, List<String>> examples = new EnumMap<>(Match.class);
    private long written;

    private PartRun(Part<T> part, Set<Match> toWrite) {
        this.part = part;
        this.toWrite = toWrite;
    }

    /// Runs a pass over a part and returns its counts.
    ///
    /// @param activity the word for the progress line, such as `copying`
    /// @param toWrite the comparison results for which an item is written; empty to only compare
    static <T> PartRun<T> of(Part<T> part, Terminal terminal, String activity, Set<Match> toWrite) throws IOException {
        var run = new PartRun<>(part, toWrite);
        try (var progress = new ProgressLine(terminal, activity + " " + part.kind())) {
            run.run(progress);
        }
        return run;
    }

    private void run(ProgressLine progress) throws IOException {
        Iterable<T> items = part.items();
        long total = items instanceof Collection<T> all ? all.size() : 0;
        List<T> batch = new ArrayList<>();
        long bytes = 0;
        for (T item : items) {
            long size = part.sizeBytes(item);
            if (!batch.isEmpty() && (batch.size() >= part.batchItemsMax() || bytes + size > BATCH_BYTES_MAX)) {
                handle(List.copyOf(batch));
                progress.at(total(), total, total() + (total > 0 ? " of " + total : ""));
                batch.clear();
                bytes = 0;
            }
            batch.add(item);
            bytes += size;
        }
        if (!batch.isEmpty()) {
            handle(batch);
        }
    }

    private void handle(List<T> batch) throws IOException {
        List<Match> matches = part.compare(batch);
        List<T> due = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            Match match = matches.get(i);
            if (counts.merge(match, 1L, Long::sum) <= EXAMPLES_MAX) {
                examples.computeIfAbsent(match, _ -> new ArrayList<>())
                        .add(EscapedText.cell(part.nameOf(batch.get(i))));
            }
            if (toWrite.contains(match)) {
                due.add(batch.get(i));
            }
        }
        if (!due.isEmpty()) {
            part.write(due);
            written += due.size();
        }
    }

    /// Calls [Part#prepare] if this pass has found items that need to be written.
    void prepare() throws IOException {
        if (count(Match.EQUAL) < total()) {
            part.prepare(count(Match.DIFFERENT) > 0);
        }
    }

    String kind() {
        return part.kind();
    }

    long count(Match match) {
        return counts.getOrDefault(match, 0L);
    }

    long total() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    long written() {
        return written;
    }

    /// Returns the names of the first items with this comparison result, such as `keys: a, b and 7
    /// more`.
    String examples(Match match) {
        List<String> names = examples.getOrDefault(match, List.of());
        long more = count(match) - names.size();
        return kind() + ": " + String.join(", ", names) + (more > 0 ? " and " + more + " more" : "");
    }
}
