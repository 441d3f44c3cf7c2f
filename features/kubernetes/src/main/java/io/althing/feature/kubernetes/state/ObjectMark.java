package io.althing.feature.kubernetes.state;

import io.althing.store.module.KeyspaceView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Named revisions that are kept in the state. Comparing a mark shows whether any object of a group
/// has changed, without reading the objects.
public enum ObjectMark {
    /// The revision of the last change of a custom resource definition, a webhook configuration or
    /// an admission policy.
    RULES,
    /// The revision of the last change of a role or a binding.
    ROLES,
    /// The revision at which an object last acquired or released a unique value, such as a node
    /// port.
    CLAIMS,
    /// The revision of the latest deletion whose record has been discarded. Earlier revisions
    /// cannot be listed.
    FORGOTTEN;

    /// Returns the mark that every change in an API group updates, or null if the group has none.
    public static @Nullable ObjectMark ofGroup(String group) {
        return switch (group) {
            case "apiextensions.k8s.io", "admissionregistration.k8s.io" -> RULES;
            case "rbac.authorization.k8s.io" -> ROLES;
            default -> null;
        };
    }

    /// Returns the revision of this mark, or 0 if it has never been set.
    public long revision(KeyspaceView keys) {
        return Objects.requireNonNullElse(ObjectTables.MARKS.get(keys, this), 0L);
    }
}
