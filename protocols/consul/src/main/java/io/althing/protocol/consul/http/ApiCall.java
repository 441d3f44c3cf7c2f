package io.althing.protocol.consul.http;

import com.google.gson.JsonElement;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.platform.concurrent.Background;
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
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One request and its response. Any thread.
public final class ApiCall {
    /// With this header an agent adds its own token to a request that it passes on.
    public static final String AGENT_TOKEN_HEADER = "X-Althing-Agent-Token";

    private static final System.Logger LOG = System.getLogger(ApiCall.class.getName());

    /// The copy of another registry is confirmed more often while its source can be reached.
    private static final long CONFIRMED_MILLIS_MAX = 30_000;

    private final ApiEnvironment environment;
    private final HttpExchange exchange;
    private final ApiRequest request;
    private final Caller caller;
    private final RegistryLocation registry;
    private final Disconnection disconnection;

    ApiCall(
            ApiEnvironment environment,
            HttpExchange exchange,
            ApiRequest request,
            Caller caller,
            RegistryLocation registry,
            Disconnection disconnection) {
        this.environment = environment;
        this.exchange = exchange;
        this.request = request;
        this.caller = caller;
        this.registry = registry;
        this.disconnection = disconnection;
    }

    public ApiEnvironment environment() {
        return environment;
    }

    /// On whose behalf the client acts. [#write] passes it to the store; reads must check
    /// permissions themselves, with [StoreView#authorizer].
    public Caller caller() {
        return caller;
    }

    /// The IP address that the request came from.
    public String clientAddress() {
        return exchange.client().address();
    }

    /// The registry that the request is about: that of this cluster, or a copy of another.
    public RegistryLocation registry() {
        return registry;
    }

    /// The name of the data centre that [#registry] is of.
    public String datacenter() {
        return registry.isCopy() ? request.datacenter().toLowerCase(Locale.ROOT) : environment.datacenter();
    }

    /// What the caller may read now.
    public ReadPermissions permissions() {
        return new ReadPermissions(environment.member().store().authorizer(), caller);
    }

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

    /// The token of the request; empty for none.
    public String token() {
        return request.token();
    }

    /// What the `{}` at this position of the route stands for, decoded.
    public String part(int position) {
        return request.parts().get(position);
    }

    /// Whether the request has a parameter, with or without a value.
    public boolean has(String parameter) {
        return request.parameters().containsKey(parameter);
    }

    /// The value of a parameter; empty for none.
    public String parameter(String name) {
        return parameters(name).isEmpty() ? "" : parameters(name).getFirst();
    }

    /// The node whose agent the client talks to: that of this member, unless the agent of another
    /// node passes the request on.
    public String agentNode() {
        return otherAgent().isEmpty() ? environment.agentNode() : otherAgent();
    }

    /// The node whose agent passes the request on; empty if the client talks to this member.
    public String otherAgent() {
        String node = parameter("agent-node");
        return node.isEmpty()
                ? ""
                : RegistryLocation.LOCAL.view(environment.member().store()).spellingOfNode(node);
    }

    /// Finds the user of the agent that passes the request on, which is anonymous if there is none.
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

    /// All values of a parameter that can be repeated.
    public List<String> parameters(String name) {
        return request.parameters().getOrDefault(name, List.of());
    }

    public Bytes body() {
        return request.body();
    }

    /// The body as JSON of any type; null if it is empty.
    ///
    /// @throws ApiException if it is no JSON
    public @Nullable JsonElement parsedBody() {
        return JsonFields.parse(request.body());
    }

    Map<String, List<String>> parameters() {
        return request.parameters();
    }

    String path() {
        return request.path();
    }

    /// A response for [#respond] or a [BlockingQuery].
    public ApiResponse json(JsonElement json) {
        return json(200, json);
    }

    public ApiResponse json(int status, JsonElement json) {
        return ApiResponse.json(status, json, has("pretty"));
    }

    /// Sends the response. Only the first one counts.
    public void respond(ApiResponse response) {
        ByteBuf body;
        try {
            body = environment.memory().body(response);
        } catch (MemoryBudget.Refused e) {
            respond(ResponseMemory.error(e));
            return;
        }
        environment.metrics().countResponse(response.status());
        FullHttpResponse http = response.toHttp(body);
        if (response.headers().containsKey(ApiResponse.INDEX)) {
            addAge(http.headers());
        }
        if (environment.member().store().auth().isEnabled()) {
            http.headers().set("X-Consul-Default-ACL-Policy", "deny");
        }
        exchange.respond(http);
    }

    private void addAge(HttpHeaders headers) {
        StoreView store = environment.member().store();
        long ageMillis =
                registry.ageMillis(store, environment.member().clusterClock().millis());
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

    public void respond(JsonElement json) {
        respond(json(json));
    }

    /// Responds without a body, as Consul does to successful changes of an agent.
    public void respondOk() {
        respond(new ApiResponse(200, "text/plain; charset=utf-8", Bytes.EMPTY, Map.of()));
    }

    public void respond(ApiException error) {
        respond(ApiResponse.text(error.status(), error.text()));
    }

    /// Responds with the result of a read, which waits for a change if the client asks for it.
    public void answer(BlockingQuery query) {
        environment.queries().answer(this, query);
    }

    /// Writes on behalf of the caller. If that fails, the client gets the error.
    ///
    /// @param done takes the result and responds; may throw an [ApiException]. It must expect
    ///     refusals of state machine modules
    public void write(Command command, Consumer<CommandResult> done) {
        submit(command.onBehalfOf(caller), done);
    }

    /// As [#write], for a command that has its user already.
    public void submit(Command command, Consumer<CommandResult> done) {
        environment.member().write(command, outcome -> run(() -> done.accept(ApiErrors.resultOf(outcome))));
    }

    /// Reads linearizably, once. If that fails, the client gets the error.
    ///
    /// @param read takes the store and responds, on a thread that may read from the disk; may throw
    ///     an [ApiException]. Called again if a compaction has removed what it was reading
    public void read(Consumer<StoreView> read) {
        read(Consistency.LINEARIZABLE, () -> read.accept(environment.member().store()));
    }

    /// Runs a part of the handling that takes longer than a callback of the member may.
    public void onReader(Runnable part) {
        read(Consistency.SERIALIZABLE, part);
    }

    private void read(Consistency consistency, Runnable part) {
        Background.logFailure(environment
                .context()
                .access(registry.stateMachine())
                .read(caller, ReadPermissions.FILTERED, consistency, _ -> {
                    attempt(part);
                    return true;
                })
                .whenComplete((_, failure) -> fail(failure)));
    }

    /// Responds with the error of a read, if there is one.
    void fail(@Nullable Throwable failure) {
        if (failure != null) {
            respond(ApiErrors.of(RequestErrors.of(failure)));
        }
    }

    /// Runs a part of the handling on another thread: an exception becomes the response.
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

    /// Runs a task if the client disconnects before the response, or has done so.
    void onDisconnect(Runnable task) {
        disconnection.then(task);
    }
}
