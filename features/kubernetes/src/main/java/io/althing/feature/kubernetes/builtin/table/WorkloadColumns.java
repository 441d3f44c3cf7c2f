package io.althing.feature.kubernetes.builtin.table;

import static io.althing.feature.kubernetes.builtin.table.CellTexts.NONE;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.UNKNOWN;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.UNSET;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.holds;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.join;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.labels;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.or;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.selector;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.since;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.AGE;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.NAME;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.column;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.number;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.size;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.text;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.timed;
import static io.althing.feature.kubernetes.object.ObjectJson.stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.Timestamps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Defines the columns of `kubectl get` for pods and for workloads such as Deployments and Jobs.
final class WorkloadColumns {
    private static final String TEMPLATE = "/spec/template";

    private WorkloadColumns() {}

    static void addTo(Map<String, List<KindColumn>> byKind) {
        KindColumn selector =
                column("Selector", each -> selector(each.at("/spec/selector"))).wide();
        KindColumn containers = containers("Containers", TEMPLATE, "name").wide();
        KindColumn images = containers("Images", TEMPLATE, "image").wide();
        KindColumn ready = column(
                "Ready",
                each -> each.at("/status/readyReplicas").asLong() + "/"
                        + each.at("/spec/replicas").asLong());
        KindColumn desired = number("Desired", "/spec/replicas");
        KindColumn current = number("Current", "/status/replicas");
        KindColumn readyCount = number("Ready", "/status/readyReplicas");
        addPods(byKind);
        byKind.put(
                "Deployment",
                List.of(
                        NAME,
                        ready,
                        number("Up-to-date", "/status/updatedReplicas").typed("string"),
                        number("Available", "/status/availableReplicas").typed("string"),
                        AGE,
                        containers,
                        images,
                        selector));
        byKind.put("ReplicaSet", List.of(NAME, desired, current, readyCount, AGE, containers, images, selector));
        byKind.put(
                "ReplicationController",
                List.of(
                        NAME,
                        desired,
                        current,
                        readyCount,
                        AGE,
                        containers,
                        images,
                        column("Selector", each -> labels(each.at("/spec/selector")))
                                .wide()));
        byKind.put("StatefulSet", List.of(NAME, ready, AGE, containers, images));
        byKind.put(
                "DaemonSet",
                List.of(
                        NAME,
                        number("Desired", "/status/desiredNumberScheduled"),
                        number("Current", "/status/currentNumberScheduled"),
                        number("Ready", "/status/numberReady"),
                        number("Up-to-date", "/status/updatedNumberScheduled"),
                        number("Available", "/status/numberAvailable"),
                        column("Node Selector", each -> labels(each.at("/spec/template/spec/nodeSelector"))),
                        AGE,
                        containers,
                        images,
                        selector));
        addJob(byKind, containers, images, selector);
        addSchedules(byKind);
    }

    private static void addPods(Map<String, List<KindColumn>> byKind) {
        byKind.put(
                "Pod",
                List.of(
                        NAME,
                        column("Ready", each -> new PodRow(each).ready()),
                        column("Status", each -> new PodRow(each).status()),
                        timed("Restarts", (each, now) -> new PodRow(each).restarts(now)),
                        AGE,
                        text("IP", "/status/podIP", NONE).wide(),
                        text("Node", "/spec/nodeName", NONE).wide(),
                        text("Nominated Node", "/status/nominatedNodeName", NONE)
                                .wide(),
                        column("Readiness Gates", WorkloadColumns::readinessGates)
                                .wide()));
        byKind.put(
                "PodTemplate",
                List.of(
                        NAME,
                        containers("Containers", "/template", "name"),
                        containers("Images", "/template", "image"),
                        column("Pod Labels", each -> labels(each.at("/template/metadata/labels")))));
    }

    private static void addJob(
            Map<String, List<KindColumn>> byKind, KindColumn containers, KindColumn images, KindColumn selector) {
        byKind.put(
                "Job",
                List.of(
                        NAME,
                        column("Status", WorkloadColumns::jobStatus),
                        column("Completions", WorkloadColumns::completions),
                        timed("Duration", WorkloadColumns::jobDuration),
                        AGE,
                        containers,
                        images,
                        selector));
    }

    private static void addSchedules(Map<String, List<KindColumn>> byKind) {
        String template = "/spec/jobTemplate" + TEMPLATE;
        byKind.put(
                "CronJob",
                List.of(
                        NAME,
                        text("Schedule", "/spec/schedule", ""),
                        text("Timezone", "/spec/timeZone", NONE),
                        column("Suspend", each -> each.at("/spec/suspend").asBoolean() ? "True" : "False")
                                .typed("boolean"),
                        size("Active", "/status/active").typed("integer"),
                        timed(
                                "Last Schedule",
                                (each, now) ->
                                        each.at("/status/lastScheduleTime").isTextual()
                                                ? since(each.at("/status/lastScheduleTime"), now)
                                                : NONE),
                        AGE,
                        containers("Containers", template, "name").wide(),
                        containers("Images", template, "image").wide(),
                        column("Selector", each -> selector(each.at("/spec/jobTemplate/spec/selector")))
                                .wide()));
        byKind.put(
                "HorizontalPodAutoscaler",
                List.of(
                        NAME,
                        column(
                                "Reference",
                                each -> each.at("/spec/scaleTargetRef/kind").asText() + "/"
                                        + each.at("/spec/scaleTargetRef/name").asText()),
                        column("Targets", WorkloadColumns::targets),
                        text("MinPods", "/spec/minReplicas", UNSET),
                        number("MaxPods", "/spec/maxReplicas").typed("string"),
                        number("Replicas", "/status/currentReplicas").typed("string"),
                        AGE));
    }

    private static KindColumn containers(String name, String template, String field) {
        return column(
                name,
                object -> join(
                        object.at(template + "/spec/containers"),
                        each -> each.path(field).asText("")));
    }

    private static String readinessGates(JsonNode pod) {
        JsonNode gates = pod.at("/spec/readinessGates");
        Set<String> holding = stream(pod.at("/status/conditions"))
                .filter(each -> each.path("status").asText().equals("True"))
                .map(each -> each.path("type").asText())
                .collect(Collectors.toSet());
        return gates.isEmpty()
                ? NONE
                : stream(gates)
                                .filter(each -> holding.contains(
                                        each.path("conditionType").asText()))
                                .count() + "/" + gates.size();
    }

    private static String jobStatus(JsonNode job) {
        if (Metadata.isDeleting(job) && !holds(job, "Complete") && !holds(job, "Failed")) {
            return "Terminating";
        }
        return Stream.of("Complete", "Failed", "Suspended", "FailureTarget", "SuccessCriteriaMet")
                .filter(each -> holds(job, each))
                .findFirst()
                .orElse("Running");
    }

    private static String completions(JsonNode job) {
        long parallelism = job.at("/spec/parallelism").asLong();
        return job.at("/status/succeeded").asLong() + "/"
                + job.at("/spec/completions").asText(parallelism > 1 ? "1 of " + parallelism : "1");
    }

    private static String jobDuration(JsonNode job, long nowMillis) {
        JsonNode end = job.at("/status/completionTime");
        return job.at("/status/startTime").isTextual()
                ? since(job.at("/status/startTime"), end.isTextual() ? Timestamps.millis(end) : nowMillis)
                : "";
    }

    private static String targets(JsonNode autoscaler) {
        List<String> targets = new ArrayList<>();
        for (JsonNode metric : autoscaler.at("/spec/metrics")) {
            JsonNode current =
                    autoscaler.at("/status/currentMetrics").path(targets.size()).findPath("current");
            String resource =
                    metric.has("resource") ? metric.at("/resource/name").asText() + ": " : "";
            targets.add(resource + amount(current) + "/" + amount(metric.findPath("target")));
        }
        return or(String.join(", ", targets), NONE);
    }

    private static String amount(JsonNode value) {
        return value.has("averageUtilization")
                ? value.get("averageUtilization") + "%"
                : value.path("averageValue").asText(value.path("value").asText(UNKNOWN));
    }
}
