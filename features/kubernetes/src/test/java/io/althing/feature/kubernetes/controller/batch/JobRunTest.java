package io.althing.feature.kubernetes.controller.batch;

import static io.althing.feature.kubernetes.controller.ExampleObjects.NOW;
import static io.althing.feature.kubernetes.controller.ExampleObjects.json;
import static io.althing.feature.kubernetes.controller.ExampleObjects.object;
import static io.althing.feature.kubernetes.object.ApiResource.JOBS;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ExampleObjects;
import io.althing.feature.kubernetes.controller.ExampleStore;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobRunTest {
    private final ExampleStore store = new ExampleStore();
    private int created;

    private void start(String spec) {
        ObjectNode job = object(
                JOBS,
                "job",
                "'spec':{'parallelism':2,'backoffLimit':1,'template':{'spec':{'containers':[{'name':'main'}]}}}");
        job.withObjectProperty("spec").setAll(json("{" + spec + "}"));
        store.put(JOBS.keyOf(job), job);
        settle(NOW);
    }

    private ObjectNode job() {
        return store.list(JOBS).getFirst();
    }

    private void settle(long nowMillis) {
        for (int i = 0; i < 6 && JobRun.ending(job()).isMissingNode(); i++) {
            var run = new JobRun(job(), store.list(PODS)::stream, at(nowMillis));
            ExampleObjects.apply(run.plan, store);
            for (ObjectNode pod : run.newPods) {
                Metadata.of(pod)
                        .put("name", "pod-" + created++)
                        .put("creationTimestamp", Timestamps.seconds(nowMillis));
                ExampleObjects.apply(new WritePlan().create(PODS, pod), store);
            }
        }
    }

    private List<ObjectNode> active() {
        return store.list(PODS).stream().filter(PodFacts::isActive).toList();
    }

    private static void exit(ObjectNode pod, int code) {
        pod.set(
                "status",
                json("{'phase':'%s','containerStatuses':[{'name':'main','state':{'terminated':{'exitCode':%d}}}]}"
                        .formatted(code == 0 ? "Succeeded" : "Failed", code)));
    }

    private String ending() {
        return JobRun.ending(job()).path("reason").asText();
    }

    @Test
    void podsThatAreDeletedAfterTheirSuccessDoNotRunAgain() {
        start("'completions':5,'ttlSecondsAfterFinished':10");
        for (int i = 0; i < 5; i++) {
            assertThat(active()).hasSize(Math.min(2, 5 - i));
            ObjectNode pod = active().getFirst();
            exit(pod, 0);
            // A leader that stops after the status leaves the finalizer to the next one.
            job().set(
                            "status",
                            ((WritePlan.Update) new JobRun(job(), store.list(PODS)::stream, at(NOW))
                                            .plan
                                            .steps()
                                            .getFirst())
                                    .object()
                                    .path("status"));
            settle(NOW);
            store.put(PODS.keyOf(pod), null);
        }
        assertThat(ending()).isEqualTo("CompletionsReached");
        assertThat(job().at("/status/succeeded").asInt()).isEqualTo(5).isEqualTo(created);
        assertThat(JobReconciler.expiry(job(), at(NOW)).dueMillis()).isEqualTo(NOW + 10_000);
        var jumped = at(NOW).next(new EntryTime(NOW + 86_400_000, 0, 0, 1_000));
        assertThat(JobReconciler.expiry(job(), jumped).dueMillis()).isEqualTo(NOW + 86_400_000 + 9_000);
        assertThat(JobReconciler.expiry(job(), at(NOW + 10_000)).steps())
                .hasOnlyElementsOfType(WritePlan.Delete.class)
                .hasSize(1);
    }

    @Test
    void aFailedIndexRunsAgainAfterADelayUntilTheLimit() {
        start("'completions':5,'parallelism':5,'completionMode':'Indexed'");
        active().forEach(pod -> exit(pod, JobPods.index(pod) == 3 ? 1 : 0));
        settle(NOW + 9_000);
        assertThat(job().at("/status/completedIndexes").asText()).isEqualTo("0-2,4");
        assertThat(active()).isEmpty();
        settle(NOW + 10_000);
        assertThat(active()).map(JobPods::index).containsExactly(3);
        exit(active().getFirst(), 1);
        settle(NOW + 10_000);
        assertThat(ending()).isEqualTo("BackoffLimitExceeded");
        assertThat(job().at("/status/failed").asInt()).isEqualTo(2);
    }

    @Test
    void suspensionIsNoFailureAndRestartsTheDeadline() {
        start("'completions':2,'activeDeadlineSeconds':30");
        job().withObjectProperty("spec").put("suspend", true);
        settle(NOW + 20_000);
        assertThat(store.list(PODS)).isEmpty();
        job().withObjectProperty("spec").put("suspend", false);
        settle(NOW + 100_000);
        assertThat(active()).hasSize(2);
        assertThat(job().path("status").has("failed")).isFalse();
        settle(NOW + 130_000);
        assertThat(ending()).isEqualTo("DeadlineExceeded");
        assertThat(active()).isEmpty();
    }

    @Test
    void theFailurePolicyIgnoresOrEnds() {
        start("'completions':2,'backoffLimit':0,'podFailurePolicy':{'rules':["
                + "{'action':'Ignore','onExitCodes':{'operator':'In','values':[3]}},"
                + "{'action':'FailJob','onExitCodes':{'operator':'NotIn','values':[1]}}]}");
        exit(active().getFirst(), 3);
        settle(NOW);
        assertThat(ending()).isEmpty();
        exit(active().getFirst(), 42);
        settle(NOW);
        assertThat(JobRun.ending(job()).path("message").asText())
                .isEqualTo(
                        "Container main for pod shop/pod-1 failed with exit code 42 matching FailJob rule at index 1");
    }

    @Test
    void withoutCompletionsTheFirstSuccessStopsNewPods() {
        start("");
        exit(active().getFirst(), 0);
        settle(NOW);
        assertThat(active()).hasSize(1);
        exit(active().getFirst(), 0);
        settle(NOW);
        assertThat(ending()).isEqualTo("CompletionsReached");
    }

    @Test
    void eachIndexHasItsOwnRetriesAlthoughFailedPodsAreDeleted() {
        start("'completions':2,'completionMode':'Indexed','backoffLimit':9,'backoffLimitPerIndex':1");
        exit(active().getFirst(), 1);
        settle(NOW + 9_000);
        assertThat(active()).map(JobPods::index).containsExactly(1);
        assertThat(store.list(PODS)).allMatch(JobPods::isTracked);
        settle(NOW + 10_000);
        store.put(PODS.key("shop", "pod-0"), null);
        exit(active().getLast(), 1);
        settle(NOW + 99_000);
        assertThat(job().at("/status/failedIndexes").asText()).isEqualTo("0");
        assertThat(active()).map(JobPods::index).containsExactly(1);
        exit(active().getFirst(), 0);
        settle(NOW + 99_000);
        assertThat(ending()).isEqualTo("FailedIndexes");
        assertThat(job().at("/status/failed").asInt()).isEqualTo(2);
    }

    @Test
    void tooManyFailedIndexesEndTheJob() {
        start("'completions':4,'completionMode':'Indexed','backoffLimit':9,"
                + "'backoffLimitPerIndex':5,'maxFailedIndexes':1,"
                + "'podFailurePolicy':{'rules':[{'action':'FailIndex',"
                + "'onExitCodes':{'operator':'In','values':[3]}}]}");
        exit(active().getFirst(), 3);
        settle(NOW);
        assertThat(active()).map(JobPods::index).containsExactly(1, 2);
        exit(active().getFirst(), 3);
        settle(NOW);
        assertThat(ending()).isEqualTo("MaxFailedIndexesExceeded");
    }

    @Test
    void theSuccessPolicyEndsTheJobEarly() {
        start("'completions':5,'parallelism':5,'completionMode':'Indexed',"
                + "'successPolicy':{'rules':[{'succeededIndexes':'3-4'},"
                + "{'succeededIndexes':'0-2','succeededCount':2}]}");
        active().stream().filter(pod -> JobPods.index(pod) % 3 == 0).forEach(pod -> exit(pod, 0));
        settle(NOW);
        assertThat(ending()).isEmpty();
        exit(active().getFirst(), 0);
        settle(NOW);
        assertThat(JobRun.ending(job()).path("message").asText()).isEqualTo("Matched rules at index 1");
        assertThat(active()).isEmpty();
    }

    private static ClusterTime at(long millis) {
        return ClusterTime.of(EntryTime.of(millis));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'backoffLimit':5", "'backoffLimit':5,'completionMode':'Indexed','backoffLimitPerIndex':5"})
    void aJumpOfTheDateEndsNoBackOff(String limits) {
        start("'completions':1," + limits);
        exit(active().getFirst(), 1);
        settle(NOW);

        assertThat(new JobRun(job(), store.list(PODS)::stream, ExampleObjects.afterJump(9_999)).newPods)
                .isEmpty();
        assertThat(new JobRun(job(), store.list(PODS)::stream, ExampleObjects.afterJump(10_000)).newPods)
                .hasSize(1);
    }
}
