package io.althing.feature.kubernetes.state;

import io.althing.store.module.KeyspaceView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Revisions that tell whether something has changed, without reading it.
public enum ObjectMark {
    /// The last change of a definition or of a webhook configuration.
    RULES,
    /// The last change of a role or a binding.
    ROLES,
    /// The last change of what objects claim.
    CLAIMS,
    /// The last deletion that is no longer remembered. Earlier revisions cannot be listed.
    FORGOTTEN;

    /// Returns the mark that each change of a group's objects moves; null if there is none.
    public static @Nullable ObjectMark ofGroup(String group) {
        return switch (group) {
            case "apiextensions.k8s.io", "admissionregistration.k8s.io" -> RULES;
            case "rbac.authorization.k8s.io" -> ROLES;
            default -> null;
        };
    }

    /// Returns 0 if there was no such change.
    public long revision(KeyspaceView keys) {
        return Objects.requireNonNullElse(ObjectTables.MARKS.get(keys, this), 0L);
    }
}
