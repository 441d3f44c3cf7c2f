package io.althing.protocol.consul.query;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.PreparedQuery;
import io.althing.feature.consul.state.Versioned;
import io.althing.format.json.JsonTrees;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.state.Refusal;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.ApiRoute;
import io.althing.protocol.consul.http.BlockingQuery;
import io.althing.protocol.consul.json.BodySchema;
import io.althing.protocol.consul.kv.ConsulCommands;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/// The routes that create, read, update, delete and execute prepared queries.
public final class QueryRoutes {
    private QueryRoutes() {}

    public static List<ApiRoute> all() {
        return List.of(
                new ApiRoute("POST", "/v1/query", RouteAccess.USER, QueryRoutes::create),
                ApiRoute.filtered("/v1/query", QueryRoutes::list),
                ApiRoute.filtered("/v1/query/{}", QueryRoutes::get),
                ApiRoute.put("/v1/query/{}", QueryRoutes::update),
                ApiRoute.delete("/v1/query/{}", QueryRoutes::delete),
                ApiRoute.filtered("/v1/query/{}/execute", QueryExecution::execute),
                ApiRoute.filtered("/v1/query/{}/explain", QueryExecution::explain));
    }

    private static void create(ApiCall call) {
        var query = parse(call, UUID.randomUUID());
        write(
                call,
                new ConsulRequest.PutQuery(query, null),
                () -> call.respond(JsonTrees.object().put("ID", query.id().toString())));
    }

    private static PreparedQuery parse(ApiCall call, UUID id) {
        var query = QueryJson.parse(BodySchema.QUERY.read(call), id);
        checkLength(query.name());
        if (!query.token().isEmpty() && call.member().store().auth().isEnabled()) {
            throw ApiException.badRequest("Token is not supported: a query runs with the permissions of its caller,"
                    + " so let that user read the service");
        }
        return query;
    }

    static void checkLength(String name) {
        if (name.length() > PreparedQuery.NAME_LENGTH_MAX) {
            throw ApiException.badRequest("the name of a query has at most " + PreparedQuery.NAME_LENGTH_MAX
                    + " characters, not " + name.length());
        }
    }

    private static void update(ApiCall call) {
        find(call, before -> {
            var query = parse(call, before.id());
            write(call, new ConsulRequest.PutQuery(query, before.name()), call::respondOk);
        });
    }

    private static void delete(ApiCall call) {
        find(call, query -> write(call, new ConsulRequest.DeleteQuery(query.id(), query.name()), call::respondOk));
    }

    private static void write(ApiCall call, ConsulRequest request, Runnable then) {
        ConsulCommands.write(call, request, response -> {
            if (response instanceof Refusal refusal) {
                throw new ApiException(500, refusal.message());
            }
            then.run();
        });
    }

    /// Finds the query that the request names by its id.
    private static void find(ApiCall call, Consumer<PreparedQuery> then) {
        call.read(store -> {
            var id = ConsulCommands.id(call.part(0));
            var query = id == null ? null : ConsulView.of(store).query(id);
            if (query == null || isHidden(call, query.value())) {
                throw notFound();
            }
            then.accept(query.value());
        });
    }

    static ApiException notFound() {
        return ApiException.notFound("Query not found");
    }

    private static void get(ApiCall call) {
        var id = ConsulCommands.id(call.part(0));
        answer(call, view -> {
            var query = id == null ? null : view.query(id);
            if (query == null || isHidden(call, query.value())) {
                throw notFound();
            }
            if (!mayRead(call, query.value())) {
                throw ApiException.permissionDenied();
            }
            return List.of(query);
        });
    }

    private static void list(ApiCall call) {
        answer(
                call,
                view -> view.queries().stream()
                        .filter(query -> mayRead(call, query.value()))
                        .toList());
    }

    private static boolean isHidden(ApiCall call, PreparedQuery query) {
        return call.permissions().hides(ConsulView.nameOfQuery(query.name()));
    }

    static boolean mayRead(ApiCall call, PreparedQuery query) {
        return call.permissions().allows(ConsulView.nameOfQuery(query.name()));
    }

    private static void answer(ApiCall call, Function<ConsulView, List<Versioned<PreparedQuery>>> read) {
        call.answer(new BlockingQuery(
                ConsulModule.MACHINE,
                ConsulView.changesOfQueries(),
                keys -> new ConsulView(keys).revisionOfQueries(),
                keys -> call.json(json(read.apply(new ConsulView(keys))))));
    }

    private static ArrayNode json(List<Versioned<PreparedQuery>> queries) {
        return JsonTrees.array(queries.stream().map(QueryJson::of).toList());
    }
}
