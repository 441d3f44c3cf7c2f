package io.althing.lab;

import java.util.Comparator;
import java.util.List;

/// Actions on a [LabCluster] at fixed times. The same script with the same seed always leads to the
/// same events.
///
/// @param seed of all random values: timeouts of members and delays of messages
/// @param voters number of initial voters; the other members stand by
/// @param moves ascending by time
record LabScript(long seed, int voters, List<Move> moves) {
    static final int MILLIS_MAX = 120_000;
    static final int MOVES_MAX = 300;

    /// The possible actions. Links have a direction.
    enum Action {
        CRASH,
        START,
        CUT,
        JOIN,
        SLOW,
        FAST,
        PROPOSE,
        TRANSFER,
        MEMBERS
    }

    /// @param a the member concerned, from 1; for MEMBERS the new number of voters
    /// @param b the other end of a link; otherwise 0
    record Move(int atMillis, Action action, int a, int b) {
        Move {
            require(atMillis >= 0, "the time of a move");
            require(a >= 1 && a <= LabCluster.MEMBERS && b >= 0 && b <= LabCluster.MEMBERS, "a move");
        }
    }

    LabScript {
        moves = sorted(moves);
        require(voters >= 1 && voters <= LabCluster.MEMBERS, "voters");
        require(moves.size() <= MOVES_MAX, "the number of moves");
    }

    static List<Move> sorted(List<Move> moves) {
        return moves.stream().sorted(Comparator.comparingLong(Move::atMillis)).toList();
    }

    static void require(boolean condition, String what) {
        if (!condition) {
            throw new IllegalArgumentException(what + " is out of bounds");
        }
    }
}
