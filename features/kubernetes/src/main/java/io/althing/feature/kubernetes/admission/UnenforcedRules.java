package io.althing.feature.kubernetes.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/// Rejects objects with rules that kube-apiserver enforces but Althing does not, such as
/// FlowSchemas. If such a rule were silently stored, its author would rely on a protection that
/// does not exist.
public final class UnenforcedRules implements Admission {
    /// With this annotation, the author confirms that the object only needs to be stored.
    private static final String CONFIRMATION = "althing.io/unenforced";

    /// A kind of rule that Althing does not enforce.
    ///
    /// @param pointer the JSON pointer to the rule within an object
    private record Rule(String pointer, String name, String alternative) {}

    private static final Map<String, Rule> RULES = Map.of(
            "resourcequotas",
            new Rule("/spec/hard", "ResourceQuotas below feature level 3", "Finish the upgrade to 1.2 first"),
            "flowschemas.flowcontrol.apiserver.k8s.io",
            new Rule("/spec", "API Priority and Fairness", "Limit the user with `althing ctl limit`"),
            "serviceaccounts",
            new Rule(
                    "/metadata/annotations/kubernetes.io~1enforce-mountable-secrets",
                    "kubernetes.io/enforce-mountable-secrets",
                    "Keep the Secrets in separate namespaces"));

    private final BooleanSupplier hasQuotas;

    /// @param hasQuotas whether all members enforce ResourceQuotas
    public UnenforcedRules(BooleanSupplier hasQuotas) {
        this.hasQuotas = hasQuotas;
    }

    /// Returns whether the author of an object has confirmed that it only needs to be stored.
    public static boolean isOnlyStored(JsonNode object) {
        return Metadata.annotation(object, CONFIRMATION).equals("true");
    }

    @Override
    public CompletionStage<?> validate(ObjectWrite write, ObjectNode object) {
        Rule rule = RULES.get(write.type().qualifiedPlural());
        if (write.type().equals(ApiResource.RESOURCE_QUOTAS) && hasQuotas.getAsBoolean()) {
            if (isOnlyStored(object) && write.operation() != ObjectWrite.Operation.DELETE) {
                write.warnings()
                        .accept("this ResourceQuota is not enforced, because it has the annotation " + CONFIRMATION);
            }
        } else if (rule != null
                && write.operation() != ObjectWrite.Operation.DELETE
                && isInForce(object.at(rule.pointer))
                && !isOnlyStored(object)) {
            throw write.forbidden("Althing does not enforce " + rule.name + ". " + rule.alternative
                    + ". To store this object" + " anyway, give it the annotation " + CONFIRMATION + ": \"true\"");
        }
        return CompletableFuture.completedFuture(object);
    }

    private static boolean isInForce(JsonNode rule) {
        return rule.isTextual() ? !rule.asText().equals("false") : !rule.isEmpty();
    }
}
