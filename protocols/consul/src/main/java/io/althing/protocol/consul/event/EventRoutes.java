package io.althing.protocol.consul.event;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulResponse;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.UserEvent;
import io.althing.format.json.JsonTrees;
import io.althing.platform.program.ProgramException;
import io.althing.platform.program.Regex;
import io.althing.platform.program.Steps;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.ApiRoute;
import io.althing.protocol.consul.http.BlockingQuery;
import io.althing.protocol.consul.json.NameRules;
import io.althing.protocol.consul.kv.ConsulCommands;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// The routes that fire and list user events. Events are replicated, so every agent lists all
/// events for its node. In Consul, an event is sent to each agent separately, and some agents may
/// miss it.
public final class EventRoutes {
    private static final int VERSION = 1;

    private EventRoutes() {}

    public static List<ApiRoute> all() {
        return List.of(
                ApiRoute.put("/v1/event/fire/{}", EventRoutes::fire),
                ApiRoute.filtered("/v1/event/list", EventRoutes::list));
    }

    private static void fire(ApiCall call) {
        String name = call.part(0);
        if (name.isEmpty()) {
            throw ApiException.badRequest("Missing name");
        }
        var request = new ConsulRequest.FireEvent(
                ThreadLocalRandom.current().nextLong(), name, call.body(), nodeFilter(call), "", "");

        ConsulCommands.write(call, request, response -> {
            if (!(response instanceof ConsulResponse.Fired(var event))) {
                throw new ApiException(500, "unexpected result: " + response);
            }
            call.respond(json(event));
        });
    }

    private static String nodeFilter(ApiCall call) {
        String filter = call.parameter("node");
        Regex.compile(filter, new Steps("the node filter"));
        return filter;
    }

    private static void list(ApiCall call) {
        var query = new BlockingQuery(
                ConsulModule.MACHINE,
                ConsulView.changesOfEvents(),
                keys -> {
                    var events = events(call, new ConsulView(keys));
                    return events.isEmpty() ? 0 : events.getLast().revision();
                },
                keys -> {
                    var list = JsonTrees.array();
                    events(call, new ConsulView(keys)).forEach(event -> list.add(json(event)));
                    return call.json(list);
                });
        // The revision is that of an event that the caller may read, and clients find it again in the event's id.
        call.answer(query.showingRevisionIf(_ -> true));
    }

    private static List<UserEvent> events(ApiCall call, ConsulView view) {
        String name = call.parameter("name");
        String node = NameRules.checked("node name", call.agentNode());
        var permissions = call.permissions();
        return view.events().stream()
                .filter(event -> name.isEmpty() || event.name().equals(name))
                .filter(event -> permissions.allows(ConsulView.nameOfEvent(event.name())))
                .filter(event -> isFor(node, event))
                .toList();
    }

    private static boolean isFor(String node, UserEvent event) {
        var steps = new Steps("the node filter");
        try {
            return event.nodeFilter().isEmpty()
                    || Regex.compile(event.nodeFilter(), steps).isFoundIn(node, steps);
        } catch (ProgramException _) {
            // One event with an invalid or too expensive filter must not break the list for all clients.
            return false;
        }
    }

    private static ObjectNode json(UserEvent event) {
        var json = JsonTrees.object().put("ID", event.id().toString()).put("Name", event.name());
        byte[] payload = event.payload().array();
        json.put("Payload", payload.length == 0 ? null : Base64.getEncoder().encodeToString(payload));
        json.put("NodeFilter", event.nodeFilter());
        json.put("ServiceFilter", event.serviceFilter());
        json.put("TagFilter", event.tagFilter());
        json.put("Version", VERSION);
        json.put("LTime", event.revision());
        return json;
    }
}
