package io.althing.bench.sizing;

import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The operations that add and remove the items of one feature.
///
/// @param single adds the item with the given number in one request, and returns the action that
///     removes it
/// @param batch the most items that one call of `filling` adds
/// @param removalOfAll removes all items of a round, for a feature that cannot remove single items;
///     otherwise null
record GrowingFeature(
        IntFunction<CompletionStage<Removal>> single,
        int batch,
        SampleData.Adder filling,
        @Nullable Removal removalOfAll) {
    interface Removal {
        CompletionStage<?> run();
    }

    GrowingFeature(IntFunction<CompletionStage<Removal>> single, int batch, SampleData.Adder filling) {
        this(single, batch, filling, null);
    }

    /// Creates the operations for a protocol that can add only one item at a time.
    GrowingFeature(IntFunction<CompletionStage<Removal>> single) {
        this(single, 1, (from, _) -> single.apply(from));
    }
}
