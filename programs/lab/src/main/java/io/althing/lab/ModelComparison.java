package io.althing.lab;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import io.althing.lab.model.ModelKind;
import io.althing.lab.scenario.LabCatalog;
import io.althing.lab.stage.Stage;
import io.althing.lab.stage.StageMove;
import io.althing.lab.stage.StageRecording;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The response to [LabRequest.Compare], with one recording for each model. A run is short and
/// deterministic, so the page gets the whole run at once, and requests a new run after each change.
record ModelComparison(
        int timeline,
        List<StageRecording> recordings,
        @Nullable LabCatalog catalog) {
    private static final Gson GSON = new GsonBuilder()
            .registerTypeAdapter(StageMove.Action.class, (JsonSerializer<StageMove.Action>)
                    (action, _, _) -> new JsonPrimitive(action.name().toLowerCase(Locale.ROOT)))
            .create();

    /// Runs the models, and returns the response in JSON.
    static String respond(LabRequest.Compare request) {
        List<StageRecording> recordings = request.models().stream()
                .map(model -> Stage.play(ModelKind.create(model), request.seed(), request.moves()))
                .toList();
        return GSON.toJson(
                new ModelComparison(request.timeline(), recordings, request.wantsCatalog() ? LabCatalog.load() : null));
    }
}
