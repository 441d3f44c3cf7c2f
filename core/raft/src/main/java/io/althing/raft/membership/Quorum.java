package io.althing.raft.membership;

import java.util.Arrays;
import java.util.Collection;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Computes majorities of a set of voters. A decision in a joint configuration needs a majority of
/// both of its sets. An empty set agrees with everything, so an ordinary configuration can be
/// treated as a joint one with no outgoing voters.
public final class Quorum {
    private Quorum() {}

    /// Returns the highest index that a majority has reached; [Long#MAX_VALUE] without voters.
    public static <T> long majorityIndex(Collection<T> voters, ToLongFunction<T> index) {
        if (voters.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long[] indexes = new long[voters.size()];
        int i = 0;
        for (T voter : voters) {
            indexes[i++] = index.applyAsLong(voter);
        }
        Arrays.sort(indexes);
        // In ascending order, the last n/2 + 1 voters are a majority, and all have reached this index.
        return indexes[indexes.length - (indexes.length / 2 + 1)];
    }

    /// Returns whether a majority satisfies the condition; true without voters.
    public static <T> boolean isMajority(Collection<T> voters, Predicate<T> condition) {
        if (voters.isEmpty()) {
            return true;
        }
        int count = 0;
        for (T voter : voters) {
            if (condition.test(voter)) {
                count++;
            }
        }
        return count > voters.size() / 2;
    }
}
