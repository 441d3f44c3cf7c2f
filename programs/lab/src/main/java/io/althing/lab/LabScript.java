package io.althing.lab;

import java.util.Comparator;
import java.util.List;

/// The input of a [LabCluster]: a list of moves, which are actions at fixed virtual times. The same
/// script always leads to the same events.
///
/// @param seed the seed of all random values, which are the timeouts of members and the delays of
///     messages
/// @param voters the initial number of voters; the other members run, but are not part of the
///     cluster yet
/// @param moves the moves; the constructor sorts them by time
record LabScript(long seed, int voters, List<Move> moves) {
    static final int MILLIS_MAX = 120_000;
    static final int MOVES_MAX = 300;

    /// What a move does. `CUT`, `JOIN`, `SLOW` and `FAST` affect a network link only in the
    /// direction from member `a` to member `b`.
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

    /// One action at a virtual time.
    ///
    /// @param a the member concerned, starting at 1; for `MEMBERS`, the new number of voters
    /// @param b the other end of a link; 0 for actions that do not concern a link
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
