package io.althing.stacks.config;

import io.althing.format.hcl.syntax.Expr;
import java.util.List;
import java.util.Set;

/// Describes how a block is repeated: not at all, by `count`, or by `for_each`.
public sealed interface Repetition {
    record Once() implements Repetition {}

    record ByCount(Expr count) implements Repetition {}

    record ForEach(Expr collection) implements Repetition {}

    default List<Expr> expressions() {
        return switch (this) {
            case Once _ -> List.of();
            case ByCount(Expr count) -> List.of(count);
            case ForEach(Expr collection) -> List.of(collection);
        };
    }

    /// Returns the names that this repetition makes available to the block's expressions: `count`,
    /// `each`, or none.
    default Set<String> symbols() {
        return switch (this) {
            case Once _ -> Set.of();
            case ByCount _ -> Set.of("count");
            case ForEach _ -> Set.of("each");
        };
    }
}
