package io.althing.feature.kubernetes.controller;

import static io.althing.feature.kubernetes.controller.ExampleObjects.object;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.REPLICA_SETS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FrameTest {
    private static final ObjectKey KEY = PODS.key("shop", "a");

    @Test
    void aKeyThatIsAddedWhileItRunsRunsOnceMore() {
        var work = new KeyedWork();
        work.add(KEY);
        assertThat(work.take(0)).isEqualTo(KEY);
        work.add(KEY);
        work.add(KEY);
        assertThat(work.take(0)).isNull();
        work.end(KEY, false, 0);
        assertThat(work.take(0)).isEqualTo(KEY);
        work.end(KEY, false, 0);
        assertThat(work.dueMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void theDelayAfterFailuresDoublesUpToHalfAMinute() {
        var work = new KeyedWork();
        work.add(KEY);
        List<Long> delays = new ArrayList<>();
        for (long now = 0; delays.size() < 80; now = work.dueMillis()) {
            assertThat(work.take(now)).isEqualTo(KEY);
            work.end(KEY, true, now);
            delays.add(work.dueMillis() - now);
        }
        assertThat(delays).startsWith(10L, 20L, 40L).endsWith(30_000L).isSorted();
    }

    @Test
    void aLimitedQueueLeavesTheKeysThatDoNotFitToASweep() {
        var all =
                IntStream.range(0, 100).mapToObj(i -> PODS.key("shop", "p" + i)).toList();
        var open = new TreeSet<>(all);
        var work = new KeyedWork();
        work.limit(4, () -> List.copyOf(open).stream());
        all.forEach(work::add);
        var failedOnce = new HashSet<ObjectKey>();

        for (long now = 0; now != Long.MAX_VALUE; now = Math.max(now, work.dueMillis())) {
            assertThat(work.waiting()).isLessThanOrEqualTo(4);
            if (work.take(now) instanceof ObjectKey key) {
                boolean hasFailed = failedOnce.add(key);
                open.removeIf(each -> !hasFailed && each.equals(key));
                work.end(key, hasFailed, now);
            }
        }

        assertThat(open).isEmpty();
    }

    @Test
    void theIndexesFollowChanges() {
        var cache = new ObjectCache(List.of(PODS));
        ObjectNode owner = object(REPLICA_SETS, "web", "");
        cache.put(REPLICA_SETS.keyOf(owner), owner);

        cache.put(KEY, object(PODS, "a", ""));
        assertThat(cache.withoutController(PODS, "shop")).hasSize(1).isEqualTo(cache.podsOn(""));

        cache.put(KEY, Owners.adopt(object(PODS, "a", "'spec':{'nodeName':'n1'}"), owner));
        assertThat(cache.withoutController(PODS, "shop")).isEmpty();
        assertThat(cache.podsOn("")).isEmpty();
        assertThat(cache.controlledBy(owner, PODS)).hasSize(1).isEqualTo(cache.podsOn("n1"));

        cache.put(KEY, null);
        assertThat(cache.dependents("web")).isEmpty();
        assertThat(cache.keyOf("a")).isNull();
    }

    @Test
    void theSettingSelectsControllers() {
        var settings = new ControllerSettings(ControllerSettings.parse("all,-scheduler"), Duration.ZERO);
        assertThat(settings.runs("job")).isTrue();
        assertThat(settings.runs("scheduler")).isFalse();
        assertThat(ControllerSettings.parse("none")).isEmpty();
        assertThatThrownBy(() -> ControllerSettings.parse("jobs"))
                .hasMessageContaining("job, namespace")
                .hasMessageEndingWith("not \"jobs\"");
    }

    @Test
    void theCacheKeepsAFieldOnlyWhereItsSizeIsLimited() {
        byte[] json = """
                {"kind": "Widget", "name": "long", "finalizers": ["long"],
                 "metadata": {"name": "a", "kind": "long", "metadata": {"name": "long"}}}
                """.getBytes(StandardCharsets.UTF_8);
        assertThat(ObjectFeed.keptFields(json, false).toString())
                .isEqualTo("{\"kind\":\"Widget\",\"metadata\":{\"name\":\"a\"}}");
    }
}
