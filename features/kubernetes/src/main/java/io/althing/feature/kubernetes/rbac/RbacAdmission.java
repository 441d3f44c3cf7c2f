package io.althing.feature.kubernetes.rbac;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Performs the permission checks that need the written object. A user can grant only permissions
/// that the user holds. An update or a patch that creates an object also needs the verb `create`.
public record RbacAdmission(Authorization authorization) implements Admission {

    @Override
    public CompletionStage<?> validate(ObjectWrite write, ObjectNode object) {
        try {
            if (!authorization.allowsEverything(write.user())
                    && write.operation() != ObjectWrite.Operation.DELETE
                    && write.subresource().isEmpty()) {
                check(write, object);
            }
            return CompletableFuture.completedFuture(object);
        } catch (ApiStatusException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void check(ObjectWrite write, ObjectNode object) {
        ObjectNode old = write.old();
        if (old == null) {
            authorization.require(
                    write.user(),
                    AccessRequest.of(
                            "create",
                            write.type(),
                            write.key().namespace(),
                            write.key().name()));
        }
        if (!write.type().group().equals(Authorization.GROUP)
                || old != null && grant(old).equals(grant(object))) {
            return;
        }
        if (write.type().kind().endsWith("Binding")) {
            checkBinding(write, object.path("roleRef"));
        } else if (!authorization.allows(
                write.user(),
                AccessRequest.of(
                        "escalate",
                        write.type(),
                        write.key().namespace(),
                        write.key().name()))) {
            boolean isAggregating = object.has("aggregationRule") || old != null && old.has("aggregationRule");
            requireHeld(
                    write,
                    isAggregating
                            ? DefaultRoles.everything()
                            : ObjectJson.stream(object.path("rules")).toList());
        }
    }

    /// Returns the fields of a role or a binding that affect permissions. Labels are among them,
    /// because they can add a role to an aggregated role.
    private static List<JsonNode> grant(ObjectNode object) {
        return Stream.of("/rules", "/aggregationRule", "/subjects", "/roleRef", "/metadata/labels")
                .map(object::at)
                .toList();
    }

    private void checkBinding(ObjectWrite write, JsonNode roleRef) {
        ApiResource role =
                roleRef.path("kind").asText().equals("Role") ? Authorization.ROLES : Authorization.CLUSTER_ROLES;
        String name = roleRef.path("name").asText();
        String namespace = write.key().namespace();
        if (!authorization.allows(write.user(), AccessRequest.of("bind", role, namespace, name))) {
            requireHeld(
                    write,
                    authorization
                            .rulesOf(roleRef, namespace)
                            .orElseThrow(() -> ApiStatusException.notFound(role, name)));
        }
    }

    private void requireHeld(ObjectWrite write, List<JsonNode> rules) {
        String namespace = write.key().namespace();
        UserInfo user = write.user();
        List<AccessRequest> missing = authorization.missing(user, namespace, PolicyRules.permissions(rules, namespace));
        if (!missing.isEmpty()) {
            throw write.forbidden("user \"" + user.name() + "\" (groups=" + user.groups()
                    + ") is attempting to grant RBAC permissions not currently held:\n"
                    + missing.stream().map(RbacAdmission::describe).collect(Collectors.joining("\n")));
        }
    }

    private static String describe(AccessRequest permission) {
        String target = permission.path().isEmpty()
                ? "APIGroups:[\"" + permission.group() + "\"], Resources:[\"" + permission.resource() + "\"]"
                : "NonResourceURLs:[\"" + permission.path() + "\"]";
        return "{" + target + ", Verbs:[\"" + permission.verb() + "\"]}";
    }
}
