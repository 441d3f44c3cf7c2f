package io.althing.feature.kubernetes.builtin.validation;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.builtin.field.SchemaWalk;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Validates a built-in object, except for its `metadata` and its `status`.
///
/// Required strings and enumerations are checked for all kinds, from the schemas. All other rules
/// exist only in the code of Kubernetes. They are implemented for the kinds that Althing acts on,
/// and for pod templates and selectors in any kind.
public final class KindValidation {
    /// String fields that the published schemas mark as required, but that Kubernetes accepts as
    /// empty.
    private static final Set<String> OPTIONAL =
            Set.of("HTTPHeader.value", "Sysctl.value", "GRPCAction.service", "networking.IngressPortStatus.protocol");

    private KindValidation() {}

    /// Returns all validation errors of an object.
    ///
    /// @param object the new object, with its defaults
    /// @param old the object before the write; null for a creation
    public static List<FieldError> errors(TypeSchema schema, JsonNode object, @Nullable JsonNode old) {
        ObjectField root = ObjectField.root(object, old);
        SchemaWalk.walk(schema, root, (definition, _, part) -> {
            SelectorValidation.check(definition, part);
            PodValidation.check(definition, part);
            ContainerValidation.check(definition, part);
            WorkloadValidation.check(definition, part);
            ServiceValidation.check(definition, part);
            DataValidation.check(definition, part);
            AccessValidation.check(definition, part);
            return KindValidation::isEntered;
        });
        ObjectField declared = ObjectField.root(object, old);
        SchemaWalk.walk(schema, declared, (definition, partSchema, part) -> {
            checkDeclared(definition, partSchema.definition(), part);
            return KindValidation::isEntered;
        });
        Set<String> reported = root.errors().stream().map(FieldError::field).collect(Collectors.toSet());
        declared.errors().stream()
                .filter(each -> !reported.contains(each.field()))
                .forEach(root::add);
        return root.errors().stream().distinct().toList();
    }

    private static boolean isEntered(String field) {
        return !field.equals("status") && !field.equals("metadata");
    }

    private static void checkDeclared(String definition, JsonNode schema, ObjectField part) {
        for (JsonNode name : schema.path("required")) {
            if (schema.path("properties")
                            .path(name.asText())
                            .path("type")
                            .asText()
                            .equals("string")
                    && !OPTIONAL.contains(definition + "." + name.asText())) {
                part.get(name.asText()).require();
            }
        }
        for (Map.Entry<String, JsonNode> field : part.node().properties()) {
            JsonNode values = schema.path("properties").path(field.getKey()).path("enum");
            if (!values.isEmpty() && ObjectField.isSet(field.getValue())) {
                part.get(field.getKey()).oneOf(ObjectJson.texts(values).toArray(String[]::new));
            }
        }
    }
}
