package io.althing.feature.kubernetes.admission;

import io.althing.feature.kubernetes.object.FieldError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// One level of the Pod Security Standards, as one version of Kubernetes has defined it.
///
/// @param name `privileged`, `baseline` or `restricted`
/// @param version `latest`, or a version such as `v1.30`
record SecurityLevel(String name, String version) {
    private static final String PREFIX = "pod-security.kubernetes.io/";
    private static final String LATEST = "latest";
    static final List<String> MODES = List.of("enforce", "audit", "warn");

    /// From the weakest level to the strictest.
    private static final List<String> NAMES = List.of("privileged", "baseline", "restricted");

    /// Returns the level that the labels of a namespace select for the mode `enforce`, `audit` or `warn`.
    static SecurityLevel of(Map<String, String> labels, String mode) {
        String name = labels.getOrDefault(PREFIX + mode, "privileged");
        String version = labels.getOrDefault(PREFIX + mode + "-version", LATEST);
        if (mode.equals("warn") && !labels.containsKey(PREFIX + mode)) {
            // The mode `warn` defaults to the level of `enforce`. Otherwise a Deployment whose pods will be
            // rejected would cause no warning.
            SecurityLevel enforced = of(labels, "enforce");
            name = enforced.name;
            version = labels.getOrDefault(PREFIX + "warn-version", enforced.version);
        }
        return new SecurityLevel(NAMES.contains(name) ? name : "restricted", isVersion(version) ? version : LATEST);
    }

    /// Returns an error for each Pod Security label with an invalid value.
    static List<FieldError> labelErrors(Map<String, String> labels) {
        List<FieldError> errors = new ArrayList<>();
        for (String mode : MODES) {
            if (labels.get(PREFIX + mode) instanceof String name && !NAMES.contains(name)) {
                errors.add(labelError(mode, name, "must be one of " + String.join(", ", NAMES)));
            }
            if (labels.get(PREFIX + mode + "-version") instanceof String version && !isVersion(version)) {
                errors.add(labelError(mode + "-version", version, "must be \"latest\" or \"v1.x\""));
            }
        }
        return errors;
    }

    private static FieldError labelError(String label, String value, String detail) {
        return FieldError.invalid("metadata.labels[" + PREFIX + label + "]", value, detail);
    }

    private static boolean isVersion(String text) {
        return text.matches("latest|v1\\.(0|[1-9]\\d{0,8})");
    }

    boolean isPrivileged() {
        return name.equals("privileged");
    }

    boolean isRestricted() {
        return name.equals("restricted");
    }

    /// Returns whether this level may reject a pod that the other level admits.
    boolean mayRejectMoreThan(SecurityLevel other) {
        return !isPrivileged() && (!version.equals(other.version) || NAMES.indexOf(name) > NAMES.indexOf(other.name));
    }

    /// Returns whether this level lacks rules of the other level. An older version has fewer rules.
    boolean isWeakerThan(SecurityLevel other) {
        return !other.isPrivileged() && (NAMES.indexOf(name) < NAMES.indexOf(other.name) || minor() < other.minor());
    }

    private int minor() {
        return version.equals(LATEST) ? Integer.MAX_VALUE : Integer.parseInt(version.substring("v1.".length()));
    }

    /// Returns whether the rules that were introduced in Kubernetes 1.`minor` apply at this level's
    /// version.
    boolean isAtLeast(int minor) {
        return minor() >= minor;
    }

    @Override
    public String toString() {
        return name + ":" + version;
    }
}
