package io.althing.lab;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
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
            JsonObject in = JsonParser.parseString(json).getAsJsonObject();
            String kind = field(in, "kind").getAsString();
            return switch (kind) {
                case "start" ->
                    new Start(
                            number(in, "timeline"),
                            field(in, "token").getAsString(),
                            new LabScript(number(in, "seed"), number(in, "voters"), moves(in)),
                            number(in, "from"),
                            number(in, "until"));
                case "continue" ->
                    new Continue(
                            number(in, "timeline"),
                            moves(in),
                            number(in, "until"),
                            field(in, "toChange").getAsBoolean());
                case "compare" ->
                    new Compare(
                            number(in, "timeline"),
                            field(in, "token").getAsString(),
                            elements(in, "models").map(JsonElement::getAsString).toList(),
                            number(in, "seed"),
                            elements(in, "moves")
                                    .map(move -> stageMove(move.getAsJsonObject()))
                                    .toList(),
                            field(in, "wantsCatalog").getAsBoolean());
                default ->
                    throw new IllegalArgumentException(
                            "unknown kind '" + kind + "': use 'start', 'continue' or 'compare'");
            };
        } catch (JsonParseException | IllegalStateException | UnsupportedOperationException e) {
            // Gson reports values of the wrong type with these exceptions.
            throw new IllegalArgumentException("invalid request: " + e.getMessage(), e);
        }
    }

    private static List<LabScript.Move> moves(JsonObject in) {
        List<LabScript.Move> moves = new ArrayList<>();
        for (JsonElement each : field(in, "moves").getAsJsonArray()) {
            JsonObject move = each.getAsJsonObject();
            LabScript.Action action = action(LabScript.Action.values(), move);
            moves.add(new LabScript.Move(number(move, "at"), action, number(move, "a"), number(move, "b")));
        }
        return moves;
    }

    private static StageMove stageMove(JsonObject move) {
        return new StageMove(
                number(move, "at"), action(StageMove.Action.values(), move), number(move, "a"), number(move, "b"));
    }

    private static Stream<JsonElement> elements(JsonObject in, String name) {
        return field(in, name).getAsJsonArray().asList().stream();
    }

    private static <A extends Enum<A>> A action(A[] all, JsonObject move) {
        String name = field(move, "action").getAsString();
        for (A each : all) {
            if (each.name().toLowerCase(Locale.ROOT).equals(name)) {
                return each;
            }
        }
        throw new IllegalArgumentException("unknown action '" + name + "'");
    }

    private static int number(JsonObject in, String name) {
        return field(in, name).getAsInt();
    }

    private static JsonElement field(JsonObject in, String name) {
        JsonElement value = in.get(name);
        if (value == null) {
            throw new IllegalArgumentException("invalid request: it lacks '" + name + "'");
        }
        return value;
    }
}
