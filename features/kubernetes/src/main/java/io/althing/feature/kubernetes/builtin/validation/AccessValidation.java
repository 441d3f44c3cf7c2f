package io.althing.feature.kubernetes.builtin.validation;

import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.object.NameFormat;
import java.util.stream.Stream;

/// Validates RBAC roles and their bindings.
final class AccessValidation {
    private static final String GROUP = "rbac.authorization.k8s.io";

    private AccessValidation() {}

    static void check(String definition, ObjectField part) {
        switch (definition) {
            case "rbac.Role", "rbac.ClusterRole" ->
                part.get("rules").items().forEach(each -> rule(each, definition.equals("rbac.Role")));
            case "rbac.RoleBinding", "rbac.ClusterRoleBinding" -> binding(part, definition.equals("rbac.RoleBinding"));
            default -> {}
        }
    }

    private static void rule(ObjectField rule, boolean isNamespaced) {
        if (!rule.get("verbs").isSet()) {
            rule.get("verbs").missing("verbs must contain at least one value");
        }
        ObjectField paths = rule.get("nonResourceURLs");
        if (paths.isSet()) {
            if (isNamespaced) {
                paths.invalid("namespaced rules cannot apply to non-resource URLs");
            }
            if (Stream.of("apiGroups", "resources", "resourceNames")
                    .anyMatch(each -> rule.get(each).isSet())) {
                paths.invalid("rules cannot apply to both regular resources and non-resource URLs");
            }
            return;
        }
        if (!rule.get("apiGroups").isSet()) {
            rule.get("apiGroups").missing("resource rules must supply at least one api group");
        }
        if (!rule.get("resources").isSet()) {
            rule.get("resources").missing("resource rules must supply at least one resource");
        }
    }

    private static void binding(ObjectField binding, boolean isNamespaced) {
        ObjectField role = binding.get("roleRef");
        role.get("apiGroup").oneOf(GROUP);
        role.get("kind").oneOf(isNamespaced ? new String[] {"Role", "ClusterRole"} : new String[] {"ClusterRole"});
        role.get("name").requireFormat(NameFormat.PATH_SEGMENT);
        if (role.isChanged()) {
            role.invalid("cannot change roleRef");
        }
        for (ObjectField subject : binding.get("subjects").items()) {
            subject.get("kind").oneOf("ServiceAccount", "User", "Group");
            if (subject.get("kind").is("ServiceAccount")) {
                subject.get("name").requireFormat(NameFormat.DNS_SUBDOMAIN);
                subject.get("apiGroup").oneOf("");
                if (!isNamespaced) {
                    subject.get("namespace").require();
                }
            } else if (subject.get("kind").is("User") || subject.get("kind").is("Group")) {
                subject.get("apiGroup").oneOf(GROUP);
            }
        }
    }
}
