package io.althing.lab;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import io.althing.lab.stage.StageMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A request that a browser page sends to the Lab over its WebSocket.
sealed interface LabRequest {
    /// Returns the number by which the page identifies a simulation run. The responses repeat this
    /// number.
    int timeline();

    /// Starts a new simulated cluster.
    ///
    /// @param token authenticates this and later requests; empty for an anonymous user
    /// @param fromMillis earlier events are simulated but not reported
    /// @param untilMillis the last millisecond to simulate; one less than `fromMillis` if nothing
    ///     is to be reported yet
    record Start(int timeline, String token, LabScript labScript, int fromMillis, int untilMillis)
            implements LabRequest {
        public Start {
            LabScript.require(untilMillis >= 0 && untilMillis <= LabScript.MILLIS_MAX, "until");
            LabScript.require(fromMillis >= 0 && fromMillis <= untilMillis + 1, "from");
        }
    }

    /// Continues the current simulated cluster.
    ///
    /// @param moves additional moves, at times that have not been simulated yet
    /// @param untilMillis the last millisecond to simulate
    /// @param isToChange whether to stop early, as soon as the state of a member changes
    record Continue(int timeline, List<LabScript.Move> moves, int untilMillis, boolean isToChange)
            implements LabRequest {
        public Continue {
            moves = LabScript.sorted(moves);
            LabScript.require(untilMillis >= 0 && untilMillis <= LabScript.MILLIS_MAX, "until");
        }
    }

    /// Runs one or two protocol models from start to end with the same moves, so that the user can
    /// compare them.
    ///
    /// @param models the models with their options, in the format of
    ///     [io.althing.lab.model.ModelKind#create]
    /// @param wantsCatalog whether the response should also list all models, scenarios and texts
    record Compare(
            int timeline, String token, List<String> models, int seed, List<StageMove> moves, boolean wantsCatalog)
            implements LabRequest {
        public Compare {
            LabScript.require(models.size() <= 2, "the number of models");
            LabScript.require(moves.size() <= LabScript.MOVES_MAX, "the number of moves");
        }
    }

    /// Parses a request from JSON.
    ///
    /// @throws IllegalArgumentException if the request is invalid; the message says why
    static LabRequest parse(String json) {
        try {
            ObjectNode in = JsonTrees.asObject(JsonDialect.LENIENT.parse(json));
            String kind = JsonTrees.asText(field(in, "kind"));
            return switch (kind) {
                case "start" ->
                    new Start(
                            number(in, "timeline"),
                            JsonTrees.asText(field(in, "token")),
                            new LabScript(number(in, "seed"), number(in, "voters"), moves(in)),
                            number(in, "from"),
                            number(in, "until"));
                case "continue" ->
                    new Continue(
                            number(in, "timeline"),
                            moves(in),
                            number(in, "until"),
                            JsonTrees.asBoolean(field(in, "toChange")));
                case "compare" ->
                    new Compare(
                            number(in, "timeline"),
                            JsonTrees.asText(field(in, "token")),
                            elements(in, "models").map(JsonTrees::asText).toList(),
                            number(in, "seed"),
                            elements(in, "moves")
                                    .map(move -> stageMove(JsonTrees.asObject(move)))
                                    .toList(),
                            JsonTrees.asBoolean(field(in, "wantsCatalog")));
                default ->
                    throw new IllegalArgumentException(
                            "unknown kind '" + kind + "': use 'start', 'continue' or 'compare'");
            };
        } catch (IllegalStateException e) {
            // JsonTrees reports a value of the wrong type with this exception.
            throw new IllegalArgumentException("invalid request: " + e.getMessage(), e);
        }
    }

    private static List<LabScript.Move> moves(ObjectNode in) {
        List<LabScript.Move> moves = new ArrayList<>();
        for (JsonNode each : JsonTrees.asArray(field(in, "moves"))) {
            ObjectNode move = JsonTrees.asObject(each);
            LabScript.Action action = action(LabScript.Action.values(), move);
            moves.add(new LabScript.Move(number(move, "at"), action, number(move, "a"), number(move, "b")));
        }
        return moves;
    }

    private static StageMove stageMove(ObjectNode move) {
        return new StageMove(
                number(move, "at"), action(StageMove.Action.values(), move), number(move, "a"), number(move, "b"));
    }

    private static Stream<JsonNode> elements(ObjectNode in, String name) {
        return JsonTrees.asArray(field(in, name)).valueStream();
    }

    private static <A extends Enum<A>> A action(A[] all, ObjectNode move) {
        String name = JsonTrees.asText(field(move, "action"));
        for (A each : all) {
            if (each.name().toLowerCase(Locale.ROOT).equals(name)) {
                return each;
            }
        }
        throw new IllegalArgumentException("unknown action '" + name + "'");
    }

    private static int number(ObjectNode in, String name) {
        return (int) JsonTrees.asLong(field(in, name));
    }

    private static JsonNode field(ObjectNode in, String name) {
        JsonNode value = in.get(name);
        if (value == null) {
            throw new IllegalArgumentException("invalid request: it lacks '" + name + "'");
        }
        return value;
    }
}
