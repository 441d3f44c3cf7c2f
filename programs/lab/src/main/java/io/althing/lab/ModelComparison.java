package io.althing.lab;

import io.althing.format.json.JsonRecords;
import io.althing.lab.model.ModelKind;
import io.althing.lab.scenario.LabCatalog;
import io.althing.lab.stage.Stage;
import io.althing.lab.stage.StageRecording;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response to [LabRequest.Compare], with one recording for each model. A run is short and
/// deterministic, so the page gets the whole run at once, and requests a new run after each change.
record ModelComparison(
        int timeline,
        List<StageRecording> recordings,
        @Nullable LabCatalog catalog) {

    /// Runs the models, and returns the response in JSON.
    static String respond(LabRequest.Compare request) {
        List<StageRecording> recordings = request.models().stream()
                .map(model -> Stage.play(ModelKind.create(model), request.seed(), request.moves()))
                .toList();
        return JsonRecords.write(
                new ModelComparison(request.timeline(), recordings, request.wantsCatalog() ? LabCatalog.load() : null));
    }
}
