package io.althing.protocol.consul.query;

import io.althing.feature.consul.state.PreparedQuery;
import io.althing.feature.registry.state.RegistryView;
import io.althing.format.json.JsonTrees;
import io.althing.platform.activity.NameKind;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.registry.RegistryReader;
import io.althing.store.StoreView;
import java.util.List;
import java.util.function.Predicate;

/// Handles the requests that execute and explain prepared queries.
final class QueryExecution {
    /// The values of `near` that stand for the node of the agent which executes the query.
    private static final List<String> AGENT = List.of("_agent", "_ip");

    private QueryExecution() {}

    static void execute(ApiCall call) {
        call.read(store -> {
            PreparedQuery query = find(call, store);
            String service = query.target().service();
            Predicate<String> isReadable = name -> call.permissions().allows(RegistryView.serviceName(name));
            if (!isReadable.test(service)) {
                throw ApiException.permissionDenied();
            }
            PreparedSearch.servicesOf(store, query).stream()
                    .filter(isReadable)
                    .forEach(each -> call.activity().read(NameKind.SERVICE, each));
            String near = call.parameter("near").isEmpty() ? query.target().near() : call.parameter("near");
            var found =
                    PreparedSearch.execute(store, query, AGENT.contains(near) ? call.agentNode() : near, isReadable);
            var registry = found.registry();
            String datacenter = registry.isCopy()
                    ? registry.datacenter()
                    : call.environment().datacenter();
            var reader = new RegistryReader(call, registry.view(store), datacenter);
            var nodes = JsonTrees.array();
            found.instances().stream().limit(limit(call)).map(reader::entry).forEach(nodes::add);
            var result = JsonTrees.object().put("Service", service);
            result.set("Nodes", nodes);
            result.set("DNS", QueryJson.dns(query));
            result.put("Datacenter", datacenter);
            result.put("Failovers", found.failovers());
            long ageMillis =
                    registry.ageMillis(store, call.member().clusterClock().millis());
            call.respond(call.json(result).with("X-Consul-LastContact", Long.toString(ageMillis)));
        });
    }

    private static long limit(ApiCall call) {
        String text = call.parameter("limit");
        try {
            int limit = text.isEmpty() ? 0 : Integer.parseInt(text);
            return limit > 0 ? limit : Long.MAX_VALUE;
        } catch (NumberFormatException _) {
            throw ApiException.badRequest("Bad limit: \"" + text + "\" is not a number");
        }
    }

    /// Responds with the query that a name selects, after its template is filled in.
    static void explain(ApiCall call) {
        call.read(store -> {
            PreparedQuery query = find(call, store);
            if (!QueryRoutes.mayRead(call, query)) {
                throw ApiException.permissionDenied();
            }
            var result = JsonTrees.object();
            result.set("Query", QueryJson.of(query));
            call.respond(result);
        });
    }

    private static PreparedQuery find(ApiCall call, StoreView store) {
        QueryRoutes.checkLength(call.part(0));
        boolean isInTeam = call.permissions().isInTeam();
        var query = PreparedSearch.find(store, call.part(0), each -> !isInTeam || QueryRoutes.mayRead(call, each));
        if (query == null || isInTeam && !QueryRoutes.mayRead(call, query)) {
            throw QueryRoutes.notFound();
        }
        return query;
    }
}
