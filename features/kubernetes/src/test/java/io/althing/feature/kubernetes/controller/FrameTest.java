package io.althing.feature.kubernetes.controller;

import static io.althing.feature.kubernetes.controller.ExampleObjects.object;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.REPLICA_SETS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.ObjectTags;
import io.althing.feature.kubernetes.state.ObjectContent;
import io.althing.feature.kubernetes.state.ObjectLinks;
import io.althing.feature.kubernetes.state.ObjectVersion;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.feature.kubernetes.state.StoredObject;
import io.althing.store.data.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FrameTest {
    private static final ObjectKey KEY = PODS.key("shop", "a");

    @Test
    void aKeyThatIsAddedWhileItRunsRunsOnceMore() {
        var work = new KeyedWork(_ -> "");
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
        var work = new KeyedWork(_ -> "");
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
    void anExpensiveFailureIsRetriedLateUnlessTheObjectChanges() {
        var work = new KeyedWork(_ -> "");
        work.add(KEY);
        assertThat(work.take(0)).isEqualTo(KEY);
        work.end(KEY, true, 0);
        work.retryLate(KEY, 0);
        assertThat(work.dueMillis()).isEqualTo(30_000);
        work.add(KEY);
        assertThat(work.take(1)).isEqualTo(KEY);
    }

    @Test
    void aRestingKeyWaitsEvenIfItChangesAndDelaysNoOther() {
        var work = new KeyedWork(_ -> "");
        var other = PODS.key("shop", "other");
        work.add(KEY);
        assertThat(work.take(0)).isEqualTo(KEY);
        work.add(KEY);
        work.rest(KEY, 500);
        // The longer of two rests counts.
        work.rest(KEY, 300);
        work.end(KEY, false, 0);
        work.add(KEY);
        work.add(other);
        assertThat(work.take(1)).isEqualTo(other);
        assertThat(work.take(499)).isNull();
        assertThat(work.dueMillis()).isEqualTo(500);
        assertThat(work.take(500)).isEqualTo(KEY);
        // A rest alone causes no reconcile.
        work.rest(KEY, 900);
        work.end(KEY, false, 500);
        assertThat(work.dueMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aLimitedQueueLeavesTheKeysThatDoNotFitToASweep() {
        var all =
                IntStream.range(0, 100).mapToObj(i -> PODS.key("shop", "p" + i)).toList();
        var open = new TreeSet<>(all);
        var work = new KeyedWork(_ -> "");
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
    void aFullQueueKeepsTheDelaysThatEndFirst() {
        var work = new KeyedWork(_ -> "");
        work.limit(4, Stream::empty);
        IntStream.range(0, 10).forEach(i -> work.addAt(PODS.key("shop", "p" + i), 1_000_000));
        work.addAt(KEY, 5);
        assertThat(work.take(5)).isEqualTo(KEY);
    }

    @Test
    void theCacheKeepsTheRecentlyUsedVersionsThatFit() {
        var cache = new ObjectCache(List.of(PODS), 25_000);
        ObjectNode first = cache.parse(version("a", 2));
        cache.parse(version("b", 3));
        cache.parse(version("a", 1));
        assertThat(cache.get(KEY, 1)).isNull();
        assertThat(cache.get(KEY, 2)).isSameAs(first);

        cache.parse(version("c", 4));

        assertThat(cache.size()).isEqualTo(2);
        assertThat(cache.get(PODS.key("shop", "b"), 3)).isNull();
        assertThat(cache.get(KEY, 2)).isSameAs(first);
    }

    /// Returns a version of a pod that takes a little more than 10,000 bytes.
    private static ObjectVersion version(String name, long revision) {
        var json = Bytes.utf8(
                object(PODS, name, "'text':'" + "x".repeat(10_000) + "'").toString());
        var content = new ObjectContent(
                "v1", json, null, false, List.of(), new ObjectLinks(name, false, List.of(), List.of()));
        return new ObjectVersion(
                new StoredKey("", "pods", "shop", name), revision, new StoredObject(content, "", 0, 0, null, 0));
    }

    @Test
    void aServiceFindsAPodWithTooManyLabelsToIndex() {
        var store = new ExampleStore();
        ObjectNode service = object(ApiResource.SERVICES, "web", "'spec':{'selector':{'k7':'v'}}");
        ObjectNode pod = object(PODS, "a", "");
        IntStream.rangeClosed(0, ObjectTags.LABELS_MAX)
                .forEach(i -> pod.withObject("/metadata/labels").put("k" + i, "v"));
        store.put(KEY, pod);
        store.put(ApiResource.SERVICES.keyOf(service), service);

        assertThat(store.podsWithLabels("shop", service.at("/spec/selector"))).containsExactly(pod);
        assertThat(store.maySelect(ApiResource.SERVICES, pod)).containsExactly(service);
    }

    @Test
    void aReconcileCannotGatherMoreThanItsLimit() {
        var store = new ExampleStore();
        store.gatherBytesMax = 1 << 20;
        assertThatThrownBy(() -> store.gather(Stream.generate(() -> object(REPLICA_SETS, "web", ""))))
                .hasMessageContaining("ReplicaSets take more than 1 MiB");
    }

    @Test
    void theSettingSelectsControllers() {
        var settings = new ControllerSettings(ControllerSettings.parse("all,-scheduler"), Duration.ZERO);
        assertThat(settings.runs("job")).isTrue();
        assertThat(settings.runs("scheduler")).isFalse();
        assertThat(ControllerSettings.parse("none")).isEmpty();
        assertThatThrownBy(() -> ControllerSettings.parse("jobs"))
                .hasMessageContaining("job, load-balancer, namespace")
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

    @Test
    void aTeamThatFillsTheQueueDelaysNoKeyOfAnother() {
        var work = new KeyedWork(namespace -> namespace);
        work.limit(64, Stream::empty);
        var late = PODS.key("bank", "late");
        work.addAt(late, 9);
        for (int i = 0; i < 200; i++) {
            work.add(PODS.key("shop", "p" + i));
            work.addAt(PODS.key("shop", "delayed" + i), 5);
            work.take(0);
        }

        assertThat(work.take(9)).isEqualTo(late);
    }

    @Test
    void aSweepReachesAllKeysOfATeamWhileThoseOfAnEarlierTeamHang() {
        var all = Stream.of("auction", "bank")
                .flatMap(team -> IntStream.range(0, 1_000).mapToObj(i -> PODS.key(team, "p" + i)))
                .toList();
        var work = new KeyedWork(namespace -> namespace);
        work.limit(64, all::stream);
        for (int sweep = 0; sweep < 2; sweep++) {
            work.sweepAgain();
            var done = new HashSet<ObjectKey>();
            while (work.dueMillis() == 0) {
                if (work.take(0) instanceof ObjectKey key && key.namespace().equals("bank")) {
                    done.add(key);
                    work.end(key, false, 0);
                }
            }
            assertThat(done).hasSize(1_000);
        }
    }

    @Test
    void aSweepFindsTheRemainingKeysOfADeletedTeam() {
        var teams = new HashSet<>(List.of("shop"));
        var work = new KeyedWork(namespace -> teams.contains(namespace) ? namespace : "");
        work.limit(64, () -> IntStream.range(0, 100).mapToObj(i -> PODS.key("shop", "p" + i)));
        work.sweepAgain();
        var done = new HashSet<ObjectKey>();
        while (work.dueMillis() == 0) {
            if (work.take(0) instanceof ObjectKey key) {
                done.add(key);
                work.end(key, false, 0);
                teams.removeIf(_ -> done.size() == 30);
            }
        }
        assertThat(done).hasSize(100);
    }

    @Test
    void aPausedTeamTakesNoSlotsAndKeepsItsOrder() {
        var work = new KeyedWork(namespace -> namespace);
        work.pauseWhile("busy"::equals);
        for (int i = 0; i < 20; i++) {
            work.add(new ObjectKey("", "pods", "busy", "pod" + i));
        }
        var other = new ObjectKey("", "pods", "other", "pod");
        work.add(other);
        assertThat(work.take(0)).isEqualTo(other);
        assertThat(work.take(0)).isNull();
        assertThat(work.dueMillis()).isEqualTo(Long.MAX_VALUE);

        work.pauseWhile(_ -> false);
        assertThat(work.take(0)).isEqualTo(new ObjectKey("", "pods", "busy", "pod0"));
    }
}
