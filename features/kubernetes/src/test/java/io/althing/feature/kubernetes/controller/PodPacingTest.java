package io.althing.feature.kubernetes.controller;

import static io.althing.feature.kubernetes.object.ApiResource.NAMESPACES;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.REPLICA_SETS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.controller.workload.PodCreator;
import io.althing.feature.kubernetes.controller.workload.ReplicaSetReconciler;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.service.SoloApi;
import io.althing.platform.SoloMember;
import io.althing.platform.controller.ControllerSpec;
import io.althing.store.auth.Caller;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs single reconciles of ReplicaSets with very small pods, and checks which of them must wait.
@Timeout(120)
class PodPacingTest {
    private static final WriteOptions OPTIONS = WriteOptions.by("test");

    private final SoloApi solo = new SoloApi(null);
    private final ObjectApi api =
            solo.service.forUser(new UserInfo(Caller.of("root"), "root", List.of("system:masters")));

    @AfterEach
    void close() {
        solo.close();
    }

    @ParameterizedTest
    @CsvSource({"0, 100, false", "200, 210, true", "210, 210, true", "220, 210, true"})
    void onlyALargeSetRestsWhetherItGrowsOrNot(int pods, int replicas, boolean rests) throws Exception {
        api.create(NAMESPACES, NAMESPACES.newObject("", "shop"), OPTIONS).join();
        ObjectNode set = createSet("web", replicas);
        for (int i = 0; i < pods; i++) {
            ObjectNode pod = PodCreator.fromTemplate(set, "-");
            Metadata.of(pod).put("name", "web-" + i);
            api.create(PODS, pod, OPTIONS).join();
        }

        ReconcilerContext context = contextWithUnusedQueue();
        ObjectKey key = REPLICA_SETS.keyOf(set);
        CompletableFuture.completedFuture(key)
                .thenComposeAsync(
                        _ -> ReplicaSetReconciler.SPEC.create().apply(context).reconcile(key), context.platform())
                .get();

        context.work.add(key);
        assertThat(context.work.waiting()).as("keys that are ready").isEqualTo(rests ? 0 : 1);
    }

    @Test
    void manySetsShareOnePaceWhichDoesNotDelayASmallSet() throws Exception {
        api.create(NAMESPACES, NAMESPACES.newObject("", "shop"), OPTIONS).join();
        var member = (SoloMember) solo.context.member();
        member.clock = InstantSource.fixed(member.clock.instant());
        List<ObjectKey> keys = IntStream.range(0, 8)
                .mapToObj(i -> REPLICA_SETS.keyOf(createSet("web" + i, i < 7 ? 100 : 3)))
                .toList();
        ReconcilerContext context = contextWithUnusedQueue();
        ObjectReconciler reconciler = ReplicaSetReconciler.SPEC.create().apply(context);
        assertThat(podsAfterReconciling(context, reconciler, keys)).isEqualTo(503);

        member.clock = InstantSource.offset(member.clock, Duration.ofSeconds(2));
        assertThat(context.work.take(context.nowMillis())).isEqualTo(keys.get(5));
        assertThat(podsAfterReconciling(context, reconciler, keys)).isEqualTo(603);
    }

    private static long podsAfterReconciling(
            ReconcilerContext context, ObjectReconciler reconciler, List<ObjectKey> keys) throws Exception {
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        for (ObjectKey key : keys) {
            last = last.thenComposeAsync(_ -> reconciler.reconcile(key), context.platform());
        }
        return last.thenApplyAsync(_ -> context.stored().keys(PODS, null).count(), context.platform())
                .get();
    }

    private ObjectNode createSet(String name, int replicas) {
        ObjectNode wanted = REPLICA_SETS.newObject("shop", name);
        wanted.withObject("/spec").put("replicas", replicas);
        wanted.withObject("/spec/selector/matchLabels").put("app", "web");
        wanted.withObject("/spec/template/metadata/labels").put("app", "web");
        wanted.withArray("/spec/template/spec/containers")
                .addObject()
                .put("name", "web")
                .put("image", "web");
        return api.create(REPLICA_SETS, wanted, OPTIONS).join().object();
    }

    /// No controller takes keys from this context's queue, so a rest lasts however slow the test is.
    private ReconcilerContext contextWithUnusedQueue() throws Exception {
        var metrics = new ReconcilerMetrics();
        solo.context.provide(ReconcilerMetrics.class, metrics);
        solo.context.provide(ControllerSettings.class, new ControllerSettings(Set.of(), Duration.ofHours(1)));
        var result = new CompletableFuture<ReconcilerContext>();
        var spec = new ControllerSpec("reconcilers", ControllerSpec.Placement.LEADER_PROPOSING, platform -> {
            ObjectApi own = solo.service.forController(platform);
            var cache = new ObjectCache(ReplicaSetReconciler.SPEC.reads(), 1 << 20);
            var stored = new StoredObjects(platform, cache);
            var writes = new CachedWrites(own, platform, stored);
            var emptyGroup = new ReconcilerGroup(platform, own, List.of());
            new ObjectFeed(platform, cache, writes, emptyGroup).start();
            var events = new EventRecorder(own, platform, metrics);
            result.complete(new ReconcilerContext("replicaset", platform, stored, writes, events));
            return emptyGroup;
        });
        solo.context.controllers().start("test", List.of(spec));
        return result.get();
    }
}
