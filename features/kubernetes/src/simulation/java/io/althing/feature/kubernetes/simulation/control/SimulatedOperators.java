package io.althing.feature.kubernetes.simulation.control;

import static io.althing.feature.kubernetes.object.ApiResource.CONFIG_MAPS;
import static io.althing.feature.kubernetes.object.ApiResource.CRON_JOBS;
import static io.althing.feature.kubernetes.object.ApiResource.DEPLOYMENTS;
import static io.althing.feature.kubernetes.object.ApiResource.JOBS;
import static io.althing.feature.kubernetes.object.ApiResource.NAMESPACES;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.SERVICES;
import static io.althing.feature.kubernetes.simulation.control.ClientView.NAMESPACE;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Users who roll a Deployment out again and again, run Jobs, and delete objects that have dependents.
final class SimulatedOperators {
    static final int REPLICAS = 3;
    static final int SURGE = 1;
    static final int COMPLETIONS = 3;

    private static final String POD =
            "'containers':[{'name':'main','image':'v0'}]," + "'tolerations':[{'key':'node.kubernetes.io/unreachable',"
                    + "'operator':'Exists','effect':'NoExecute','tolerationSeconds':1}]";
    private static final String JOB = "'completions':" + COMPLETIONS
            + ",'parallelism':2,'backoffLimit':1000,'template':{'spec':{'restartPolicy':'Never'," + POD + "}}";
    private static final List<String> POLICIES = List.of("Background", "Foreground", "Orphan");

    /// The objects that a user has asked to delete, by `uid`.
    final Set<String> deleted = new HashSet<>();

    private final RandomGenerator random;
    private int names;

    SimulatedOperators(RandomGenerator random) {
        this.random = random;
    }

    void step(ClientView view, long nowMillis) {
        view.ensure(NAMESPACES, "", NAMESPACE, "");
        if (view.local().find(NAMESPACES, "", NAMESPACE).isEmpty()) {
            return;
        }
        view.ensure(
                DEPLOYMENTS,
                NAMESPACE,
                "web",
                "'spec':{'replicas':" + REPLICAS
                        + ",'revisionHistoryLimit':1,'strategy':{'rollingUpdate':{'maxUnavailable':1,'maxSurge':"
                        + SURGE + "}},"
                        + "'selector':{'matchLabels':{'app':'web'}},"
                        + "'template':{'metadata':{'labels':{'app':'web'}},'spec':{"
                        + POD + "}}}");
        view.ensure(
                SERVICES,
                NAMESPACE,
                "web",
                "'spec':{'clusterIP':'None','selector':{'app':'web'},'ports':[{'port':80}]}");
        view.ensure(
                CRON_JOBS,
                NAMESPACE,
                "report",
                "'spec':{'schedule':'@hourly','successfulJobsHistoryLimit':0,'jobTemplate':{'spec':{" + JOB + "}}}");
        // Set an earlier schedule time, so that the CronJob has missed a run and starts it at once.
        view.list(CRON_JOBS).stream()
                .filter(each -> !each.path("status").has("lastScheduleTime"))
                .forEach(each -> view.change(
                        CRON_JOBS,
                        each,
                        "status",
                        next -> next.withObjectProperty("status")
                                .put("lastScheduleTime", Timestamps.seconds(nowMillis - 7_200_000))));
        switch (random.nextInt(16)) {
            case 0, 1 ->
                any(view.list(DEPLOYMENTS))
                        .ifPresent(web -> view.change(
                                DEPLOYMENTS,
                                web,
                                "",
                                next -> next.withObject("/spec/template/spec/containers/0")
                                        .put("image", "v" + random.nextInt(3))));
            case 2 ->
                view.ensure(
                        JOBS,
                        NAMESPACE,
                        "job-" + names++,
                        "'spec':{" + JOB + (random.nextBoolean() ? ",'completionMode':'Indexed'}" : "}"));
            case 3, 4 ->
                any(view.list(PODS)).ifPresent(pod -> view.delete(PODS, pod, "'propagationPolicy':'Background'"));
            case 5, 6, 7, 8, 9 ->
                view.ensure(
                        CONFIG_MAPS,
                        NAMESPACE,
                        "map-" + names++,
                        "'metadata':{'ownerReferences':" + owners(view) + "}");
            case 10 ->
                any(maps(view))
                        .ifPresent(map -> view.change(
                                CONFIG_MAPS, map, "", next -> Metadata.of(next).set("ownerReferences", owners(view))));
            case 11, 12 -> any(maps(view)).ifPresent(map -> deleteOnce(view, CONFIG_MAPS, map));
            case 13 ->
                any(view.list(DEPLOYMENTS))
                        .filter(_ -> random.nextBoolean())
                        .ifPresent(web -> deleteOnce(view, DEPLOYMENTS, web));
            default -> {
                view.ensure(NAMESPACES, "", "scratch", "");
                view.local()
                        .find(NAMESPACES, "", "scratch")
                        .ifPresent(scratch -> deleteOnce(view, NAMESPACES, scratch));
            }
        }
    }

    private static List<ObjectNode> maps(ClientView view) {
        return view.list(CONFIG_MAPS).stream()
                .filter(map -> Metadata.name(map).startsWith("map-"))
                .toList();
    }

    private ArrayNode owners(ClientView view) {
        ArrayNode references = ObjectJson.array();
        Stream.generate(() -> any(maps(view)))
                .limit(random.nextInt(1, 3))
                .flatMap(Optional::stream)
                .distinct()
                .forEach(owner -> references
                        .addObject()
                        .put("apiVersion", "v1")
                        .put("kind", "ConfigMap")
                        .put("name", Metadata.name(owner))
                        .put("uid", Metadata.uid(owner))
                        .put("blockOwnerDeletion", true));
        return references;
    }

    /// Deletes an object unless it is already being deleted, because a second deletion could change
    /// the policy of the first.
    private void deleteOnce(ClientView view, ApiResource type, ObjectNode object) {
        if (!Metadata.isDeleting(object)) {
            deleted.add(Metadata.uid(object));
            view.delete(
                    type,
                    object,
                    "'propagationPolicy':'"
                            + POLICIES.get(random.nextInt(type.equals(NAMESPACES) ? 1 : POLICIES.size())) + "'");
        }
    }

    private Optional<ObjectNode> any(List<ObjectNode> objects) {
        return objects.isEmpty() ? Optional.empty() : Optional.of(objects.get(random.nextInt(objects.size())));
    }
}
