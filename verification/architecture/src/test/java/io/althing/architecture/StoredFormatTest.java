package io.althing.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.encoding.Schema;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.cluster.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares what each feature stores with its committed `schema.txt`.
class StoredFormatTest {
    private static final boolean IS_REWRITE = Boolean.getBoolean("schema.rewrite");
    /// The newest feature level that a release has. The formats of later levels may change freely.
    private static final int RELEASED_LEVEL = 0;

    private static final String LEVEL = "# All that this feature stores, up to feature level ";

    static Stream<String> features() {
        return Features.installed().stream()
                .filter(feature -> feature.getClass().getName().startsWith("io.althing.feature."))
                .map(Feature::name);
    }

    @ParameterizedTest
    @MethodSource("features")
    void whatIsStoredIsInTheSchemaAndWhatIsReleasedDoesNotChange(String name) throws IOException {
        List<String> current = Features.installed().stream()
                .filter(feature -> feature.name().equals(name))
                .flatMap(feature -> feature.stateMachines().stream())
                .flatMap(each -> ((TypedStateMachine<?>) each).schema().lines().stream())
                .distinct()
                .toList();
        Path file = Path.of("../../features", name, "schema.txt");
        List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of(LEVEL + 0);
        List<String> committed = lines.subList(1, lines.size());
        int level = Integer.parseInt(lines.getFirst().substring(LEVEL.length()));

        List<String> released = Schema.upTo(committed, RELEASED_LEVEL);
        assertThat(Schema.violations(released, RELEASED_LEVEL, current, FeatureLevel.NEWEST))
                .as("see \"Change what is stored\" in docs/contribute/extending.md; after a mere renaming, edit "
                        + file)
                .isEmpty();
        if (IS_REWRITE) {
            Files.write(
                    file,
                    Stream.concat(Stream.of(LEVEL + FeatureLevel.NEWEST), current.stream())
                            .toList());
        } else {
            assertThat(current.equals(committed) && level == FeatureLevel.NEWEST)
                    .as("what is stored has changed; record the change with"
                            + " ./althing test --only StoredFormatTest -Dschema.rewrite=true")
                    .isTrue();
        }
    }
}
