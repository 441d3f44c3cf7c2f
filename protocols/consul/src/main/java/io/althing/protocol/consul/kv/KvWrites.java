package io.althing.protocol.consul.kv;

import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulResponse;
import io.althing.feature.consul.state.KvOperation;
import io.althing.feature.consul.state.KvOperation.Verb;
import io.althing.format.json.JsonTrees;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.UseType;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.stream.Stream;

/// Handles `PUT` and `DELETE` on `/v1/kv`, for one key or a tree of keys. The response is `false`
/// if a condition such as `cas` does not hold.
final class KvWrites {
    private KvWrites() {}

    static void put(ApiCall call) {
        String key = call.part(0);
        if (key.isEmpty()) {
            throw ApiException.badRequest("Missing key name");
        }
        if (call.body().length() > ConsulRequest.VALUE_BYTES_MAX) {
            throw new ApiException(
                    413,
                    "the value has " + call.body().length() + " bytes, at most " + ConsulRequest.VALUE_BYTES_MAX
                            + " are allowed: divide it, or store it elsewhere");
        }
        List<String> conditions =
                Stream.of("cas", "acquire", "release").filter(call::has).toList();
        if (conditions.size() > 1) {
            throw ApiException.badRequest("Conflicting flags: " + String.join(" and ", conditions));
        }
        long flags = number(call, "flags");
        var operation = switch (conditions.isEmpty() ? "" : conditions.getFirst()) {
            case "cas" -> new KvOperation(Verb.CAS, key, call.body(), flags, number(call, "cas"), null);
            case "acquire" -> locking(Verb.LOCK, call, "acquire", flags);
            case "release" -> locking(Verb.UNLOCK, call, "release", flags);
            default -> new KvOperation(Verb.SET, key, call.body(), flags, 0, null);
        };
        execute(call, operation);
    }

    private static KvOperation locking(Verb verb, ApiCall call, String parameter, long flags) {
        String session = call.parameter(parameter);
        var id = ConsulCommands.id(session);
        if (id == null) {
            throw new ApiException(500, session.isEmpty() ? "missing session" : "invalid session \"" + session + "\"");
        }
        return new KvOperation(verb, call.part(0), call.body(), flags, 0, id);
    }

    static void delete(ApiCall call) {
        String key = call.part(0);
        boolean isTree = call.has("recurse");
        boolean isConditional = call.has("cas");
        if (isTree && isConditional) {
            throw ApiException.badRequest("Conflicting flags: recurse and cas");
        }
        if (key.isEmpty() && !isTree) {
            throw ApiException.badRequest("Missing key name");
        }
        var verb = isTree ? Verb.DELETE_TREE : isConditional ? Verb.DELETE_CAS : Verb.DELETE;
        execute(call, new KvOperation(verb, key, Bytes.EMPTY, 0, number(call, "cas"), null));
    }

    private static void execute(ApiCall call, KvOperation operation) {
        ConsulCommands.write(call, new ConsulRequest.Execute(List.of(operation)), response -> {
            if (response instanceof ConsulResponse.Failed failed && failed.isUnconfirmed()) {
                throw new ApiException(500, failed.errors().getFirst().refusal().message());
            }
            boolean isDone = !response.isRefusal();
            if (response instanceof ConsulResponse.Failed(var errors)
                    && errors.getFirst().refusal().reason() == ConsulResponse.Reason.NO_SUCH_SESSION) {
                throw new ApiException(500, errors.getFirst().refusal().message());
            }
            if (isDone && operation.verb() == Verb.LOCK) {
                call.activity().uses(UseType.HOLD, NameKind.CONSUL_KEY, Bytes.utf8(operation.key()), false);
            }
            call.respond(JsonTrees.of(isDone));
        });
    }

    /// Parses a parameter as an unsigned number. Returns 0 if the parameter is missing.
    private static long number(ApiCall call, String parameter) {
        String text = call.parameter(parameter);
        try {
            // Reject an empty cas, as from an unset shell variable. As 0, it would mean "only if the key does not
            // exist".
            return text.isEmpty() && !(parameter.equals("cas") && call.has(parameter))
                    ? 0
                    : Long.parseUnsignedLong(text);
        } catch (NumberFormatException _) {
            throw ApiException.badRequest("Invalid " + parameter + ": \"" + text + "\" is not a number");
        }
    }
}
