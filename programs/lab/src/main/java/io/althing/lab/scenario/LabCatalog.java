package io.althing.lab.scenario;

import com.fasterxml.jackson.core.type.TypeReference;
import io.althing.format.json.JsonRecords;
import io.althing.lab.model.ModelKind;
import io.althing.lab.stage.StageMove;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Everything that the Lab's page offers the user: models, scenarios and display texts.
///
/// @param models the options of each model, by the model's name
/// @param moves the moves of each scenario, by the scenario's name
/// @param texts the display texts, by name and language
public record LabCatalog(
        Map<String, List<ModelKind.Option>> models,
        List<LabScenario> scenarios,
        Map<String, List<StageMove>> moves,
        Map<String, Map<String, String>> texts) {
    /// Loads the catalog from the resources. It is not cached, so it takes no memory while the Lab
    /// is unused.
    public static LabCatalog load() {
        Map<String, List<ModelKind.Option>> models = new LinkedHashMap<>();
        Stream.of(ModelKind.values()).forEach(kind -> models.put(kind.word(), kind.options()));
        List<LabScenario> scenarios = read("scenarios.json", new TypeReference<List<LabScenario>>() {});
        return new LabCatalog(
                models,
                scenarios,
                scenarios.stream().collect(Collectors.toMap(LabScenario::name, LabScenario::moves)),
                read("texts.json", new TypeReference<Map<String, Map<String, String>>>() {}));
    }

    private static <T> T read(String name, TypeReference<T> type) {
        try (var json = new InputStreamReader(
                Objects.requireNonNull(LabCatalog.class.getResourceAsStream(name)), StandardCharsets.UTF_8)) {
            return JsonRecords.parse(json, type.getType());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
