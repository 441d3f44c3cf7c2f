package io.althing.lab.stage;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// An action that the user schedules in a run: a fault, its repair, or a client's request. A move
/// for a node that the model lacks has no effect, so that two models can get the same moves.
///
/// @param at the virtual time of the move, in milliseconds
/// @param a the node concerned, starting at 1
/// @param b the other end of a link; 0 for actions that do not concern a link
public record StageMove(int at, Action action, int a, int b) {
    /// What a move does. `CUT`, `JOIN`, `SLOW` and `FAST` affect a network link only in the
    /// direction from node `a` to node `b`. `JUMP` sets a node's wall clock ahead.
    public enum Action {
        CRASH,
        START,
        PAUSE,
        RESUME,
        JUMP,
        CUT,
        JOIN,
        SLOW,
        FAST,
        WRITE,
        READ;

        /// Returns the name that the console uses.
        @JsonValue
        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static final int NODES_MAX = 8;

    public StageMove {
        if (at < 0 || at > Stage.MILLIS || a < 1 || a > NODES_MAX || b < 0 || b > NODES_MAX) {
            throw new IllegalArgumentException("a move is out of bounds");
        }
    }

    /// Parses one line of a script, which begins with the time in milliseconds:
    ///
    /// - `1000 crash 1,2` crashes nodes 1 and 2.
    /// - `1000 cut 1,2 3,4` cuts all links between the two groups, in both directions.
    /// - `1000 cut 1>3,4` cuts only the direction from node 1 to nodes 3 and 4.
    public static List<StageMove> parse(String text) {
        String[] words = text.split("[ >]", -1);
        int at = Integer.parseInt(words[0]);
        var action = Action.valueOf(words[1].toUpperCase(Locale.ROOT));
        return numbers(words[2])
                .flatMap(a -> words.length == 3
                        ? Stream.of(new StageMove(at, action, a, 0))
                        : numbers(words[3])
                                .flatMap(
                                        b -> Stream.of(new StageMove(at, action, a, b), new StageMove(at, action, b, a))
                                                .limit(text.contains(">") ? 1 : 2)))
                .toList();
    }

    private static Stream<Integer> numbers(String list) {
        return Stream.of(list.split(",", -1)).map(Integer::valueOf);
    }
}
