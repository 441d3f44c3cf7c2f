package io.althing.platform.nativeapi;

import io.althing.api.v1.ListTeamsRequest;
import io.althing.api.v1.ListTeamsResponse;
import io.althing.api.v1.ReadTeamDataRequest;
import io.althing.api.v1.TeamChange;
import io.althing.api.v1.TeamDataPage;
import io.althing.api.v1.TeamDataWritten;
import io.althing.api.v1.TeamDetails;
import io.althing.api.v1.TeamName;
import io.althing.api.v1.TeamsGrpc;
import io.althing.api.v1.WriteTeamDataRequest;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.usage.UserMeters;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.grpc.stub.StreamObserver;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/// Implements `althing.v1.Teams`.
final class TeamsService extends TeamsGrpc.TeamsImplBase {

    private static final Map<UserLimit, Long> DEFAULT_LIMITS = Map.of(
            UserLimit.REQUESTS_PER_SECOND, 10_000L,
            UserLimit.BYTES_PER_SECOND, 64L << 20,
            UserLimit.CONNECTIONS, 1_000L,
            UserLimit.WATCHES, 100_000L);

    private final Member member;
    private final UserMeters meters;
    private final List<RunningFeature> features;
    private final TeamDeclarations declarations = TeamDeclarations.installed();

    private final TeamDataCalls data;
    private final Executor blocking;

    TeamsService(Member member, UserMeters meters, List<RunningFeature> features, Executor blocking) {
        this.data = new TeamDataCalls(member, declarations);
        this.blocking = blocking;
        this.member = member;
        this.meters = meters;
        this.features = features;
    }

    @Override
    public void add(TeamName request, StreamObserver<TeamChange> call) {
        UnaryResponses.respond(
                call, () -> put(AuthenticationInterceptor.currentCaller(), checkedNew(request.getName()), true));
    }

    /// Names such as `prod-1` are common for members. A team `prod` would own their nodes in the
    /// registry, and could make the instances of all teams unhealthy.
    private Team checkedNew(String name) {
        Team team = declarations.checkedNew(name);
        for (var each : member.members()) {
            if (each.name().toLowerCase(Locale.ROOT).startsWith(team.name() + "-")) {
                throw new IllegalArgumentException("the name " + name + " is reserved, because this team would own"
                        + " the node of the member " + each.name() + ": choose another name");
            }
        }
        return team;
    }

    @Override
    public void update(TeamName request, StreamObserver<TeamChange> call) {
        UnaryResponses.respond(
                call,
                () -> put(
                        AuthenticationInterceptor.currentCaller(), declarations.checkedNew(request.getName()), false));
    }

    @Override
    public void delete(TeamName request, StreamObserver<TeamChange> call) {
        UnaryResponses.respond(call, () -> {
            Team team = Team.checked(request.getName());
            return write(AuthenticationInterceptor.currentCaller(), team, new AuthChange.DeleteTeam(team.name()));
        });
    }

    @Override
    public void readData(ReadTeamDataRequest request, StreamObserver<TeamDataPage> call) {
        asRoot(call, _ -> CompletableFuture.completedFuture(data.read(request)));
    }

    @Override
    public void writeData(WriteTeamDataRequest request, StreamObserver<TeamDataWritten> call) {
        asRoot(call, caller -> data.write(caller, request));
    }

    /// Runs work that may block, once this member has applied all earlier writes.
    private <T> void asRoot(StreamObserver<T> call, Function<Caller, CompletableFuture<T>> work) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.whenLinearizable(
                member,
                call,
                store -> UnaryResponses.respond(call, () -> {
                    RequestErrors.throwIfFailed(store.authorizer().checkRoot(caller));
                    return CompletableFuture.completedFuture(caller).thenComposeAsync(work, blocking);
                }));
    }

    private CompletableFuture<TeamChange> put(Caller caller, Team team, boolean isNew) {
        return write(
                        caller,
                        team,
                        declarations.command(
                                team, isNew, member.store().membership().featureLevel()))
                .thenCompose(
                        change -> isNew ? setDefaultLimits(caller, team) : CompletableFuture.completedFuture(change))
                .thenCompose(change -> CompletableFuture.allOf(features.stream()
                                .map(each -> each.prepareTeam(caller, team))
                                .toArray(CompletableFuture[]::new))
                        .handle((_, failure) -> {
                            if (failure != null) {
                                throw ErrorKind.FAILED_PRECONDITION.because("althing: the team " + team.name()
                                        + " exists, but is not completely set up: run `ctl team update "
                                        + team.name()
                                        + "`. The cause is: "
                                        + RequestErrors.of(failure).getMessage());
                            }
                            return change;
                        }));
    }

    private CompletableFuture<TeamChange> setDefaultLimits(Caller caller, Team team) {
        var limits = new TreeMap<>(DEFAULT_LIMITS);
        limits.put(UserLimit.STORED_BYTES, member.quota().newTeamBytes());
        return write(caller, team, new AuthChange.LimitRole(team.ownRole(), new UserLimits(limits)))
                .exceptionally(failure -> {
                    throw ErrorKind.FAILED_PRECONDITION.because("althing: the team " + team.name()
                            + " exists, but may have no limits: run `ctl limit set team` and `ctl team update`."
                            + " The cause is: "
                            + RequestErrors.of(failure).getMessage());
                });
    }

    private CompletableFuture<TeamChange> write(Caller caller, Team team, AuthChange change) {
        var written = new CompletableFuture<Outcome<CommandResult>>();
        member.write(change.onBehalfOf(caller), written::complete);
        return written.thenApply(outcome -> switch (outcome) {
            case Outcome.Unavailable<CommandResult> unavailable -> throw RequestErrors.of(unavailable);
            case Outcome.Answered<CommandResult>(CommandResult.Failed(var _, var failure)) ->
                throw error(team, failure);
            case Outcome.Answered<CommandResult>(CommandResult.ModuleResult(var _, var rejection)) ->
                throw ModuleRequests.unexpected(rejection);
            case Outcome.Answered<CommandResult>(var result) ->
                TeamChange.newBuilder().setRevision(result.revision()).build();
        });
    }

    private static RequestException error(Team team, Failure failure) {
        return switch (failure) {
            case ROLE_EXISTS ->
                ErrorKind.ALREADY_EXISTS.because("althing: the team " + team.name()
                        + " exists, or a role has a name that begins with " + team.name()
                        + ": and would become its role;"
                        + " see `ctl team list` and `ctl role list`");
            case ROLE_NOT_FOUND ->
                ErrorKind.NOT_FOUND.because("althing: there is no team " + team.name() + ": `ctl team list` shows all");
            default -> RequestErrors.of(failure);
        };
    }

    @Override
    public void list(ListTeamsRequest request, StreamObserver<ListTeamsResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.respondLinearizable(member, call, store -> {
            AuthState auth = store.auth();
            User own = caller.user() instanceof String name ? auth.user(name) : null;
            var response = ListTeamsResponse.newBuilder();
            for (Team team : visibleTo(caller, auth)) {
                response.addTeamsBuilder()
                        .setName(team.name())
                        .addAllOwnRoles(own == null ? List.of() : rolesIn(team, own))
                        .setUsers(auth.teams().users(team).size())
                        .setStoredBytes(store.account(User.account(team.ownRole())).storedBytes);
            }
            return response.build();
        });
    }

    private static List<Team> visibleTo(Caller caller, AuthState auth) {
        List<Team> teams = auth.teams().isUnrestricted(caller)
                ? auth.teams().all()
                : auth.teams().ofUser(Objects.requireNonNullElse(caller.user(), ""));
        return teams.stream().sorted(Comparator.comparing(Team::name)).toList();
    }

    private static List<String> rolesIn(Team team, User user) {
        return user.roles().stream().filter(team::hasRole).toList();
    }

    @Override
    public void get(TeamName request, StreamObserver<TeamDetails> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.respondLinearizable(member, call, store -> {
            AuthState auth = store.auth();
            var team = new Team(request.getName());
            if (!visibleTo(caller, auth).contains(team)) {
                throw error(
                        team, auth.teams().isUnrestricted(caller) ? Failure.ROLE_NOT_FOUND : Failure.PERMISSION_DENIED);
            }
            var details =
                    TeamDetails.newBuilder().setName(team.name()).setIsOutdated(declarations.isOutdated(auth, team));
            details.setIsFrozen(auth.teams().isFrozen(team));
            auth.teams()
                    .users(team)
                    .forEach(user ->
                            details.addUsersBuilder().setName(user.name()).addAllRoles(rolesIn(team, user)));
            meters.recentUse(team).forEach(use -> details.addUsage(ActivityService.message(use)));
            declarations.areas().stream()
                    .filter(area -> area.names().isDeclared())
                    .forEach(area -> details.addAreasBuilder()
                            .setName(area.name())
                            .setIsProtocol(area.isProtocol())
                            .setUsage(area.names().usage(team))
                            .addAllKeys(area.names().keys(team)));
            return details.build();
        });
    }
}
