package io.althing.lab.scenario;

import io.althing.lab.stage.StageMove;
import java.util.List;

/// A prepared example for the Lab: models, moves, and texts that explain what the run shows.
///
/// @param models one or two models, in the format of [io.althing.lab.model.ModelKind#create]
/// @param script the moves, one line each in the format of [StageMove#parse]
public record LabScenario(
        String name, String group, List<String> models, int seed, List<String> script, Texts en, Texts zh) {
    /// The texts of a scenario in one language.
    ///
    /// @param watch tells the user what to look at during the run
    public record Texts(String title, String text, String watch, String question, String answer) {}

    public List<StageMove> moves() {
        return script.stream().flatMap(line -> StageMove.parse(line).stream()).toList();
    }
}
