package io.althing.protocol.consul.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulSession;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.format.json.JsonTrees;
import io.althing.platform.grpc.LeaseRules;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import io.althing.protocol.consul.json.BodySchema;
import io.althing.protocol.consul.kv.ConsulCommands;
import io.althing.protocol.consul.registry.RegistrationPermissions;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Limit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Creates a session, and links its lease to its node and health checks in the same change.
final class SessionCreation {
    private static final Duration LOCK_DELAY_DEFAULT = Duration.ofSeconds(15);

    @Limit(of = "lock delay of a session", per = Limit.Per.REQUEST, beyond = "it is shortened, as in Consul")
    private static final Duration LOCK_DELAY_MAX = Duration.ofSeconds(60);

    private static final Duration TTL_MIN = Duration.ofSeconds(10);

    @Limit(of = "time to live of a session", per = Limit.Per.REQUEST)
    private static final Duration TTL_MAX = Duration.ofHours(24);

    /// As in Consul, a numeric `LockDelay` below this value means seconds. Other numbers mean
    /// nanoseconds.
    private static final int NANOS_MIN = 1_000;

    private SessionCreation() {}

    static void create(ApiCall call) {
        var member = call.member();
        if (LeaseRules.isFull(member, call.caller())) {
            throw new ApiException(429, "the cluster has too many sessions and leases: end some of them");
        }
        var body = call.parsedBody();
        var fields = BodySchema.SESSION.read(body == null ? JsonTrees.object() : body, "");
        RegistrationPermissions.findAgentNode(
                call,
                agentNode -> call.lookUp(() -> session(call, fields, agentNode), session -> create(call, session)));
    }

    private static void create(ApiCall call, ConsulSession session) {
        List<String> checks = new ArrayList<>(session.checks());
        checks.addAll(session.serviceChecks());
        var batch = new Command.Batch(List.of(
                ConsulCommands.command(new ConsulRequest.CreateSession(session)),
                RegistryRequest.of(new RegistryOperation.LinkLease(session.lease(), session.node(), checks))
                        .command()));
        call.write(batch, result -> {
            checkCreated(result, session.node());
            call.respond(JsonTrees.object().put("ID", session.id().toString()));
        });
    }

    private static ConsulSession session(ApiCall call, JsonFields fields, String agentNode) {
        var member = call.member();
        List<String> checks = new ArrayList<>(fields.texts("NodeChecks"));
        // "Checks" is the old name of "NodeChecks", from before Consul had service checks in sessions.
        fields.texts("Checks").stream().filter(check -> !checks.contains(check)).forEach(checks::add);
        if (!fields.has("NodeChecks") && !fields.has("Checks")) {
            checks.add(MemberCheck.NAME);
        }
        List<String> serviceChecks = fields.objects("ServiceChecks").stream()
                .map(check -> check.text("ID"))
                .toList();
        var registry = new RegistryView(member.store().keys(RegistryModule.NUMBER));
        String node = fields.text("Node").isEmpty() ? call.agentNode() : registry.spellingOfNode(fields.text("Node"));
        RegistrationPermissions.refuseForeign(
                call,
                registry,
                node,
                agentNode,
                Stream.concat(checks.stream(), serviceChecks.stream()).toList());
        UnaryOperator<String> spelling =
                check -> registry.spelling(new CheckId(node, check)).name();
        return new ConsulSession(
                UUID.randomUUID(),
                member.randomId(),
                fields.text("Name"),
                node,
                checks.stream().map(spelling).distinct().toList(),
                serviceChecks.stream().map(spelling).toList(),
                lockDelay(fields),
                deletesKeys(fields.text("Behavior")),
                ttl(fields));
    }

    private static boolean deletesKeys(String behavior) {
        return switch (behavior) {
            case "", "release" -> false;
            case "delete" -> true;
            default -> throw ApiException.badRequest("Invalid Behavior \"" + behavior + "\": use release or delete");
        };
    }

    private static Duration lockDelay(JsonFields fields) {
        JsonNode value = fields.value("LockDelay");
        if (value == null) {
            return LOCK_DELAY_DEFAULT;
        }
        Duration delay = fields.duration("LockDelay");
        boolean isSeconds = value.isNumber() && delay.compareTo(Duration.ofNanos(NANOS_MIN)) < 0;
        if (isSeconds) {
            delay = Duration.ofSeconds(delay.toNanos());
        }
        if (delay.isNegative()) {
            throw ApiException.badRequest("Invalid LockDelay: it is negative");
        }
        return delay.compareTo(LOCK_DELAY_MAX) > 0 ? LOCK_DELAY_MAX : Duration.ofMillis(delay.toMillis());
    }

    private static Duration ttl(JsonFields fields) {
        Duration ttl = fields.duration("TTL");
        if (!ttl.isZero() && (ttl.compareTo(TTL_MIN) < 0 || ttl.compareTo(TTL_MAX) > 0)) {
            // Use exactly Consul's status and text, because the client Patroni matches on them.
            throw new ApiException(500, "Invalid Session TTL '" + ttl.toNanos() + "', must be between [10s=24h0m0s]");
        }
        return Duration.ofMillis(ttl.toMillis());
    }

    /// Checks the result of creating a session.
    ///
    /// @throws ApiException if the session was not created, for example because a check is missing
    ///     or critical
    private static void checkCreated(CommandResult result, String node) {
        if (!(result instanceof CommandResult.Batch batch)) {
            throw new ApiException(500, "unexpected result: " + result);
        }
        if (!batch.isRefusal()) {
            return;
        }
        if (!(batch.commandResults().getFirst()
                instanceof CommandResult.ModuleResult(var _, RegistryResponse.Refused refused))) {
            throw new ApiException(500, "the session was refused: " + batch.commandResults());
        }
        throw new ApiException(
                500,
                switch (refused.reason()) {
                    case NO_SUCH_NODE -> "Missing node registration: there is no node \"" + node + "\"";
                    case NO_SUCH_CHECK -> "Missing check '" + refused.name() + "' registration";
                    case CHECK_IS_CRITICAL -> "Check '" + refused.name() + "' is in critical state";
                    case NO_SUCH_INSTANCE, NO_SUCH_LEASE, CHANGED, INVALID, TOO_LARGE, TOO_MANY_SPELLINGS, FULL ->
                        "the session was refused: " + refused.reason() + " " + refused.name();
                });
    }
}
