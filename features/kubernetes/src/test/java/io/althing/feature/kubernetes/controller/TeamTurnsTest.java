package io.althing.feature.kubernetes.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.controller.workload.DeploymentReconciler;
import io.althing.feature.kubernetes.controller.workload.ReplicaSetReconciler;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.scheduler.PodScheduler;
import io.althing.feature.kubernetes.service.SoloApi;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.platform.CompetingTeams;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.controller.OwnerThrottle;
import io.althing.platform.state.Slice;
import io.althing.store.auth.Caller;
import io.althing.store.module.KeyspaceView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the real controllers for two teams, and counts how much they do for one team while the
/// other team waits.
@Timeout(120)
class TeamTurnsTest {
    private static final WriteOptions OPTIONS = WriteOptions.by("test");

    private final SoloApi solo = new SoloApi(null);
    private final ObjectApi api =
            solo.service.forUser(new UserInfo(Caller.of("root"), "root", List.of("system:masters")));

    @AfterEach
    void close() {
        solo.close();
    }

    @Test
    void hugeDeploymentsOfOneTeamDoNotHoldBackThePodOfAnother() {
        CompetingTeams.addTo(solo.context.member());
        List.of("shop", "bank")
                .forEach(name -> api.create(ApiResource.NAMESPACES, ApiResource.NAMESPACES.newObject("", name), OPTIONS)
                        .join());
        for (int i = 0; i < 20; i++) {
            deploy("shop", "web" + i, 1_000_000);
        }
        startControllers(_ -> {});
        await(keys -> pods("shop").count(keys) >= 100);

        long deployed = Metadata.revision(deploy("bank", "web", 1));

        // There is no node, so the scheduler's decision is the pod's second and last version.
        await(keys -> pods("bank").scan(keys).anyMatch(pod -> pod.version() > 1));
        KeyspaceView keys = solo.context.member().store().keys(ObjectState.NUMBER);
        long scheduled = pods("bank").first(keys).modRevision();
        assertThat(pods("shop")
                        .scan(keys)
                        .filter(pod -> pod.createRevision() > deployed && pod.createRevision() < scheduled)
                        .count())
                .as("the pods that shop got in the meantime")
                .isLessThan(400);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void workloadsAndReportsOfUnfitPodsWaitForTheEndOfAPause(boolean isWorkload) {
        CompetingTeams.addTo(solo.context.member());
        api.create(ApiResource.NAMESPACES, ApiResource.NAMESPACES.newObject("", "shop"), OPTIONS)
                .join();
        ObjectNode deployment = deploy("shop", "web", isWorkload ? 1 : 0);
        if (!isWorkload) {
            ObjectNode pod =
                    ApiResource.PODS.newObject("shop", "alone").set("spec", deployment.at("/spec/template/spec"));
            api.create(ApiResource.PODS, pod, OPTIONS).join();
        }
        long beganNanos = System.nanoTime();
        startControllers(
                context -> context.throttle().charge("shop", context.nanoTime() - TimeUnit.MINUTES.toNanos(1)));

        await(keys -> pods("shop").scan(keys).anyMatch(pod -> isWorkload || pod.version() > 1));

        // A slow machine cannot break a lower bound.
        assertThat(Duration.ofNanos(System.nanoTime() - beganNanos).toMillis())
                .isGreaterThanOrEqualTo(OwnerThrottle.PAUSE_MILLIS);
    }

    private static Slice<?, ?> pods(String namespace) {
        return ObjectTables.OBJECTS.where("", "pods", namespace);
    }

    private ObjectNode deploy(String namespace, String name, int replicas) {
        ObjectNode deployment = ApiResource.DEPLOYMENTS.newObject(namespace, name);
        deployment.withObject("/spec").put("replicas", replicas);
        deployment.withObject("/spec/selector/matchLabels").put("app", name);
        deployment.withObject("/spec/template/metadata/labels").put("app", name);
        deployment
                .withArray("/spec/template/spec/containers")
                .addObject()
                .put("name", "web")
                .put("image", "web");
        return api.create(ApiResource.DEPLOYMENTS, deployment, OPTIONS).join().object();
    }

    private void startControllers(Consumer<ControllerContext> atStart) {
        var specs = List.of(DeploymentReconciler.SPEC, ReplicaSetReconciler.SPEC, PodScheduler.SPEC);
        solo.context.provide(ReconcilerMetrics.class, new ReconcilerMetrics());
        solo.context.provide(
                ControllerSettings.class, new ControllerSettings(ControllerSettings.parse("all"), Duration.ofHours(1)));
        var group = new ControllerSpec("reconcilers", ControllerSpec.Placement.LEADER_PROPOSING, context -> {
            atStart.accept(context);
            return new ReconcilerGroup(context, solo.service.forController(context), specs);
        });
        solo.context.controllers().start("test", List.of(group));
    }

    private void await(Predicate<KeyspaceView> condition) {
        var done = new CompletableFuture<Boolean>();
        solo.context.controllers().start("wait", List.of(ControllerSpec.atLeader("condition", context -> {
            context.watch(ObjectState.MACHINE, ObjectTables.OBJECTS.all().range());
            return _ -> {
                if (context.read(ObjectState.MACHINE, condition::test)) {
                    done.complete(true);
                }
                return Controller.next(Controller.IDLE);
            };
        })));
        done.orTimeout(90, TimeUnit.SECONDS).join();
    }

    @Test
    void aFloodOfEventsNeitherDropsNorSplitsThoseOfAnotherTeam() {
        CompetingTeams.addTo(solo.context.member());
        List.of("shop", "bank")
                .forEach(name -> api.create(ApiResource.NAMESPACES, ApiResource.NAMESPACES.newObject("", name), OPTIONS)
                        .join());
        ObjectNode ofBank = deploy("bank", "web", 1);
        ObjectNode ofShop = deploy("shop", "web", 1);
        var metrics = new ReconcilerMetrics();
        solo.context.controllers().start("test", List.of(ControllerSpec.atLeader("events", context -> {
            var events = new EventRecorder(api, context, metrics);
            events.record("test", ofBank, "Normal", "Repeated", "text");
            IntStream.range(0, 5_000).forEach(i -> events.record("test", ofShop, "Normal", "Reason" + i, "text"));
            events.record("test", ofBank, "Normal", "Repeated", "text");
            return _ -> Controller.next(Controller.IDLE);
        })));

        await(keys -> ObjectTables.OBJECTS.where("", "events", "shop").count(keys) >= 3);

        KeyspaceView keys = solo.context.member().store().keys(ObjectState.NUMBER);
        assertThat(metrics.droppedEvents.sum()).isEqualTo(5_000 - 875);
        assertThat(ObjectTables.OBJECTS.where("", "events", "bank").values(keys, 10))
                .map(event -> event.content().json().toString())
                .singleElement()
                .asString()
                .contains("\"count\":2");
    }
}
