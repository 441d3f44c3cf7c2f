package io.althing.protocol.consul.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.model.Node;
import io.althing.format.json.JsonTrees;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import java.util.List;
import java.util.TreeMap;

/// Converts nodes to and from Consul's JSON, in the form that `/v1/catalog/nodes` returns.
///
/// @param datacenter the data centre that is reported for all nodes
public record NodeJson(String datacenter) {
    /// The prefix of the labels that store the fields of `Locality`. These labels are hidden from
    /// Consul's clients.
    private static final String LOCALITY = "consul.locality.";

    private static final List<String> LOCALITY_FIELDS = List.of("Region", "Zone");

    public ObjectNode of(Registered<Node> registered) {
        Node node = registered.value();
        var json = JsonTrees.object()
                .put("ID", node.id())
                .put("Node", node.name())
                .put("Address", node.address())
                .put("Datacenter", datacenter);
        json.set("TaggedAddresses", JsonTrees.object(node.taggedAddresses()));
        ObjectNode labels = JsonTrees.object(node.labels());
        var locality = JsonTrees.object();
        for (String field : LOCALITY_FIELDS) {
            if (labels.has(LOCALITY + field)) {
                locality.set(field, labels.remove(LOCALITY + field));
            }
        }
        json.set("Meta", labels);
        if (!locality.isEmpty()) {
            json.set("Locality", locality);
        }
        json.put("CreateIndex", registered.createRevision());
        json.put("ModifyIndex", registered.changeRevision());
        return json;
    }

    /// Parses the node of a catalog registration or a transaction.
    ///
    /// @param labels the name of the field that has the labels
    /// @throws ApiException if the node is not valid
    public static Node parse(JsonFields fields, String labels) {
        NameRules.checked("node address", fields.text("Address"));
        return parseIncomplete(fields, labels);
    }

    /// Parses a node like [#parse], but does not require an address.
    public static Node parseIncomplete(JsonFields fields, String labels) {
        var all = new TreeMap<>(fields.textEntries(labels));
        JsonFields locality = fields.object("Locality");
        if (locality != null) {
            LOCALITY_FIELDS.forEach(field -> all.put(LOCALITY + field, locality.text(field)));
        }
        return new Node(
                NameRules.checked("node name", fields.text("Node")),
                fields.text("ID"),
                fields.text("Address"),
                fields.textEntries("TaggedAddresses"),
                all);
    }
}
