package io.althing.feature.kubernetes.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.builtin.table.CellTexts;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.NameFormat;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.schema.TypeSchema;
import io.althing.platform.program.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/// One version of a custom kind, as its CustomResourceDefinition describes it.
final class CustomResource implements Resource {
    private static final Column NAME =
            new Column("Name", "string", "name", "The name, which is unique within a namespace.", 0);

    private final ObjectNode definition;
    private final JsonNode version;
    private final JsonNode names;
    private final JsonNode root;
    private final ApiResource type;
    private final ApiResource storedType;
    private final VersionConversion conversion;
    private final TypeSchema schema;
    private final boolean hasDefaults;
    private final SchemaPrograms programs;

    CustomResource(ObjectNode definition, JsonNode version, VersionConversion conversion) {
        this.definition = definition;
        this.version = version;
        this.conversion = conversion;
        names = definition.at("/status/acceptedNames");
        root = version.at("/schema/openAPIV3Schema");
        type = CustomResources.typeOf(definition, version);
        storedType = CustomResources.storedType(definition);
        schema = TypeSchema.ofCustomResource(root);
        hasDefaults = root.findValue("default") != null;
        programs = new SchemaPrograms(root);
    }

    @Override
    public ApiResource type() {
        return type;
    }

    @Override
    public ApiResource storedType() {
        return storedType;
    }

    @Override
    public TypeSchema schema() {
        return schema;
    }

    @Override
    public String singular() {
        return names.path("singular").asText();
    }

    @Override
    public String listKind() {
        return names.path("listKind").asText();
    }

    @Override
    public List<String> shortNames() {
        return ObjectJson.texts(names.path("shortNames"));
    }

    @Override
    public List<String> categories() {
        return ObjectJson.texts(names.path("categories"));
    }

    @Override
    public boolean isCustom() {
        return true;
    }

    @Override
    public boolean hasStatus() {
        return version.at("/subresources/status").isObject();
    }

    @Override
    public boolean hasGeneration() {
        return true;
    }

    @Override
    public Optional<ScalePaths> scale() {
        JsonNode scale = version.at("/subresources/scale");
        return scale.isObject()
                ? Optional.of(new ScalePaths(
                        pointer(scale.path("specReplicasPath")),
                        pointer(scale.path("statusReplicasPath")),
                        pointer(scale.path("labelSelectorPath"))))
                : Optional.empty();
    }

    private static String pointer(JsonNode path) {
        return path.asText("").replace("~", "~0").replace("/", "~1").replace('.', '/');
    }

    @Override
    public Optional<String> deprecation() {
        return Optional.of(version.path("deprecationWarning")
                        .asText(type.apiVersion() + " " + type.kind() + " is deprecated"))
                .filter(_ -> version.path("deprecated").asBoolean());
    }

    @Override
    public List<String> nameErrors(String name) {
        return NameFormat.DNS_SUBDOMAIN.errors(name);
    }

    @Override
    public void setDefaults(ObjectNode object) {
        if (hasDefaults) {
            schema.setDefaults(object);
        }
    }

    /// Sets the defaults again if the object has no `status`. A creation has dropped the client's
    /// status by now, together with its defaults.
    @Override
    public void prepare(ObjectWrite write, ObjectNode object) {
        if (hasStatus() && !object.has("status")) {
            setDefaults(object);
        }
    }

    @Override
    public List<FieldError> validate(ObjectWrite write, ObjectNode object) {
        List<FieldError> errors = new ArrayList<>(ValueCheck.errorsOf(
                object,
                write.old() == null ? MissingNode.getInstance() : write.old(),
                root,
                "",
                programs,
                new Steps("the validation")));
        for (String field : List.of("specReplicasPath", "statusReplicasPath")) {
            JsonNode path = version.at("/subresources/scale").path(field);
            JsonNode replicas = path.isTextual() ? object.at(pointer(path)) : path;
            if (!replicas.isMissingNode()
                    && !(replicas.isIntegralNumber() && replicas.canConvertToInt() && replicas.asInt() >= 0)) {
                errors.add(FieldError.invalid(path.asText(), replicas, "should be a non-negative integer of 32 bits"));
            }
        }
        return errors;
    }

    @Override
    public Map<String, String> selectableFields() {
        Map<String, String> fields = new TreeMap<>();
        version.path("selectableFields")
                .forEach(each ->
                        fields.put(each.path("jsonPath").asText().substring(1), pointer(each.path("jsonPath"))));
        return fields;
    }

    private JsonNode printerColumns() {
        JsonNode columns = version.path("additionalPrinterColumns");
        return columns.isEmpty()
                ? ObjectJson.array()
                        .add(ObjectJson.object()
                                .put("name", "Age")
                                .put("type", "date")
                                .put("jsonPath", ".metadata.creationTimestamp"))
                : columns;
    }

    @Override
    public List<Column> columns() {
        return Stream.concat(
                        Stream.of(NAME),
                        ObjectJson.stream(printerColumns())
                                .map(each -> new Column(
                                        each.path("name").asText(),
                                        each.path("type").asText(),
                                        each.path("format").asText(""),
                                        each.path("description")
                                                .asText("Custom resource definition column (in JSONPath format): "
                                                        + each.path("jsonPath").asText()),
                                        each.path("priority").asInt())))
                .toList();
    }

    @Override
    public ArrayNode cells(ObjectNode object, long nowMillis) {
        ArrayNode cells = ObjectJson.array().add(Metadata.name(object));
        var steps = new Steps("the columns");
        for (JsonNode column : printerColumns()) {
            JsonNode value = programs.path(column.path("jsonPath").asText()).firstIn(object, steps);
            cells.add(
                    value.isMissingNode() || value.isNull()
                            ? null
                            : switch (column.path("type").asText()) {
                                case "integer" -> value.isNumber() ? cells.numberNode(value.asLong()) : null;
                                case "number" -> value.isNumber() ? value : null;
                                case "boolean" -> value.isBoolean() ? value : null;
                                case "date" ->
                                    cells.textNode(
                                            Timestamps.millis(value) == 0
                                                    ? "<invalid>"
                                                    : CellTexts.duration(nowMillis - Timestamps.millis(value)));
                                default -> value.isTextual() ? value : cells.textNode(value.toString());
                            });
        }
        return cells;
    }

    /// Returns true if the definition has only one version and has never changed. Objects are
    /// pruned and defaulted when they are stored, so a read must process them only after a change
    /// of the definition, or for a conversion.
    @Override
    public boolean isServedAsStored() {
        return Metadata.generation(definition) == 1
                && definition.at("/spec/versions").size() == 1;
    }

    @Override
    public CompletionStage<List<ObjectNode>> convert(List<ObjectNode> objects, ApiResource target) {
        return conversion.convert(objects, target.apiVersion());
    }
}
