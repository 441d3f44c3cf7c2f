package io.althing.protocol.kubernetes.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.EncodedObject;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.protocol.kubernetes.http.ResponseFormat;
import java.time.InstantSource;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Renders objects in the format that a client has requested: unchanged, as rows of a table, or as
/// metadata only. Create one instance for each request.
public final class ObjectView {
    private static final String TABLE = "Table";
    private static final String METADATA = "PartialObjectMetadata";
    private static final Set<String> FORMS = Stream.of("meta.k8s.io/v1/", "meta.k8s.io/v1beta1/")
            .flatMap(version -> Stream.of(version + TABLE, version + METADATA, version + METADATA + "List"))
            .collect(Collectors.toUnmodifiableSet());

    private final Resource resource;
    private final ResponseFormat format;
    private final String included;
    private final InstantSource clock;
    private boolean hasSentColumns;

    /// @param isOfKind whether the response has the resource's own kind; false for a subresource
    ///     such as `scale`, which has no table format
    public ObjectView(KubernetesCall call, Resource resource, boolean isOfKind, InstantSource clock) {
        this.resource = resource;
        this.clock = clock;
        this.format = ResponseFormat.choose(call.header("Accept"), isOfKind ? FORMS : Set.of());
        this.included = call.parameter("includeObject");
        if (!Set.of("", "None", "Metadata", "Object").contains(included)) {
            throw ApiStatusException.badRequest("includeObject must be None, Metadata or Object");
        }
    }

    public ResponseFormat format() {
        return format;
    }

    private boolean isTable() {
        return format.as().equals(TABLE);
    }

    /// Renders a single object, for a response or for a watch event. In a watch, only the first
    /// table contains the column definitions.
    public ObjectNode one(ObjectNode object) {
        if (!isTable()) {
            return format.as().isEmpty() ? object : metadata(object);
        }
        ObjectNode table = head();
        table.putObject("metadata")
                .put("resourceVersion", object.at("/metadata/resourceVersion").asText(""));
        table.putArray("rows").add(row(object));
        return table;
    }

    byte[] ofEvent(ObjectWatch.Event event) {
        if (format.as().isEmpty()) {
            return event.object().json();
        }
        ObjectNode object = event.object().tree();
        if (isTable() && event.type() == ObjectWatch.EventType.BOOKMARK) {
            return ObjectJson.bytes(metadata(object).put("kind", TABLE).set("rows", ObjectJson.array()));
        }
        return ObjectJson.bytes(one(object));
    }

    /// Returns the beginning of a list's JSON, up to the place of its first item.
    byte[] listStart() {
        String head = head().toString();
        return (head.substring(0, head.length() - 1) + (isTable() ? ",\"rows\":[" : ",\"items\":[")).getBytes(UTF_8);
    }

    byte[] item(EncodedObject object) {
        return format.as().isEmpty()
                ? object.json()
                : ObjectJson.bytes(isTable() ? row(object.tree()) : metadata(object.tree()));
    }

    private ObjectNode head() {
        if (format.as().isEmpty()) {
            return ObjectJson.object()
                    .put("kind", resource.listKind())
                    .put("apiVersion", resource.type().apiVersion());
        }
        ObjectNode head = ObjectJson.object()
                .put("kind", isTable() ? TABLE : METADATA + "List")
                .put("apiVersion", format.apiVersion());
        if (isTable() && !hasSentColumns) {
            hasSentColumns = true;
            ArrayNode columns = head.putArray("columnDefinitions");
            resource.columns()
                    .forEach(each -> columns.addObject()
                            .put("name", each.name())
                            .put("type", each.type())
                            .put("format", each.format())
                            .put("description", each.description())
                            .put("priority", each.priority()));
        }
        return head;
    }

    private ObjectNode row(ObjectNode object) {
        ObjectNode row = ObjectJson.object().set("cells", resource.cells(object, clock.millis()));
        return included.equals("None") ? row : row.set("object", included.equals("Object") ? object : metadata(object));
    }

    private ObjectNode metadata(ObjectNode object) {
        return ObjectJson.object()
                .put("kind", METADATA)
                .put("apiVersion", format.apiVersion())
                .set("metadata", object.get("metadata"));
    }
}
