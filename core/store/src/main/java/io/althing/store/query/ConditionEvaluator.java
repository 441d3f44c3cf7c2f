package io.althing.store.query;

import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyCondition.Target;
import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.keyspace.IndexRanges;
import io.althing.store.keyspace.KeyEntry;
import java.util.List;

/// Evaluates the conditions of transactions on one state.
public final class ConditionEvaluator {
    private static final KeyEntry MISSING = new KeyEntry(new KeyValue(Bytes.EMPTY, 0, 0, 0, Bytes.EMPTY, 0), 0, 0, 0);

    private final RangeReader.Source source;

    public ConditionEvaluator(RangeReader.Source source) {
        this.source = source;
    }

    public boolean hold(List<KeyCondition> keyConditions) {
        for (KeyCondition keyCondition : keyConditions) {
            if (!holds(keyCondition)) {
                return false;
            }
        }
        return true;
    }

    private boolean holds(KeyCondition keyCondition) {
        KeyRange range = keyCondition.range();
        if (range.isSingle()) {
            source.budget().step(1);
            KeyEntry entry = source.keys().get(range.from().array());
            return entry == null ? holdsForNoKey(keyCondition) : holds(keyCondition, entry);
        }
        int count = IndexRanges.count(source.keys(), range);
        source.budget().step(count);
        var cursor = source.keys().ascending(IndexRanges.firstRank(source.keys(), range));
        for (int left = count; left > 0 && cursor.next(); left--) {
            KeyEntry entry = cursor.entry();
            source.budget().read(entry.key().length);
            if (!holds(keyCondition, entry)) {
                return false;
            }
        }
        return count > 0 || holdsForNoKey(keyCondition);
    }

    /// For a missing key, the numeric fields compare as zero. A comparison of its value always
    /// fails, even NOT_EQUAL.
    private boolean holdsForNoKey(KeyCondition keyCondition) {
        return keyCondition.target() != Target.VALUE && holds(keyCondition, MISSING);
    }

    private boolean holds(KeyCondition keyCondition, KeyEntry entry) {
        int order = switch (keyCondition.target()) {
            case VERSION -> Long.compare(entry.version, keyCondition.number());
            case CREATE -> Long.compare(entry.createRevision, keyCondition.number());
            case MOD -> Long.compare(entry.modRevision, keyCondition.number());
            case LEASE -> Long.compare(entry.lease, keyCondition.number());
            case VALUE -> value(entry).compareTo(keyCondition.value());
        };
        return switch (keyCondition.relation()) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NOT_EQUAL -> order != 0;
        };
    }

    private Bytes value(KeyEntry entry) {
        source.budget().load(entry.valueBytes, true);
        return source.withValues(List.of(entry.withoutValue()), MemoryBudget.UNBOUNDED)
                .getFirst()
                .value();
    }
}
