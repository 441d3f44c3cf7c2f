package io.althing.feature.kubernetes.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The schema of a value, as a structural OpenAPI schema with the extensions of Kubernetes. Its
/// structure is loaded on first use. Thread-safe.
public final class TypeSchema {
    /// The type of a value: a JSON type, or a special type such as a quantity or a timestamp.
    public enum ValueType {
        OBJECT,
        ARRAY,
        STRING,
        INTEGER,
        NUMBER,
        BOOLEAN,
        INT_OR_STRING,
        QUANTITY,
        TIME,
        MICRO_TIME,
        BYTES,
        ANY
    }

    /// The schema of a value about which nothing is known.
    public static final TypeSchema ANY = of(ObjectJson.object().put(TypeStructure.PRESERVES, true));

    private final JsonNode use;
    private final FieldTag tag;
    private final Supplier<TypeStructure> source;
    private volatile @Nullable TypeStructure structure;

    /// @param use the schema at the place where the type is used; it may add keywords, such as a
    ///     default, to those of the type
    TypeSchema(JsonNode use, FieldTag tag, Supplier<TypeStructure> source) {
        this.use = use;
        this.tag = tag;
        this.source = source;
    }

    /// Returns the schema of a built-in kind. Its first use fails if Kubernetes has no such kind.
    public static TypeSchema published(String apiVersion, String kind) {
        return named(PublishedDefinitions.nameOf(apiVersion, kind));
    }

    /// Returns the schema of a published type.
    ///
    /// @param name the full name of the type, such as `io.k8s.api.core.v1.Container`
    public static TypeSchema named(String name) {
        return new TypeSchema(MissingNode.getInstance(), FieldTag.NONE, () -> PublishedDefinitions.structure(name));
    }

    /// Returns the schema of a whole custom object, which has `apiVersion`, `kind` and `metadata`.
    public static TypeSchema ofCustomResource(JsonNode openApiV3Schema) {
        return new TypeSchema(openApiV3Schema, FieldTag.NONE, () -> TypeStructure.custom(openApiV3Schema, true));
    }

    /// Returns the schema of a part of a custom object.
    public static TypeSchema of(JsonNode schema) {
        return new TypeSchema(
                schema,
                FieldTag.NONE,
                () -> TypeStructure.custom(
                        schema, schema.path("x-kubernetes-embedded-resource").asBoolean()));
    }

    TypeStructure structure() {
        TypeStructure known = structure;
        if (known == null) {
            known = source.get();
            structure = known;
        }
        return known;
    }

    /// Returns a normalized copy of an object, as the server stores it. Unknown fields are dropped,
    /// and keys get a fixed order. For built-in types, it also checks the types of values, adds
    /// zero values, drops empty optional values, and makes quantities and times canonical. The
    /// values of custom types are not checked.
    ///
    /// @param problems receives messages such as `unknown field "spec.x"`
    /// @throws ApiStatusException 400 for a value of the wrong type, 413 for too many values
    public ObjectNode decode(ObjectNode object, Consumer<String> problems) {
        return new SchemaDecoder(object, problems).decode(this);
    }

    /// Sets absent fields to the defaults of the schema, in place.
    ///
    /// @throws ApiStatusException 413 if the defaults are too large
    public void setDefaults(JsonNode value) {
        SchemaDefaults.set(value, this, new ValueBudget("the object with its defaults"), 0);
    }

    /// Returns the OpenAPI definition of the type, with a `$ref` resolved.
    public JsonNode definition() {
        return structure().definition();
    }

    /// Returns the name of the published definition; empty for other types.
    public String name() {
        return structure().name();
    }

    public ValueType type() {
        return structure().type();
    }

    /// Returns how a field of a built-in type is encoded.
    public FieldTag tag() {
        return tag;
    }

    /// Returns the value of a schema keyword such as `default` or `enum`, or a missing node if the
    /// schema lacks it.
    public JsonNode keyword(String name) {
        JsonNode value = use.get(name);
        return value != null ? value : definition().path(name);
    }

    /// Returns the default value, or null if there is none. Unlike [#keyword], it does not load the
    /// type.
    @Nullable
    JsonNode defaultValue() {
        return use.hasNonNull("default") ? use.get("default") : null;
    }

    /// Returns the declared fields of an object.
    public Map<String, TypeSchema> fields() {
        return structure().fields();
    }

    /// Returns the schema of a field or of a map value, or null if the schema does not allow the
    /// field.
    public @Nullable TypeSchema field(String name) {
        TypeSchema declared = fields().get(name);
        return declared != null ? declared : structure().otherFields();
    }

    /// Like [#field], with [#ANY] for an unknown field.
    public TypeSchema fieldOrAny(String name) {
        return Objects.requireNonNullElse(field(name), ANY);
    }

    /// Returns the schema of the items of an array; [#ANY] for other types.
    public TypeSchema items() {
        return Objects.requireNonNullElse(structure().items(), ANY);
    }
}
