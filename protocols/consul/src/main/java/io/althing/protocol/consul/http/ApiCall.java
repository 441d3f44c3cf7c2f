package io.althing.protocol.consul.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.consul.state.KeyScope;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.node.Member;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.program.ProgramException;
import io.althing.platform.read.Consistency;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.WorkBudget;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One HTTP request that is being handled. A handler uses it to read the request, to access the
/// store, and to respond. Thread-safe.
public final class ApiCall {
    /// The header in which an agent adds its own token to a request that it forwards.
    public static final String AGENT_TOKEN_HEADER = "X-Althing-Agent-Token";

    private static final System.Logger LOG = System.getLogger(ApiCall.class.getName());

    /// A copy of another data centre's registry counts as connected to its source for this long
    /// after its last confirmation. Confirmations come more often while the source is reachable.
    private static final long CONFIRMED_MILLIS_MAX = 30_000;

    private final ApiEnvironment environment;
    private final HttpExchange exchange;
    private final ApiRequest request;
    private final Caller caller;
    private final RegistryLocation registry;
    private final String otherAgent;
    private final Disconnection disconnection;

    ApiCall(
            ApiEnvironment environment,
            HttpExchange exchange,
            ApiRequest request,
            Caller caller,
            RegistryLocation registry,
            String otherAgent,
            Disconnection disconnection) {
        this.environment = environment;
        this.exchange = exchange;
        this.request = request;
        this.caller = caller;
        this.registry = registry;
        this.otherAgent = otherAgent;
        this.disconnection = disconnection;
    }

    public ApiEnvironment environment() {
        return environment;
    }

    /// Returns the user on whose behalf the client acts. [#write] passes this user to the store,
    /// which checks the permissions. Reads must check permissions themselves, with
    /// [StoreView#authorizer].
    public Caller caller() {
        return caller;
    }

    public Member member() {
        return environment.member();
    }

    /// Returns the record of this request for the views of who uses what.
    public RequestActivity activity() {
        return exchange.activity();
    }

    /// Returns the IP address that the request came from.
    public String clientAddress() {
        return exchange.client().address();
    }

    /// Returns the registry that the request concerns: this cluster's own, or the local copy of
    /// another data centre's.
    public RegistryLocation registry() {
        return registry;
    }

    /// Returns the name of the data centre to which [#registry] belongs.
    public String datacenter() {
        return registry.isCopy() ? request.datacenter().toLowerCase(Locale.ROOT) : environment.datacenter();
    }

    /// Returns a new checker for the caller's current read permissions.
    public ReadPermissions permissions() {
        return new ReadPermissions(environment.member().store().authorizer(), caller);
    }

    /// Checks that the caller may read a name.
    ///
    /// @param name the key whose permission is needed
    /// @throws ApiException if the caller may not read it
    public void requireRead(Bytes name) {
        if (!permissions().allows(name)) {
            throw ApiException.permissionDenied();
        }
    }

    /// Returns whether a user, such as the caller or its agent, may write this key now.
    public boolean mayWrite(Caller user, Bytes name) {
        return environment.member().store().authorizer().checkWrite(user, KeyRange.single(name)) == null;
    }

    /// Returns the token of the request, or an empty string if it has none.
    public String token() {
        return request.token();
    }

    /// Returns the decoded value of the route's `{}` placeholder with this index, counted from 0.
    public String part(int position) {
        return request.parts().get(position);
    }

    /// Returns whether the request has a query parameter, with or without a value.
    public boolean has(String parameter) {
        return request.parameters().containsKey(parameter);
    }

    /// Returns the first value of a query parameter, or an empty string if the parameter is
    /// missing.
    public String parameter(String name) {
        return parameters(name).isEmpty() ? "" : parameters(name).getFirst();
    }

    /// Parses a boolean parameter as Go does. A parameter without a value is true.
    public boolean isOn(String name, String ifInvalid) {
        return switch (parameter(name)) {
            case "" -> has(name);
            case "1", "t", "T", "true", "True", "TRUE" -> true;
            case "0", "f", "F", "false", "False", "FALSE" -> false;
            default -> throw ApiException.badRequest(ifInvalid);
        };
    }

    /// Returns the node of the agent that the client talks to. This is the member's own node,
    /// unless an agent on another node forwarded the request.
    public String agentNode() {
        return otherAgent().isEmpty() ? environment.agentNode() : otherAgent();
    }

    /// Returns the node of the agent that forwarded the request, or an empty string if the client
    /// talks directly to this member.
    public String otherAgent() {
        return otherAgent;
    }

    /// Authenticates the agent that forwarded the request, and passes its user to `next`. Without
    /// an agent token, the user is that of a client without a token.
    public void findAgent(Consumer<Caller> next) {
        environment
                .authenticator()
                .find(
                        RouteAccess.FILTERED,
                        request.agentToken(),
                        exchange.client(),
                        agent -> run(() -> next.accept(agent)),
                        this::respond);
    }

    /// Returns all values of a query parameter that can be repeated.
    public List<String> parameters(String name) {
        return request.parameters().getOrDefault(name, List.of());
    }

    public Bytes body() {
        return request.body();
    }

    /// Parses the body as JSON of any type. Returns null if the body is empty.
    ///
    /// @throws ApiException if the body is not valid JSON
    public @Nullable JsonNode parsedBody() {
        return JsonFields.parse(request.body());
    }

    Map<String, List<String>> parameters() {
        return request.parameters();
    }

    String path() {
        return request.path();
    }

    /// Creates a JSON response with the status 200, for [#respond] or a [BlockingQuery]. It does
    /// not send the response.
    public ApiResponse json(JsonNode json) {
        return json(200, json);
    }

    public ApiResponse json(int status, JsonNode json) {
        return ApiResponse.json(status, json, has("pretty"));
    }

    /// Sends the response. If a response was already sent, this one is ignored.
    public void respond(ApiResponse response) {
        if (registry.isCopy() && response.headers().containsKey(ApiResponse.INDEX)) {
            Member member = environment.member();
            lookUp(
                    () -> registry.ageMillis(
                            member.store(), member.clusterClock().millis()),
                    ageMillis -> respond(response, ageMillis));
        } else {
            respond(response, 0);
        }
    }

    private void respond(ApiResponse response, long ageOfCopyMillis) {
        ByteBuf body;
        try {
            body = environment.memory().body(response, caller);
        } catch (MemoryBudget.Refused e) {
            respond(ResponseMemory.error(e));
            return;
        }
        environment.metrics().countResponse(response.status());
        FullHttpResponse http = response.toHttp(body);
        if (response.headers().containsKey(ApiResponse.INDEX)) {
            addAge(http.headers(), ageOfCopyMillis);
        }
        if (environment.member().store().auth().isEnabled()) {
            http.headers().set("X-Consul-Default-ACL-Policy", "deny");
        }
        exchange.respond(http);
    }

    private void addAge(HttpHeaders headers, long ageOfCopyMillis) {
        long ageMillis = ageOfCopyMillis;
        boolean hasSource = registry.isCopy()
                ? ageMillis <= CONFIRMED_MILLIS_MAX
                : environment.member().status().leaderId() != 0;
        if (has("stale") && !registry.isCopy()) {
            ageMillis = environment.member().sinceLeaderContact().toMillis();
        }
        headers.set("X-Consul-KnownLeader", hasSource);
        headers.set("X-Consul-LastContact", ageMillis);
        headers.set(
                "X-Consul-Effective-Consistency", registry.isCopy() || ReadOptions.isStale(this) ? "stale" : "leader");
    }

    public void respond(JsonNode json) {
        respond(json(json));
    }

    /// Responds with an empty body, as a Consul agent does after a successful change.
    public void respondOk() {
        respond(new ApiResponse(200, "text/plain; charset=utf-8", Bytes.EMPTY, Map.of()));
    }

    public void respond(ApiException error) {
        respond(ApiResponse.text(error.status(), error.text()));
    }

    /// Runs a read and responds with its result. If the client asked for a blocking query, this
    /// first waits for a change.
    public void answer(BlockingQuery query) {
        environment.queries().answer(this, query, null);
    }

    /// Works like [#answer(BlockingQuery)], for a query on keys. After the switch of a live
    /// migration, it first waits until these keys are confirmed.
    public void answer(KeyScope keys, BlockingQuery query) {
        environment.queries().answer(this, query, keys);
    }

    /// Writes a command on behalf of the caller. If the write fails, the client gets the error.
    ///
    /// @param done receives the result and responds; it may throw an [ApiException]. The result can
    ///     be a refusal by a state machine module
    public void write(Command command, Consumer<CommandResult> done) {
        submit(command.onBehalfOf(caller), done);
    }

    /// Writes a command like [#write], but the command already names its user.
    public void submit(Command command, Consumer<CommandResult> done) {
        environment.member().write(command, outcome -> run(() -> done.accept(ApiErrors.resultOf(outcome))));
    }

    /// Performs one linearizable read. If the read fails, the client gets the error.
    ///
    /// @param read receives the store and responds; it may throw an [ApiException]. It runs on a
    ///     thread that may read from the disk. It is called again if a compaction removed the data
    ///     that it was reading
    public void read(Consumer<StoreView> read) {
        readWithin((store, _) -> read.accept(store));
    }

    /// Works like [#read], for a read that can load much data and charges it to the given budget. A
    /// read that exceeds the budget starts again on the single thread for long reads, so it must
    /// charge before it has any side effect.
    public void readWithin(BiConsumer<StoreView, WorkBudget> read) {
        read(
                Consistency.LINEARIZABLE,
                budget -> read.accept(environment.member().store(), budget));
    }

    /// Reads a few keys of this member's local state without blocking the event loop. If the read
    /// fails, the client gets the error.
    ///
    /// @param read follows the rules of [io.althing.platform.read.CacheFirstReads]; it may throw an
    ///     [ApiException]
    /// @param next receives the result and responds
    public <T> void lookUp(Supplier<T> read, Consumer<T> next) {
        Background.logFailure(environment
                .context()
                .cacheFirstReads()
                .read(caller, read)
                .whenComplete((result, failure) -> {
                    if (failure == null) {
                        run(() -> next.accept(result));
                    } else {
                        respond(ApiErrors.ofRead(failure));
                    }
                }));
    }

    /// Runs a step of the handler on a reader thread. Use this for work that takes too long for a
    /// callback of the member.
    public void onReader(Runnable part) {
        read(Consistency.SERIALIZABLE, _ -> part.run());
    }

    private void read(Consistency consistency, Consumer<WorkBudget> part) {
        Background.logFailure(environment
                .context()
                .access(registry.stateMachine())
                .read(caller, ReadPermissions.FILTERED, consistency, keys -> {
                    attempt(() -> part.accept(keys.budget()));
                    return true;
                })
                .whenComplete((_, failure) -> fail(failure)));
    }

    /// Responds with the error if a read has failed. Does nothing if `failure` is null.
    void fail(@Nullable Throwable failure) {
        if (failure != null) {
            respond(ApiErrors.of(RequestErrors.of(failure)));
        }
    }

    /// Runs a step of the handler on the current thread, and turns any exception into an error
    /// response. Use this in callbacks.
    public void run(Runnable part) {
        try {
            attempt(part);
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.ERROR, "event=consul_request_failed path=" + request.path(), e);
            respond(new ApiException(500, "internal error; the log of the member has the reason"));
        }
    }

    private void attempt(Runnable part) {
        try {
            part.run();
        } catch (ApiException e) {
            respond(e);
        } catch (ProgramException e) {
            respond(ApiException.badRequest(String.valueOf(e.getMessage())));
        } catch (MemoryBudget.Refused e) {
            respond(ResponseMemory.error(e));
        }
    }

    /// Runs a task if the client disconnects before the response. If the client has already
    /// disconnected, the task runs at once.
    void onDisconnect(Runnable task) {
        disconnection.then(task);
    }

    /// Returns how the client has reached this member, if the path names a service of the members
    /// themselves. The response then depends on it, and must not be shared with other clients.
    public Optional<ClientRoute> routeToOwnService() {
        String service = path().substring(path().lastIndexOf('/') + 1);
        return environment().ownServices().isRegisteredAs(service) ? Optional.of(exchange.route()) : Optional.empty();
    }
}
