package io.althing.feature.kubernetes.builtin.field;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.util.Map;
import java.util.function.Predicate;

/// Visits each part of an object whose schema is a published definition, parents first.
public final class SchemaWalk {
    private SchemaWalk() {}

    /// Visits one part of an object. It may add fields to the part, which the walk then visits too.
    public interface Visitor {
        /// Visits a part, and returns a predicate that selects the fields into which the walk
        /// descends.
        ///
        /// @param definition the short name of the part's type, such as `Container` in the core
        ///     group and `apps.DeploymentSpec` in other groups
        Predicate<String> visit(String definition, TypeSchema schema, ObjectField part);
    }

    public static void walk(TypeSchema schema, ObjectField part, Visitor visitor) {
        if (part.node().isArray()) {
            part.items().forEach(each -> walk(schema.items(), each, visitor));
        } else if (part.node().isObject() && !schema.name().isEmpty()) {
            Predicate<String> isEntered = visitor.visit(shortName(schema.name()), schema, part);
            for (Map.Entry<String, JsonNode> each : part.node().properties()) {
                TypeSchema field = each.getValue().isContainerNode() && isEntered.test(each.getKey())
                        ? schema.field(each.getKey())
                        : null;
                if (field != null) {
                    walk(field, part.get(each.getKey()), visitor);
                }
            }
        }
    }

    /// Shortens a name such as `io.k8s.api.apps.v1.DeploymentSpec` to `apps.DeploymentSpec`. The
    /// core group gets no prefix.
    private static String shortName(String name) {
        int type = name.lastIndexOf('.');
        int version = name.lastIndexOf('.', type - 1);
        String group = name.substring(name.lastIndexOf('.', version - 1) + 1, version);
        return group.equals("core") ? name.substring(type + 1) : group + name.substring(type);
    }
}
