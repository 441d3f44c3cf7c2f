package io.althing.platform.activity.view;

import io.althing.api.v1.ActivitySpaceRequest;
import io.althing.api.v1.KindSpace;
import io.althing.api.v1.PrefixSpace;
import io.althing.node.Member;
import io.althing.platform.activity.ReportedName;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.read.OwnState;
import io.althing.platform.scope.WorkScope;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Adds up the bytes of one kind of key by prefix. It reads the index, because the store keeps no
/// sums by prefix. Every member has the same rows, so no other member is asked.
final class SpaceView {
    @Limit(
            of = "rows of one table that the view of the space reads",
            per = Limit.Per.REQUEST,
            beyond = "it estimates from a sample, and says so")
    static final int ROWS_MAX = 200_000;

    @Limit(of = "prefixes of one kind in the view of the space", per = Limit.Per.REQUEST)
    private static final int PREFIXES_MAX = 500;

    private static final int USUAL_PREFIXES = 20;

    private static final int ROWS_PER_SAMPLE = 10;
    /// A sample would miss the few rows that a caller wants among many others. So a view that skips
    /// rows reads this many times more, in all of its tables together.
    private static final int FILTERED_FACTOR = 10;

    private static final int BATCH = 256;

    /// When there are this many sums, the smaller half is dropped.
    private static final int SUMS_MAX = 8_192;

    /// The sums of a prefix or a name. They are fractions if a sampled row stands for several rows.
    private record Sum(double bytes, double count, boolean isPrefix) {
        Sum plus(Sum other) {
            return new Sum(bytes + other.bytes, count + other.count, isPrefix || other.isPrefix);
        }
    }

    private record NamedRow(Bytes name, long bytes) {}

    private record Batch(List<NamedRow> rows, @Nullable Bytes lastKey) {}

    private final Member member;
    private final ViewFilter filter;
    private final SpaceSource source;
    private final Bytes prefix;
    private final int rowsMax;
    private final Map<Bytes, Sum> sums = new HashMap<>();
    private Sum total = new Sum(0, 0, true);
    private boolean isSampled;
    private long filteredRowsLeft;

    SpaceView(Member member, ViewFilter filter, SpaceSource source, Bytes prefix, int rowsMax) {
        this.rowsMax = rowsMax;
        this.filteredRowsLeft = (long) rowsMax * FILTERED_FACTOR;
        this.member = member;
        this.filter = filter;
        this.source = source;
        this.prefix = prefix;
    }

    static int limitOf(ActivitySpaceRequest request) {
        return ViewMessages.limit(request.getLimit(), USUAL_PREFIXES, PREFIXES_MAX);
    }

    KindSpace measure(int limit) {
        for (int i = 0; i < source.parts().size(); i++) {
            SpaceSource.Part part = source.parts().get(i);
            for (Bytes each : prefixesToRead()) {
                for (KeyRange range : part.ranges().apply(each)) {
                    measure(part, range, each, i == 0);
                }
            }
        }
        var space = KindSpace.newBuilder()
                .setKind(source.kind().label())
                .setBytes(Math.round(total.bytes))
                .setCount(Math.round(total.count))
                .setIsSampled(isSampled)
                .setIsTruncated(sums.size() > limit);
        largest(limit)
                .forEach(each -> space.addPrefixes(PrefixSpace.newBuilder()
                        .setName(ByteStrings.toByteString(each.getKey()))
                        .setIsPrefix(each.getValue().isPrefix)
                        .setBytes(Math.round(each.getValue().bytes))
                        .setCount(Math.round(each.getValue().count))));
        return space.build();
    }

    /// Narrows the prefix to the caller's teams, so that other teams' rows cannot force a sample.
    private List<Bytes> prefixesToRead() {
        List<Bytes> ofTeams = filter.teams().stream()
                .map(team -> Bytes.utf8(source.prefixOfTeam().apply(team)))
                .filter(each -> ReportedName.startsWith(each, prefix))
                .distinct()
                .toList();
        // The prefix `/shop` includes `/shopping`.
        List<Bytes> disjoint = ofTeams.stream()
                .filter(each -> ofTeams.stream()
                        .noneMatch(other -> !other.equals(each) && ReportedName.startsWith(each, other)))
                .toList();
        return disjoint.isEmpty() ? List.of(prefix) : disjoint;
    }

    private void measure(SpaceSource.Part part, KeyRange range, Bytes wanted, boolean hasNames) {
        int rows = read(keys -> keys.count(range));
        if (rows <= rowsMax || isFiltered() && rows <= filteredRowsLeft) {
            filteredRowsLeft -= rows;
            // Each batch reads the latest state, because an older one can be compacted meanwhile.
            for (Bytes from = range.from(); from != null; ) {
                var rest = new KeyRange(from, range.to());
                Batch batch = read(keys -> batch(keys, rest, part, wanted));
                batch.rows.forEach(row -> add(row, 1, hasNames));
                from = batch.lastKey == null
                        ? null
                        : KeyRange.single(batch.lastKey).to();
            }
            return;
        }
        isSampled = true;
        int samples = rowsMax / ROWS_PER_SAMPLE;
        for (int i = 0; i < samples; i++) {
            double position = (i + 0.5) / samples;
            read(keys -> keys.count(range) == 0
                            ? Optional.<NamedRow>empty()
                            : row(keys, keys.keyAt(range, (int) (position * keys.count(range))), part, wanted))
                    .ifPresent(row -> add(row, (double) rows / samples, hasNames));
        }
    }

    /// Returns whether the ranges can have rows that the caller may not read, or did not ask for.
    private boolean isFiltered() {
        boolean isSorted = !source.prefixOfTeam().apply("any").isEmpty();
        return !filter.isRoot() || !isSorted && !prefix.isEmpty();
    }

    private <T> T read(Function<KeyspaceView, T> query) {
        WorkScope.checkpoint();
        return OwnState.read(member, source.stateMachine(), query);
    }

    private Batch batch(KeyspaceView keys, KeyRange range, SpaceSource.Part part, Bytes wanted) {
        List<KeyValue> listed = range.isEmpty() ? List.of() : keys.rangeWithoutValues(range, BATCH);
        return new Batch(
                listed.stream()
                        .flatMap(each -> row(keys, each.key(), part, wanted).stream())
                        .toList(),
                listed.size() < BATCH ? null : listed.getLast().key());
    }

    private Optional<NamedRow> row(KeyspaceView keys, Bytes key, SpaceSource.Part part, Bytes wanted) {
        Bytes name = part.nameOf().apply(key);
        return ReportedName.startsWith(name, wanted) && filter.mayRead(source.kind(), name)
                ? Optional.of(new NamedRow(name, (long) key.length() + keys.valueBytes(key)))
                : Optional.empty();
    }

    private void add(NamedRow row, double weight, boolean hasNames) {
        byte[] name = row.name.array();
        // A separator at the very beginning divides nothing.
        int end = Math.max(prefix.length(), 1);
        while (end < name.length && name[end] != source.separator()) {
            end++;
        }
        int length = Math.min(Math.min(end + 1, name.length), prefix.length() + ReportedName.BYTES_MAX);
        var sum = new Sum(row.bytes * weight, hasNames ? weight : 0, end < name.length || length < name.length);
        total = total.plus(sum);
        sums.merge(Bytes.wrap(Arrays.copyOf(name, length)), sum, Sum::plus);
        if (sums.size() == SUMS_MAX) {
            List<Map.Entry<Bytes, Sum>> kept = largest(SUMS_MAX / 2);
            sums.clear();
            kept.forEach(each -> sums.put(each.getKey(), each.getValue()));
            // Keep the current sum, whose rows may go on.
            sums.putIfAbsent(Bytes.wrap(Arrays.copyOf(name, length)), sum);
            // If a name has rows in several tables, a dropped sum can return, and is then too small.
            isSampled |= source.parts().size() > 1;
        }
    }

    private List<Map.Entry<Bytes, Sum>> largest(int limit) {
        return sums.entrySet().stream()
                .sorted(Comparator.<Map.Entry<Bytes, Sum>>comparingDouble(each -> -each.getValue().bytes)
                        .thenComparing(Map.Entry::getKey))
                .limit(limit)
                .map(each -> Map.entry(each.getKey(), each.getValue()))
                .toList();
    }
}
