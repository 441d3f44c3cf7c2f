package io.althing.feature.kubernetes.builtin.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.object.CronSchedule;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.Metadata;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Validates the workloads that create pods from a template, such as Deployments and Jobs.
final class WorkloadValidation {
    private static final Pattern PERCENT = Pattern.compile("[0-9]{1,9}%");

    /// The longest name of a CronJob. The names of its Jobs are 11 characters longer, and must fit
    /// into a label value of 63 characters.
    private static final int CRON_JOB_NAME_MAX = 52;

    private WorkloadValidation() {}

    static void check(String definition, ObjectField part) {
        switch (definition) {
            case "apps.DeploymentSpec" -> deployment(part);
            case "apps.ReplicaSetSpec" -> replicated(part, "ReplicaSet", "deployment");
            case "apps.DaemonSetSpec" -> replicated(part, "DaemonSet", "daemonset");
            case "apps.StatefulSetSpec" -> {
                replicated(part, "StatefulSet", "statefulset");
                if (Stream.of("serviceName", "volumeClaimTemplates", "podManagementPolicy")
                        .anyMatch(each -> part.get(each).isChanged())) {
                    part.forbid("updates to statefulset spec for fields other than 'replicas', 'ordinals', "
                            + "'template', 'updateStrategy', 'revisionHistoryLimit', "
                            + "'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden");
                }
            }
            case "ReplicationControllerSpec" -> {
                part.notNegative("replicas", "minReadySeconds");
                Stream.of("selector", "template").forEach(each -> part.get(each).require());
            }
            case "batch.Job" -> job(part.get("spec"));
            case "batch.JobSpec" -> jobSpec(part);
            case "batch.CronJob" -> cronJob(part);
            default -> {}
        }
    }

    private static void replicated(ObjectField spec, String kind, String nameInError) {
        spec.notNegative("replicas", "minReadySeconds", "revisionHistoryLimit");
        ObjectField selector = spec.get("selector");
        if (selector.require()
                && LabelSelector.of(selector.node()).requirements().isEmpty()) {
            selector.invalid("empty selector is invalid for " + nameInError);
        }
        selectsTemplate(spec);
        spec.immutable("selector");
        ObjectField pod = spec.get("template").get("spec");
        pod.get("restartPolicy").oneOf("Always");
        pod.get("activeDeadlineSeconds").forbidIfSet("activeDeadlineSeconds in " + kind + " is not Supported");
    }

    private static void selectsTemplate(ObjectField spec) {
        if (!spec.get("selector").isSet()
                || !LabelSelector.of(spec.get("selector").node())
                        .selects(spec.get("template").node())) {
            spec.get("template").get("metadata").get("labels").invalid("`selector` does not match template `labels`");
        }
    }

    private static void deployment(ObjectField spec) {
        replicated(spec, "ReplicaSet", "deployment");
        spec.notNegative("progressDeadlineSeconds");
        if (spec.get("progressDeadlineSeconds").number()
                <= spec.get("minReadySeconds").number()) {
            spec.get("progressDeadlineSeconds").invalid("must be greater than minReadySeconds");
        }
        ObjectField rolling = spec.get("strategy").get("rollingUpdate");
        if (spec.get("strategy").get("type").is("Recreate")) {
            rolling.forbidIfSet("may not be specified when strategy `type` is 'Recreate'");
        } else if (rolling.isSet()) {
            ObjectField unavailable = rolling.get("maxUnavailable");
            long unavailableAmount = amount(rolling, "maxUnavailable");
            if (amount(rolling, "maxSurge") == 0 && unavailableAmount == 0) {
                unavailable.invalid("may not be 0 when `maxSurge` is 0");
            } else if (unavailable.node().isTextual() && unavailableAmount > 100) {
                unavailable.invalid("must not be greater than 100%");
            }
        }
    }

    /// Validates a field that is a number or a percentage, and returns its numeric part; -1 if it
    /// is malformed.
    private static long amount(ObjectField parent, String field) {
        ObjectField amount = parent.get(field);
        if (!amount.node().isTextual()) {
            parent.notNegative(field);
            return amount.number();
        } else if (PERCENT.matcher(amount.text()).matches()) {
            return Long.parseLong(amount.text().replace("%", ""));
        }
        amount.invalid("a valid percent string must be a numeric string followed by an ending '%' (e.g. "
                + "'1%',  or '93%', regex used for validation is '[0-9]+%')");
        return -1;
    }

    private static void job(ObjectField spec) {
        spec.get("selector").require();
        selectsTemplate(spec);
        spec.immutable(
                "selector", "completionMode", "podFailurePolicy", "backoffLimitPerIndex", "managedBy", "successPolicy");
        if (!spec.get("completionMode").is("Indexed")
                || spec.get("completions").number() != spec.get("parallelism").number()) {
            spec.immutable("completions");
        }
        // A suspended Job may change its scheduling constraints, because queueing systems place it that way.
        ObjectField template = spec.get("template");
        if (template.isChanged()
                && !(spec.get("suspend").old().asBoolean()
                        && unplaced(template.node()).equals(unplaced(template.old())))) {
            spec.immutable("template");
        }
    }

    private static JsonNode unplaced(JsonNode template) {
        return template.<ObjectNode>deepCopy()
                .withObjectProperty("spec")
                .remove(List.of("affinity", "nodeSelector", "tolerations", "schedulingGates"));
    }

    private static void jobSpec(ObjectField spec) {
        spec.notNegative(
                "parallelism", "completions", "activeDeadlineSeconds", "backoffLimit", "ttlSecondsAfterFinished");
        if (spec.get("completionMode").is("Indexed") && !spec.get("completions").isSet()) {
            spec.get("completions").missing("when completion mode is Indexed");
        } else if (spec.get("completionMode").is("Indexed")
                && spec.get("parallelism").number() > 100_000) {
            spec.get("parallelism").invalid("must be less than or equal to 100000 when completion mode is Indexed");
        }
        ObjectField restart = spec.get("template").get("spec").get("restartPolicy");
        if (restart.is("Always")) {
            restart.missing("valid values: \"OnFailure\", \"Never\"");
        } else if (restart.is("OnFailure") && spec.get("podFailurePolicy").isSet()) {
            restart.invalid("only \"Never\" is supported when podFailurePolicy is specified");
        }
    }

    private static void cronJob(ObjectField cronJob) {
        ObjectField spec = cronJob.get("spec");
        if (Metadata.name(cronJob.node()).length() > CRON_JOB_NAME_MAX) {
            cronJob.get("metadata").get("name").invalid("must be no more than " + CRON_JOB_NAME_MAX + " characters");
        }
        spec.notNegative("startingDeadlineSeconds", "successfulJobsHistoryLimit", "failedJobsHistoryLimit");
        spec.get("concurrencyPolicy").oneOf("Allow", "Forbid", "Replace");
        ObjectField selector = spec.get("jobTemplate").get("spec").get("selector");
        if (selector.isSet()) {
            selector.invalid("`selector` will be auto-generated");
        }
        if (spec.get("schedule").require()) {
            schedule(spec.get("schedule"), spec.get("schedule").text(), "");
        }
        schedule(spec.get("timeZone"), "@daily", spec.get("timeZone").text());
    }

    private static void schedule(ObjectField blamed, String schedule, String timeZone) {
        try {
            CronSchedule.parse(schedule, timeZone);
        } catch (IllegalArgumentException e) {
            blamed.invalid(String.valueOf(e.getMessage()));
        }
    }
}
