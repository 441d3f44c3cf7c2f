package io.althing.feature.registry.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TagCountsTest {
    private static final int TAGS = 100;

    private static RegistryOperation put(String name, String tagPrefix) {
        String[] tags = IntStream.range(0, TAGS).mapToObj(i -> tagPrefix + i).toArray(String[]::new);
        var instance = RegistryFixture.instance("web", new InstanceId("node", name), tags);
        return new RegistryOperation.PutInstance(instance, InstanceState.UP, 0, RegistryOperation.ANY);
    }

    private static long stepsOfAlternatingTags(int featureLevel) {
        var registry = new RegistryFixture();
        registry.apply(new Command.RaiseFeatureLevel(featureLevel));
        registry.done(RegistryFixture.putNode("node"), put("one", "a"), put("other", "a"));
        registry.done(IntStream.range(0, 14)
                .mapToObj(i -> put("one", i % 2 == 0 ? "b" : "c"))
                .toArray(RegistryOperation[]::new));
        long steps = registry.store.lastSteps();
        registry.checkInvariants();
        assertThat(RegistryTables.TAGS.all().count(registry.store.keys(RegistryModule.NUMBER)))
                .isEqualTo(2 * TAGS);
        return steps;
    }

    @Test
    void aRequestThatReplacesTagsManyTimesWritesTheirCountsOnce() {
        assertThat(stepsOfAlternatingTags(FeatureLevel.SECOND))
                .isLessThan(stepsOfAlternatingTags(FeatureLevel.FIRST) / 4);
    }
}
