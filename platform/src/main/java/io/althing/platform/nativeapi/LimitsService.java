package io.althing.platform.nativeapi;

import io.althing.api.v1.LimitsGrpc;
import io.althing.api.v1.ListLimitsRequest;
import io.althing.api.v1.ListLimitsResponse;
import io.althing.api.v1.NamedLimits;
import io.althing.api.v1.SetLimitsRequest;
import io.althing.api.v1.SetLimitsResponse;
import io.althing.node.Member;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.auth.UserRole;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Implements `althing.v1.Limits`, which sets and lists the limits of users and roles.
final class LimitsService extends LimitsGrpc.LimitsImplBase {
    private static final long UNLIMITED = -1;

    private final Member member;

    LimitsService(Member member) {
        this.member = member;
    }

    @Override
    public void set(SetLimitsRequest request, StreamObserver<SetLimitsResponse> call) {
        UnaryResponses.checked(
                call,
                () -> member.write(
                        command(request, member.store().auth()).onBehalfOf(AuthenticationInterceptor.currentCaller()),
                        UnaryResponses.onSuccess(call, result -> {
                            if (result instanceof CommandResult.ModuleResult(var _, var rejection)) {
                                call.onError(ModuleRequests.unexpected(rejection));
                            } else {
                                UnaryResponses.complete(
                                        call,
                                        SetLimitsResponse.newBuilder()
                                                .setRevision(result.revision())
                                                .build());
                            }
                        })));
    }

    private static AuthChange command(SetLimitsRequest request, AuthState auth) {
        if (request.getUser().isEmpty() == request.getRole().isEmpty()) {
            throw LoginsService.invalid("name either a user or a role");
        }
        if (request.getUser().equals(User.ROOT) || request.getRole().equals(UserRole.ROOT)) {
            throw LoginsService.invalid("root has no limits, so that an operator can always change those of others");
        }
        if (request.getLimitsCount() == 0) {
            throw LoginsService.invalid("name at least one of the limits " + labels());
        }
        Team team =
                auth.teams().ofRole(request.getRole().isEmpty() ? auth.payerOf(request.getUser()) : request.getRole());
        if (team != null
                && !request.getRole().equals(team.ownRole())
                && request.getLimitsMap().values().stream().anyMatch(value -> value != 0)) {
            throw LoginsService.invalid("the users of the team " + team.name()
                    + " share the limits of the team: set them with `ctl limit set team " + team.name() + "`");
        }
        var values = new TreeMap<UserLimit, Long>();
        request.getLimitsMap().forEach((label, value) -> {
            if (value < UNLIMITED) {
                throw LoginsService.invalid(
                        "a limit must be above 0, 0 to remove it, or -1 for unlimited, not " + value);
            }
            values.put(limit(label), value == UNLIMITED ? UserLimits.UNLIMITED : value);
        });
        return request.getRole().isEmpty()
                ? new AuthChange.LimitUser(request.getUser(), new UserLimits(values))
                : new AuthChange.LimitRole(request.getRole(), new UserLimits(values));
    }

    private static UserLimit limit(String label) {
        return Stream.of(UserLimit.values())
                .filter(limit -> limit.label().equals(label))
                .findFirst()
                .orElseThrow(() -> LoginsService.invalid("the name of a limit must be one of " + labels()));
    }

    private static List<String> labels() {
        return Stream.of(UserLimit.values()).map(UserLimit::label).toList();
    }

    @Override
    public void list(ListLimitsRequest request, StreamObserver<ListLimitsResponse> call) {
        UnaryResponses.respondLinearizable(member, call, store -> list(store.auth()));
    }

    private static ListLimitsResponse list(AuthState auth) {
        var response = ListLimitsResponse.newBuilder();
        for (User user : auth.users().values()) {
            UserLimits inForce = auth.permissions(user.name()).limits();
            if (!inForce.isEmpty() || !user.limits().isEmpty()) {
                response.addUsers(named(user.name(), user.limits()).putAllInForce(values(inForce)));
            }
        }
        auth.roles().values().stream()
                .filter(role -> !role.limits().isEmpty())
                .forEach(role -> response.addRoles(named(role.name(), role.limits())));
        return response.build();
    }

    private static NamedLimits.Builder named(String name, UserLimits own) {
        return NamedLimits.newBuilder().setName(name).putAllOwn(values(own));
    }

    private static Map<String, Long> values(UserLimits limits) {
        var values = new TreeMap<String, Long>();
        limits.values()
                .forEach(
                        (limit, value) -> values.put(limit.label(), value == UserLimits.UNLIMITED ? UNLIMITED : value));
        return values;
    }
}
