package io.althing.platform.activity;

import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// The names of one kind that one client uses in one way. The lock of its [ClientRecord] guards it.
///
/// The table never forgets a use. When it must shrink, it adds the name that was used longest ago to
/// the *summary* of a prefix. So a view can still say that the client may have used the name, and
/// that it has not used any name outside of these prefixes.
final class NameTable {
    @Limit(
            of = "names of one kind that the record of use keeps for one client",
            per = Limit.Per.CONNECTION,
            beyond = "the oldest are summed up by prefix",
            harmless = "a view still says that the client may have used such a name")
    static final int NAMES_MAX = 4_096;

    /// The first summaries are for the parents of names, and the others for their first segments.
    private static final int PARENTS_MAX = 8;

    private static final int SUMMARIES_MAX = 32;
    private static final int ADMITTED_ONE_IN = 32;

    /// The memory of a table, and that of a counter with its entry and its name, without the text.
    static final int TABLE_BYTES = 320;

    private static final int COUNTER_BYTES = 160;

    final UseType type;
    final NameKind kind;
    final boolean isPrefix;

    /// In the order of their last use.
    final LinkedHashMap<Bytes, UseCounter> names = new LinkedHashMap<>(4, 0.75f, true);

    final Map<Bytes, UseCounter> summaries = new HashMap<>();
    long bytes = TABLE_BYTES;

    /// The last summary for a prefix that is not empty. The next name usually belongs there too.
    private @Nullable UseCounter lastSummary;

    NameTable(ReportedName first) {
        this.type = first.type();
        this.kind = first.kind();
        this.isPrefix = first.isPrefix();
    }

    boolean isFor(ReportedName name) {
        return type == name.type() && isPrefix == name.isPrefix() && kind.equals(name.kind());
    }

    /// Returns the counter for a use of a name. That is its summary while the client floods the table
    /// with names of one prefix, because replacing a counter for each request would be slow. Some of
    /// these names still get a counter, so a hot name soon has its own.
    UseCounter counterOf(Bytes name, int minute, long nowMillis) {
        UseCounter counter = names.get(name);
        if (counter == null) {
            if (lastSummary != null
                    && lastSummary.recent(minute) > NAMES_MAX
                    && ReportedName.startsWith(name, lastSummary.name)
                    && ThreadLocalRandom.current().nextInt(ADMITTED_ONE_IN) != 0) {
                return lastSummary;
            }
            shrinkTo(NAMES_MAX - 1);
            counter = new UseCounter(name, nowMillis);
            names.put(name, counter);
            bytes += COUNTER_BYTES + name.length();
        }
        return counter;
    }

    /// Removes a counter that has counted nothing.
    void remove(UseCounter counter) {
        if (names.remove(counter.name, counter)) {
            bytes -= COUNTER_BYTES + counter.name.length();
        }
    }

    void shrinkTo(int size) {
        while (names.size() > size) {
            UseCounter oldest = names.pollFirstEntry().getValue();
            bytes -= COUNTER_BYTES + oldest.name.length();
            summaryOf(oldest.name, oldest.firstMillis).absorb(oldest);
        }
    }

    /// Returns the summary to which a name belongs.
    UseCounter summaryOf(Bytes name, long nowMillis) {
        if (lastSummary != null && ReportedName.startsWith(name, lastSummary.name)) {
            return lastSummary;
        }
        UseCounter found = summary(name, ReportedName.parentLength(name), PARENTS_MAX, nowMillis);
        if (found == null) {
            found = summary(name, ReportedName.firstSegmentLength(name), SUMMARIES_MAX, nowMillis);
        }
        if (found != null) {
            lastSummary = found;
            return found;
        }
        UseCounter all = summaries.get(Bytes.EMPTY);
        return all == null ? addSummary(Bytes.EMPTY, nowMillis) : all;
    }

    private @Nullable UseCounter summary(Bytes name, int length, int summariesMax, long nowMillis) {
        if (length == 0) {
            return null;
        }
        Bytes prefix = Bytes.wrap(Arrays.copyOf(name.array(), length));
        UseCounter known = summaries.get(prefix);
        return known == null && summaries.size() < summariesMax ? addSummary(prefix, nowMillis) : known;
    }

    private UseCounter addSummary(Bytes prefix, long nowMillis) {
        var summary = new UseCounter(prefix, nowMillis);
        summaries.put(prefix, summary);
        bytes += COUNTER_BYTES + prefix.length();
        return summary;
    }
}
