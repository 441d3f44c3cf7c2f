package io.althing.bench.sizing;

import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// How the items of one feature are added and removed.
///
/// @param single adds the item with a number in one request, and returns its removal
/// @param batch how many items `filling` adds at most
/// @param removalOfAll replaces the removals of single items, if those cannot be removed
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

    /// For a protocol that takes one item at a time.
    GrowingFeature(IntFunction<CompletionStage<Removal>> single) {
        this(single, 1, (from, _) -> single.apply(from));
    }
}
