package io.althing.protocol.consul.acl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.acl.AclLinks;
import io.althing.feature.consul.state.acl.AclRule;
import io.althing.feature.consul.state.acl.AclToken;
import io.althing.feature.consul.state.acl.AclView;
import io.althing.feature.consul.state.acl.AclView.Stored;
import io.althing.format.json.JsonTrees;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.BlockingQuery;
import io.althing.store.auth.User;
import io.althing.store.data.Bytes;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/// Handles the reads of `/v1/acl`. Clients recognise a missing object by the HTTP status, which
/// varies as in Consul: 403 for a token or policy that is looked up by ID, and 404 for a role or a
/// lookup by name.
final class AclReads {
    private static final Bytes PERMISSION = Bytes.utf8(AclRule.ACL);

    private AclReads() {}

    static ApiException notFound() {
        return new ApiException(403, "ACL not found");
    }

    private static void answer(ApiCall call, Function<AclView, JsonNode> read) {
        call.answer(new BlockingQuery(
                ConsulModule.MACHINE,
                AclView.changes(),
                keys -> {
                    call.requireRead(PERMISSION);
                    return new AclView(keys).revision();
                },
                keys -> call.json(read.apply(new AclView(keys)))));
    }

    private static ArrayNode list(Stream<ObjectNode> objects, String leftOut) {
        var list = JsonTrees.array();
        objects.forEach(each -> {
            each.remove(leftOut);
            list.add(each);
        });
        return list;
    }

    static void policy(ApiCall call) {
        answer(
                call,
                view -> AclJson.policy(
                        view.policy(AclBody.id(call.part(0), "ID")).orElseThrow(AclReads::notFound)));
    }

    static void policyNamed(ApiCall call) {
        answer(
                call,
                view -> AclJson.policy(
                        view.policyNamed(call.part(0)).orElseThrow(() -> ApiException.notFound("ACL not found"))));
    }

    static void policies(ApiCall call) {
        answer(call, view -> list(view.policies().map(AclJson::policy), "Rules"));
    }

    static void role(ApiCall call) {
        answer(
                call,
                view -> AclJson.role(
                        view.role(AclBody.id(call.part(0), "ID")).orElseThrow(() -> ApiException.notFound("")), view));
    }

    static void roleNamed(ApiCall call) {
        answer(
                call,
                view -> AclJson.role(view.roleNamed(call.part(0)).orElseThrow(() -> ApiException.notFound("")), view));
    }

    static void roles(ApiCall call) {
        answer(
                call,
                view -> list(
                        view.roles()
                                .filter(each -> isSelected(call, each.value().links()))
                                .map(each -> AclJson.role(each, view)),
                        ""));
    }

    private static boolean isSelected(ApiCall call, AclLinks links) {
        String policy = call.parameter("policy");
        String role = call.parameter("role");
        String service = call.parameter("servicename");
        return (policy.isEmpty() || links.policies().contains(AclBody.id(policy, "policy")))
                && (role.isEmpty() || links.roles().contains(AclBody.id(role, "role")))
                && (service.isEmpty()
                        || links.identities().stream()
                                .anyMatch(each -> !each.isNode() && each.name().equals(service)))
                && call.parameter("authmethod").isEmpty();
    }

    static long nowMillis(ApiCall call) {
        return call.member().majorityClock().millis();
    }

    static Stored<AclToken> liveToken(ApiCall call, AclView view, UUID accessor) {
        return view.token(accessor)
                .filter(found -> !found.value().hasExpired(nowMillis(call)))
                .orElseThrow(AclReads::notFound);
    }

    static void token(ApiCall call) {
        if (call.has("expanded") && !call.parameter("expanded").equals("false")) {
            throw ApiException.badRequest(
                    "Invalid query parameter: \"expanded\" - read the policies and roles one by one");
        }
        answer(
                call,
                view -> AclJson.token(
                        liveToken(call, view, AclBody.id(call.part(0), "AccessorID")), AclJson.HIDDEN, view));
    }

    static void tokens(ApiCall call) {
        answer(
                call,
                view -> list(
                        view.tokens()
                                .filter(each -> !each.value().hasExpired(nowMillis(call))
                                        && isSelected(call, each.value().links()))
                                .map(each -> AclJson.token(each, AclJson.HIDDEN, view)),
                        ""));
    }

    /// Responds with the caller's own token. This needs no permission.
    static void self(ApiCall call) {
        call.read(store -> {
            var view = new AclView(store.keys(ConsulModule.NUMBER));
            String name = call.caller().user();
            User user = name == null ? null : store.auth().user(name);
            if (user == null) {
                throw notFound();
            }
            call.respond((call.caller().isAnonymous()
                            ? Optional.of(AclToken.ANONYMOUS.accessor())
                            : view.accessorOf(call.token(), nowMillis(call)))
                    .flatMap(view::token)
                    .map(token -> AclJson.token(token, call.token(), view))
                    .orElseGet(() -> AclJson.user(user, call.token())));
        });
    }
}
