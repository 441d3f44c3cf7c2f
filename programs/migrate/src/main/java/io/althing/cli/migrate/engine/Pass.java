package io.althing.cli.migrate.engine;

import io.althing.cli.migrate.engine.Part.Match;
import io.althing.cli.terminal.EscapedText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;

/// One pass over the items of a [Part]. It compares each item with the cluster, optionally writes
/// it, and counts the results. Passes are used by:
///
/// - `migrate from`, which copies the data once;
/// - a live migration of keys or configuration, for its first copy;
/// - a live migration of services, for each of its rounds.
public final class Pass<T> {
    private static final long BATCH_BYTES_MAX = 256 << 10;
    private static final int EXAMPLES_MAX = 5;

    private final Part<T> part;
    private final Set<Match> toWrite;
    private final Map<Match, Long> counts = new EnumMap<>(Match.class);
    private final Map<Match, List<String>> examples = new EnumMap<>(Match.class);
    private final List<T> batch = new ArrayList<>();
    private long batchBytes;
    private long written;

    private Pass(Part<T> part, Set<Match> toWrite) {
        this.part = part;
        this.toWrite = toWrite;
    }

    /// Runs a pass over a part and returns its counts.
    ///
    /// @param toWrite the comparison results for which an item is written; empty to only compare
    /// @param progress receives the number of items so far
    public static <T> Pass<T> of(Part<T> part, Set<Match> toWrite, LongConsumer progress) throws IOException {
        var pass = new Pass<>(part, toWrite);
        pass.run(progress);
        return pass;
    }

    private void run(LongConsumer progress) throws IOException {
        part.items().forEach(item -> {
            long size = part.sizeBytes().applyAsLong(item);
            if (!batch.isEmpty() && (batch.size() >= part.batchItemsMax() || batchBytes + size > BATCH_BYTES_MAX)) {
                handleBatch();
                progress.accept(total());
            }
            batch.add(item);
            batchBytes += size;
        });
        if (!batch.isEmpty()) {
            handleBatch();
        }
    }

    private void handleBatch() throws IOException {
        List<Match> matches = part.comparison().run(batch);
        List<T> due = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            Match match = matches.get(i);
            if (counts.merge(match, 1L, Long::sum) <= EXAMPLES_MAX) {
                examples.computeIfAbsent(match, _ -> new ArrayList<>())
                        .add(EscapedText.cell(part.name().apply(batch.get(i))));
            }
            if (toWrite.contains(match)) {
                due.add(batch.get(i));
            }
        }
        if (!due.isEmpty()) {
            part.writer().write(due);
            written += due.size();
        }
        batch.clear();
        batchBytes = 0;
    }

    /// Prepares the cluster if this pass has found items that need to be written.
    public void prepare() throws IOException {
        if (count(Match.EQUAL) < total()) {
            part.preparation().write(count(Match.DIFFERENT) > 0);
        }
    }

    public String kind() {
        return part.kind();
    }

    public long count(Match match) {
        return counts.getOrDefault(match, 0L);
    }

    public long total() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    public long written() {
        return written;
    }

    /// Returns the names of the first items with this comparison result, such as `keys: a, b and 7
    /// more`.
    public String examples(Match match) {
        List<String> names = examples.getOrDefault(match, List.of());
        long more = count(match) - names.size();
        return kind() + ": " + String.join(", ", names) + (more > 0 ? " and " + more + " more" : "");
    }
}
