package io.althing.protocol.kubernetes.coordination;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceId;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.feature.kubernetes.builtin.table.CellTexts;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.schema.TypeSchema;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.engine.Column;
import io.althing.store.module.KeyspaceView;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/// The read-only resource for the kind `Lock` or `Election`. It builds the objects of that kind
/// from the state of the cluster's locks.
record LockKind(ApiResource type, ResourceType resourceType) implements Resource {
    static final List<LockKind> ALL = List.of(
            new LockKind(new ApiResource("althing.io", "v1", "locks", "Lock", false), ResourceType.LOCK),
            new LockKind(new ApiResource("althing.io", "v1", "elections", "Election", false), ResourceType.ELECTION));

    @Limit(
            of = "holders, and waiting owners, in one Lock or Election of kubectl",
            per = Limit.Per.REQUEST,
            beyond = "further ones are only counted")
    private static final int OWNERS_MAX = 20;

    /// Converts the name of a lock to an object name. A slash becomes a colon, because a name must
    /// be one segment of a URL path. Other special bytes become `~` and two hexadecimal digits.
    static String objectName(Bytes name) {
        var text = new StringBuilder();
        for (byte each : name.array()) {
            boolean isPlain =
                    each > ' ' && each < '~' && "%:,=\\".indexOf(each) < 0 && (each != '.' || !text.isEmpty());
            text.append(
                    each == '/'
                            ? ":"
                            : isPlain
                                    ? Character.toString(each)
                                    : "~" + HexFormat.of().toHexDigits(each));
        }
        return text.toString();
    }

    /// Reverses [#objectName].
    static Bytes lockName(String objectName) {
        String escaped = objectName
                .replace("%", "%25")
                .replace("+", "%2B")
                .replace(':', '/')
                .replaceAll("~(\\p{XDigit}{2})", "%$1");
        return Bytes.wrap(
                URLDecoder.decode(escaped, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1));
    }

    /// Returns an object with only its name and its revision, as the event for a deletion needs it.
    ObjectNode bare(Bytes name, long revision) {
        ObjectNode object = type.newObject("", objectName(name));
        Metadata.of(object).put("resourceVersion", Long.toString(revision));
        object.putObject("spec").put("name", name.toString());
        return object;
    }

    /// Returns the object for a lock, with its holders and its waiting owners.
    ///
    /// @param createdMillis the time at which the lock was last free; 0 if unknown
    ObjectNode describe(KeyspaceView keys, Bytes name, long revision, long createdMillis) {
        ObjectNode object = bare(name, revision);
        if (createdMillis > 0) {
            Metadata.of(object).put("creationTimestamp", Timestamps.seconds(createdMillis));
        }
        var queries = new CoordinationQueries(keys);
        var state = queries.status(new ResourceId(resourceType, name), OWNERS_MAX);
        ObjectNode status = object.putObject("status")
                .put("holderCount", state.holdersCount())
                .put("waitingCount", state.waitingCount());
        ArrayNode holders = status.putArray("holders");
        for (var each : state.holders()) {
            ObjectNode holder = owner(holders, queries, each.ownerId()).put("token", each.token());
            if (resourceType == ResourceType.ELECTION) {
                holder.put("value", each.value().toString());
            } else {
                holder.put("mode", each.exclusive() > 0 ? "Exclusive" : "Shared");
            }
        }
        ArrayNode waiting = status.putArray("waiting");
        state.inLine().forEach(each -> owner(waiting, queries, each.ownerId()));
        return object;
    }

    private static ObjectNode owner(ArrayNode list, CoordinationQueries queries, OwnerId id) {
        return list.addObject()
                .put("session", Long.toHexString(id.session()))
                .put("label", queries.labelOf(id.session()))
                .put("owner", id.owner());
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }

    @Override
    public TypeSchema schema() {
        ObjectNode schema = ObjectJson.object()
                .put("type", "object")
                .put(
                        "description",
                        "One of the " + type.plural() + " of Althing's SDK and of ctl. It can only be read.");
        field(field(schema, "spec", "object", "What it is."), "name", "string", "The name that programs use.");
        ObjectNode status = field(schema, "status", "object", "Who holds it, and who waits for it.");
        field(status, "holderCount", "integer", "The number of holders.");
        field(status, "waitingCount", "integer", "The number of waiting owners.");
        owners(status, "waiting");
        ObjectNode holder = owners(status, "holders");
        field(holder, "token", "integer", "The fencing token.");
        if (resourceType == ResourceType.ELECTION) {
            field(holder, "value", "string", "What the leader has proclaimed.");
        } else {
            field(holder, "mode", "string", "Exclusive or Shared.");
        }
        return TypeSchema.ofCustomResource(schema);
    }

    private static ObjectNode owners(ObjectNode status, String name) {
        ObjectNode owner = field(status, name, "array", "The first " + OWNERS_MAX + " of them.")
                .putObject("items")
                .put("type", "object");
        field(owner, "session", "string", "The id of the session, in hexadecimal.");
        field(owner, "label", "string", "The label of the session.");
        field(owner, "owner", "string", "The owner within the session, such as a thread.");
        return owner;
    }

    private static ObjectNode field(ObjectNode parent, String name, String type, String description) {
        return parent.withObjectProperty("properties")
                .putObject(name)
                .put("type", type)
                .put("description", description);
    }

    @Override
    public List<String> nameErrors(String name) {
        return List.of();
    }

    @Override
    public List<Column> columns() {
        boolean isElection = resourceType == ResourceType.ELECTION;
        return List.of(
                new Column("Name", "string", "name", "The name, with a colon for each slash.", 0),
                new Column(
                        isElection ? "Leader" : "Holder",
                        "string",
                        "",
                        "The label or the id of the first holder's session.",
                        0),
                new Column(
                        isElection ? "Value" : "Mode",
                        "string",
                        "",
                        isElection ? "What the leader has proclaimed." : "Exclusive or Shared.",
                        0),
                new Column("Token", "string", "", "The fencing token of that holder.", 0),
                new Column("Waiting", "integer", "", "The number of waiting owners.", 0),
                new Column("Age", "string", "", "The time since it was last free.", 0));
    }

    @Override
    public ArrayNode cells(ObjectNode object, long nowMillis) {
        JsonNode holder = object.at("/status/holders/0");
        String label = holder.path("label").asText("");
        return ObjectJson.array()
                .add(Metadata.name(object))
                .add(label.isEmpty() ? holder.path("session").asText("<none>") : label)
                .add(holder.path(resourceType == ResourceType.ELECTION ? "value" : "mode")
                        .asText("<none>"))
                .add(holder.path("token").asText("<none>"))
                .add(object.at("/status/waitingCount").asLong())
                .add(CellTexts.since(object.at("/metadata/creationTimestamp"), nowMillis));
    }
}
