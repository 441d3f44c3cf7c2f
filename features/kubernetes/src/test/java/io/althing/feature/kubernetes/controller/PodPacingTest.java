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
import io.althing.platform.controller.ControllerSpec;
import io.althing.store.auth.Caller;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs one reconcile of a ReplicaSet with very small pods, and checks whether the next one must wait.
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
        ObjectNode wanted = REPLICA_SETS.newObject("shop", "web");
        wanted.withObject("/spec").put("replicas", replicas);
        wanted.withObject("/spec/selector/matchLabels").put("app", "web");
        wanted.withObject("/spec/template/metadata/labels").put("app", "web");
        wanted.withArray("/spec/template/spec/containers")
                .addObject()
                .put("name", "web")
                .put("image", "web");
        ObjectNode set = api.create(REPLICA_SETS, wanted, OPTIONS).join().object();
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
