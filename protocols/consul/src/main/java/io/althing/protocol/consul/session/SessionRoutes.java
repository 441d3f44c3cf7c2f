package io.althing.protocol.consul.session;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulSession;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.Versioned;
import io.althing.format.json.JsonTrees;
import io.althing.node.Outcome;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.ApiRoute;
import io.althing.protocol.consul.http.BlockingQuery;
import io.althing.protocol.consul.kv.ConsulCommands;
import io.althing.store.auth.LeaseOwner;
import io.althing.store.auth.Team;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The routes that create, renew, destroy and list sessions.
public final class SessionRoutes {
    private SessionRoutes() {}

    public static List<ApiRoute> all() {
        return List.of(
                ApiRoute.put("/v1/session/create", SessionCreation::create),
                ApiRoute.renewal("/v1/session/destroy/{}", SessionRoutes::destroy),
                ApiRoute.renewal("/v1/session/renew/{}", SessionRoutes::renew),
                ApiRoute.filtered("/v1/session/info/{}", SessionRoutes::info),
                ApiRoute.filtered("/v1/session/node/{*}", call -> list(call, call.part(0)::equalsIgnoreCase)),
                ApiRoute.filtered("/v1/session/list", call -> list(call, _ -> true)));
    }

    /// Destroys a session. This also succeeds if the session no longer exists.
    private static void destroy(ApiCall call) {
        find(call, session -> {
            if (session == null) {
                call.respond(JsonTrees.of(true));
                return;
            }
            var request = new ConsulRequest.DestroySession(
                    session.value().id(), session.value().node());
            ConsulCommands.write(call, request, _ -> call.respond(JsonTrees.of(true)));
        });
    }

    private static void renew(ApiCall call) {
        find(call, session -> {
            if (session == null) {
                throw notFound(call);
            }
            checkOwner(call, session.value());
            call.member()
                    .keepAlive(session.value().lease(), outcome -> call.run(() -> renewed(call, session, outcome)));
        });
    }

    private static void renewed(ApiCall call, Versioned<ConsulSession> session, Outcome<Long> outcome) {
        switch (outcome) {
            case Outcome.Answered<Long>(var ttlSeconds)
            when ttlSeconds > 0 -> {
                call.respond(JsonTrees.array().add(SessionJson.of(session)));
            }
            case Outcome.Answered<Long> _ -> throw notFound(call);
            case Outcome.Unavailable<Long>(var reason, var _, var explanation) ->
                throw reason == Outcome.Reason.OVERLOADED
                        ? ApiException.overloaded()
                        : new ApiException(500, explanation.isEmpty() ? "No cluster leader" : explanation);
        }
    }

    /// Throws unless the caller may renew the session. That needs the same permission as destroying
    /// it.
    private static void checkOwner(ApiCall call, ConsulSession session) {
        var command = ConsulCommands.command(new ConsulRequest.DestroySession(session.id(), session.node()));
        if (call.member().store().authorizer().check(command.onBehalfOf(call.caller())) != null) {
            throw ApiException.permissionDenied();
        }
    }

    private static ApiException notFound(ApiCall call) {
        return ApiException.notFound("Session id '" + call.part(0) + "' not found");
    }

    /// Looks up the session that the path names, and passes it to `then`, or null if it does not
    /// exist. The read is linearizable, because this member may lag behind.
    private static void find(ApiCall call, Consumer<@Nullable Versioned<ConsulSession>> then) {
        var id = ConsulCommands.id(call.part(0));
        if (id == null) {
            then.accept(null);
            return;
        }
        call.read(store -> {
            var session = ConsulView.of(store).session(id);
            boolean isHidden = session != null
                    && store.authorizer()
                            .isLeaseHidden(call.caller(), session.value().lease());
            then.accept(isHidden ? null : session);
        });
    }

    private static void info(ApiCall call) {
        var id = ConsulCommands.id(call.part(0));
        answer(call, view -> {
            var session = id == null ? null : view.session(id);
            return session == null ? List.of() : List.of(session);
        });
    }

    private static void list(ApiCall call, Predicate<String> node) {
        answer(
                call,
                view -> view.sessions().stream()
                        .filter(session -> node.test(session.value().node()))
                        .toList());
    }

    /// Returns whether the caller's team has created a session, and the caller may see it. A team
    /// cannot have the read permission for a node that it shares with others, such as a member's. So
    /// the team's sessions there count like those on its own nodes.
    private static boolean isOfOwnTeam(ApiCall call, ConsulSession session) {
        var store = call.member().store();
        var owner = LeaseOwner.decode(store.ownerOf(session.lease()));
        return owner.team() instanceof Team team
                && (owner.is(store.auth(), call.caller())
                        || call.permissions().allowsAllOf(ConsulView.nameOfSession(team.name() + "-")));
    }

    private static void answer(ApiCall call, Function<ConsulView, List<Versioned<ConsulSession>>> read) {
        call.answer(new BlockingQuery(
                ConsulModule.MACHINE,
                ConsulView.changesOfSessions(),
                keys -> new ConsulView(keys).revisionOfSessions(),
                keys -> {
                    var permissions = call.permissions();
                    var list = JsonTrees.array();
                    for (Versioned<ConsulSession> session : read.apply(new ConsulView(keys))) {
                        if (permissions.allows(
                                        ConsulView.nameOfSession(session.value().node()))
                                || isOfOwnTeam(call, session.value())) {
                            list.add(SessionJson.of(session));
                        }
                    }
                    return permissions.mark(call.json(list));
                }));
    }
}
