package io.althing.feature.kubernetes.admission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/// Implements Pod Security admission: the labels of a namespace select the security levels for its
/// pods. Only pods are rejected. A workload such as a Deployment only causes warnings, because a
/// webhook may still correct its pods.
public record PodSecurity(LocalObjects objects, ViolationLog log) implements Admission {
    private static final int POD_WARNINGS_MAX = 20;

    /// The path to the pod template in each kind that has one.
    private static final Map<String, List<String>> TEMPLATES = Map.of(
            "pods", List.of(),
            "podtemplates", List.of("template"),
            "replicationcontrollers", List.of("spec", "template"),
            "replicasets.apps", List.of("spec", "template"),
            "deployments.apps", List.of("spec", "template"),
            "statefulsets.apps", List.of("spec", "template"),
            "daemonsets.apps", List.of("spec", "template"),
            "jobs.batch", List.of("spec", "template"),
            "cronjobs.batch", List.of("spec", "jobTemplate", "spec", "template"));

    @Override
    public CompletionStage<?> validate(ObjectWrite write, ObjectNode object) {
        if (write.operation() != ObjectWrite.Operation.DELETE) {
            List<String> path = TEMPLATES.get(write.type().qualifiedPlural());
            if (write.type().equals(ApiResource.NAMESPACES)) {
                checkNamespace(write, Metadata.labels(object));
            } else if (path != null
                    && List.of("", ObjectWrite.EPHEMERAL_CONTAINERS).contains(write.subresource())
                    && !isUpdateWithSameImages(write, object)) {
                ObjectField template = ObjectField.root(object, null);
                for (String step : path) {
                    template = template.get(step);
                }
                checkPod(write, template);
            }
        }
        return CompletableFuture.completedFuture(object);
    }

    /// Returns whether the write updates a pod without changing its images. Such updates are not
    /// checked, because controllers must be able to change the labels and finalizers of a pod that
    /// was created before the level was set.
    private static boolean isUpdateWithSameImages(ObjectWrite write, ObjectNode object) {
        return write.type().equals(ApiResource.PODS)
                && write.old() instanceof ObjectNode old
                && old.path("spec")
                        .findValues("image")
                        .equals(object.path("spec").findValues("image"));
    }

    private void checkPod(ObjectWrite write, ObjectField pod) {
        Map<String, String> labels = objects.find(
                        ApiResource.NAMESPACES, "", write.key().namespace())
                .map(Metadata::labels)
                .orElse(Map.of());
        describe(labels, "audit", pod).ifPresent(each -> log.add(write, each));
        if (write.type().equals(ApiResource.PODS)) {
            describe(labels, "enforce", pod).ifPresent(each -> {
                throw write.forbidden("violates " + each);
            });
        }
        describe(labels, "warn", pod).ifPresent(each -> write.warnings().accept("would violate " + each));
    }

    private static Optional<String> describe(Map<String, String> labels, String mode, ObjectField pod) {
        SecurityLevel level = SecurityLevel.of(labels, mode);
        String violations = violations(level, pod);
        return violations.isEmpty() ? Optional.empty() : Optional.of("PodSecurity \"" + level + "\": " + violations);
    }

    /// Returns what a pod requests beyond the level `baseline`, or the empty string.
    public static String baselineViolations(ObjectNode pod) {
        return violations(new SecurityLevel("baseline", "latest"), ObjectField.root(pod, null));
    }

    private static String violations(SecurityLevel level, ObjectField pod) {
        return SecurityStandards.violations(level, pod).stream()
                .map(Object::toString)
                .collect(Collectors.joining(", "));
    }

    private void checkNamespace(ObjectWrite write, Map<String, String> labels) {
        List<FieldError> errors = SecurityLevel.labelErrors(labels);
        ObjectNode old = write.old();
        if (!errors.isEmpty() && (old == null || !errors.equals(SecurityLevel.labelErrors(Metadata.labels(old))))) {
            throw ApiStatusException.invalid(write.type(), write.key().name(), errors);
        }
        SecurityLevel level = SecurityLevel.of(labels, "enforce");
        if (old != null && level.mayRejectMoreThan(SecurityLevel.of(Metadata.labels(old), "enforce"))) {
            warnOfExistingPods(write, level);
        }
    }

    private void warnOfExistingPods(ObjectWrite write, SecurityLevel level) {
        record Violators(String first, int count) {}
        Map<String, Violators> podsByReasons = new LinkedHashMap<>();
        objects.scan(ApiResource.PODS, write.key().name()).forEach(pod -> {
            String reasons = SecurityStandards.violations(level, ObjectField.root(pod, null)).stream()
                    .map(SecurityStandards.Violation::reason)
                    .collect(Collectors.joining(", "));
            if (!reasons.isEmpty()) {
                podsByReasons.merge(
                        reasons,
                        new Violators(Metadata.name(pod), 1),
                        (known, _) -> new Violators(known.first(), known.count() + 1));
            }
        });
        if (!podsByReasons.isEmpty()) {
            write.warnings()
                    .accept("existing pods in namespace \"" + write.key().name()
                            + "\" violate the new PodSecurity enforce level \"" + level + "\"");
        }
        podsByReasons.entrySet().stream().limit(POD_WARNINGS_MAX).forEach(each -> {
            int others = each.getValue().count() - 1;
            String more = others == 0 ? "" : " (and " + others + " other pod" + (others == 1 ? ")" : "s)");
            write.warnings().accept(each.getValue().first() + more + ": " + each.getKey());
        });
    }
}
