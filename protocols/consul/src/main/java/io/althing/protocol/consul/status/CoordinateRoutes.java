package io.althing.protocol.consul.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacentersView;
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

    private static JsonObject entry(String node) {
        return entry(node, 0);
    }

    private static JsonObject entry(String node, double distanceSeconds) {
        var vector = new JsonArray();
        vector.add(distanceSeconds);
        for (int i = 1; i < DIMENSIONS; i++) {
            vector.add(0);
        }
        var coordinate = new JsonObject();
        coordinate.add("Vec", vector);
        coordinate.addProperty("Error", ERROR);
        coordinate.addProperty("Adjustment", 0);
        coordinate.addProperty("Height", HEIGHT);
        var entry = new JsonObject();
        entry.addProperty("Node", node);
        entry.addProperty("Segment", "");
        entry.add("Coord", coordinate);
        return entry;
    }

    private static void datacenters(ApiCall call) {
        call.lookUp(
                () -> new DatacentersView(call.environment().member().store()).nearestFirst(),
                others -> datacenters(call, others));
    }

    private static void datacenters(ApiCall call, List<Datacenter> others) {
        var members = new JsonArray();
        call.environment().member().members().forEach(member -> members.add(entry(member.name())));
        var datacenters = new JsonArray();
        datacenters.add(datacenter(call.environment().datacenter(), members));
        for (Datacenter other : others) {
            var coordinates = new JsonArray();
            coordinates.add(entry(other.name(), other.roundTripMicros() / MICROS_PER_SECOND));
            datacenters.add(datacenter(other.name(), coordinates));
        }
        call.respond(datacenters);
    }

    private static JsonObject datacenter(String name, JsonArray coordinates) {
        var datacenter = new JsonObject();
        datacenter.addProperty("Datacenter", name);
        datacenter.addProperty("AreaID", "wan");
        datacenter.add("Coordinates", coordinates);
        return datacenter;
    }

    private static void nodes(ApiCall call) {
        RegistryReader.answer(call, Scope.NODES, reader -> {
            var entries = new JsonArray();
            reader.nodes().forEach(node -> entries.add(entry(node.get("Node").getAsString())));
            return entries;
        });
    }

    private static void node(ApiCall call) {
        RegistryReader.answer(call, Scope.NODES, reader -> {
            String node = reader.view().spellingOfNode(call.part(0));
            if (!reader.maySeeNode(node) || reader.node(node) == null) {
                throw ApiException.notFound("there is no node " + call.part(0));
            }
            var entries = new JsonArray();
            entries.add(entry(node));
            return entries;
        });
    }
}
