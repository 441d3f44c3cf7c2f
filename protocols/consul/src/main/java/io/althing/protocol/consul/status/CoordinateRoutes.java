package io.althing.protocol.consul.status;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.format.json.JsonTrees;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.ApiRoute;
import io.althing.protocol.consul.registry.RegistryReader;
import io.althing.protocol.consul.registry.Scope;
import java.util.List;

/// The routes of `/v1/coordinate`, which report network coordinates. All nodes of a data centre
/// have the same coordinate. The distance to another data centre is the round-trip time to it.
public final class CoordinateRoutes {
    private static final int DIMENSIONS = 8;
    private static final double ERROR = 1.5;
    private static final double MICROS_PER_SECOND = 1e6;
    private static final double HEIGHT = 1.0e-5;

    private CoordinateRoutes() {}

    public static List<ApiRoute> all() {
        return List.of(
                ApiRoute.ofPublic("/v1/coordinate/datacenters", CoordinateRoutes::datacenters),
                ApiRoute.filtered("/v1/coordinate/nodes", CoordinateRoutes::nodes),
                ApiRoute.filtered("/v1/coordinate/node/{*}", CoordinateRoutes::node),
                ApiRoute.refused(
                        "PUT",
                        "/v1/coordinate/update",
                        "network coordinates of nodes are not stored: do not send them"));
    }

    private static ObjectNode entry(String node) {
        return entry(node, 0);
    }

    private static ObjectNode entry(String node, double distanceSeconds) {
        var vector = JsonTrees.array().add(distanceSeconds);
        for (int i = 1; i < DIMENSIONS; i++) {
            vector.add(0);
        }
        var coordinate = JsonTrees.object();
        coordinate.set("Vec", vector);
        coordinate.put("Error", ERROR);
        coordinate.put("Adjustment", 0);
        coordinate.put("Height", HEIGHT);
        return JsonTrees.object().put("Node", node).put("Segment", "").set("Coord", coordinate);
    }

    private static void datacenters(ApiCall call) {
        call.lookUp(
                () -> new DatacentersView(call.member().store()).nearestFirst(), others -> datacenters(call, others));
    }

    private static void datacenters(ApiCall call, List<Datacenter> others) {
        var members = JsonTrees.array();
        call.member().members().forEach(member -> members.add(entry(member.name())));
        var datacenters = JsonTrees.array().add(datacenter(call.environment().datacenter(), members));
        for (Datacenter other : others) {
            var coordinates = JsonTrees.array().add(entry(other.name(), other.roundTripMicros() / MICROS_PER_SECOND));
            datacenters.add(datacenter(other.name(), coordinates));
        }
        call.respond(datacenters);
    }

    private static ObjectNode datacenter(String name, ArrayNode coordinates) {
        return JsonTrees.object().put("Datacenter", name).put("AreaID", "wan").set("Coordinates", coordinates);
    }

    private static void nodes(ApiCall call) {
        RegistryReader.answer(call, Scope.NODES, reader -> {
            var entries = JsonTrees.array();
            reader.nodes().forEach(node -> entries.add(entry(node.get("Node").asText())));
            return entries;
        });
    }

    private static void node(ApiCall call) {
        RegistryReader.answer(call, Scope.NODES, reader -> {
            String node = reader.view().spellingOfNode(call.part(0));
            if (!reader.maySeeNode(node) || reader.node(node) == null) {
                throw ApiException.notFound("there is no node " + call.part(0));
            }
            return JsonTrees.array().add(entry(node));
        });
    }
}
