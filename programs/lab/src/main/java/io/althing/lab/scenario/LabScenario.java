package io.althing.lab.scenario;

import io.althing.lab.stage.StageMove;
import java.util.List;

/// A prepared run, with a question that it answers.
///
/// @param models one or two, as for [io.althing.lab.model.ModelKind#create]
/// @param script as for [StageMove#parse]
public record LabScenario(
        String name, String group, List<String> models, int seed, List<String> script, Texts en, Texts zh) {
    /// @param watch what to look at
    public record Texts(String title, String text, String watch, String question, String answer) {}

    public List<StageMove> moves() {
        return script.stream().flatMap(line -> StageMove.parse(line).stream()).toList();
    }
}
