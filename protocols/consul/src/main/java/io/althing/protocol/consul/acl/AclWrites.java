package io.althing.protocol.consul.acl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.acl.AclLinks;
import io.althing.feature.consul.state.acl.AclPolicy;
import io.althing.feature.consul.state.acl.AclRole;
import io.althing.feature.consul.state.acl.AclRule;
import io.althing.feature.consul.state.acl.AclToken;
import io.althing.feature.consul.state.acl.AclToken.Change;
import io.althing.feature.consul.state.acl.AclView;
import io.althing.format.json.JsonTrees;
import io.althing.platform.state.Refusal;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.json.BodySchema;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/// Handles the writes of `/v1/acl`. Every write is recorded in the audit log.
record AclWrites(ApiCall call, Caller caller) {
    private static final KeyRange PERMISSION = KeyRange.single(Bytes.utf8(AclRule.ACL));

    AclWrites(ApiCall call) {
        this(call, call.caller());
    }

    /// Creates the first management token.
    ///
    /// @param isOpen whether any client may do this without a login, as in Consul
    static void bootstrap(ApiCall call, boolean isOpen) {
        var writes = new AclWrites(call, isOpen ? Caller.of(User.ROOT) : call.caller());
        writes.withBody(body -> {
            var links = new AclLinks(List.of(AclPolicy.MANAGEMENT.id()), List.of(), List.of());
            writes.create(
                    new AclToken(
                            UUID.randomUUID(), Bytes.EMPTY, "Bootstrap Token (Global Management)", links, false, 0, 0),
                    body.fields().text("BootstrapSecret"),
                    0,
                    Change.BOOTSTRAP);
        });
    }

    /// Checks the caller's permission, then parses the body and passes it to `next`. The permission
    /// is checked first, because errors about the body reveal which names exist.
    private void withBody(Consumer<AclBody> next) {
        call.read(store -> {
            if (store.authorizer().checkWrite(caller, PERMISSION) != null) {
                throw ApiException.permissionDenied();
            }
            JsonNode json = call.parsedBody();
            next.accept(new AclBody(
                    BodySchema.ACL.read(json == null ? JsonTrees.object() : json, ""),
                    new AclView(store.keys(ConsulModule.NUMBER)),
                    call.environment().datacenter()));
        });
    }

    /// Creates or updates a policy.
    ///
    /// @param id the ID of the policy to update, or an empty string to create one
    void putPolicy(String id) {
        withBody(body -> {
            AclPolicy policy = body.policy(body.idOf("ID", id));
            write(
                    new ConsulRequest.PutAclPolicy(policy, id.isEmpty()),
                    view -> view.policy(policy.id()).map(AclJson::policy));
        });
    }

    /// Creates or updates a role.
    ///
    /// @param id the ID of the role to update, or an empty string to create one
    void putRole(String id) {
        withBody(body -> {
            AclRole role = body.role(body.idOf("ID", id));
            write(
                    new ConsulRequest.PutAclRole(role, id.isEmpty()),
                    view -> view.role(role.id()).map(stored -> AclJson.role(stored, view)));
        });
    }

    void createToken() {
        withBody(body -> create(
                body.token(body.idOf("AccessorID", "")),
                body.fields().text("SecretID"),
                body.expiresMillis(AclReads.nowMillis(call)),
                Change.CREATE));
    }

    void cloneToken() {
        withBody(body -> {
            AclToken old = AclReads.liveToken(call, body.view(), AclBody.id(call.part(0), "AccessorID"))
                    .value();
            String description = body.description().isEmpty() ? old.description() : body.description();
            create(
                    new AclToken(UUID.randomUUID(), Bytes.EMPTY, description, old.links(), old.isLocal(), 0, 0),
                    "",
                    old.expiresMillis(),
                    Change.CREATE);
        });
    }

    /// Creates a token from a draft.
    ///
    /// @param givenSecret the secret that the client chose, or an empty string to generate one
    private void create(AclToken draft, String givenSecret, long expiresMillis, Change change) {
        String secret = givenSecret.isEmpty() ? UUID.randomUUID().toString() : givenSecret;
        // Accept more than UUIDs: Consul allows any text as the initial management token, and such tokens must keep
        // working. Reject a secret that equals the token's accessor id, because that id is not confidential.
        if (!secret.matches("[!-9;-~]{16,256}")
                || secret.equalsIgnoreCase(draft.accessor().toString())) {
            throw ApiException.badRequest("Invalid Token: SecretID must be a UUID, or another text of 16 to 256"
                    + " characters without spaces and colons, and differ from AccessorID");
        }
        var token = new AclToken(
                draft.accessor(),
                AclToken.hash(secret),
                draft.description(),
                draft.links(),
                draft.isLocal(),
                AclReads.nowMillis(call),
                expiresMillis);
        writeToken(token, change, secret);
    }

    void updateToken() {
        withBody(body -> {
            AclToken token = body.token(body.idOf("AccessorID", call.part(0)));
            AclToken old =
                    AclReads.liveToken(call, body.view(), token.accessor()).value();
            String secret = body.fields().text("SecretID");
            boolean hasSecret =
                    !List.of("", AclJson.HIDDEN, AclToken.ANONYMOUS_SECRET).contains(secret);
            if (hasSecret && !AclToken.hash(secret).equals(old.secretHash())
                    || token.isLocal() != old.isLocal()
                    || body.givenExpiry() != 0 && body.givenExpiry() != old.expiresMillis()
                    || !body.fields().duration("ExpirationTTL").isZero()) {
                throw ApiException.badRequest(
                        "Changing the SecretID, Local or the expiration time of a token is not permitted");
            }
            writeToken(token, Change.UPDATE, hasSecret ? secret : AclJson.HIDDEN);
        });
    }

    private void writeToken(AclToken token, Change change, String secret) {
        write(
                new ConsulRequest.PutAclToken(token, change),
                view -> view.token(token.accessor()).map(stored -> {
                    ObjectNode json = AclJson.token(stored, secret, view);
                    if (change == Change.BOOTSTRAP) {
                        // Scripts written for Consul before 1.4 read the secret from the field `ID`.
                        json.put("ID", secret);
                    }
                    return json;
                }));
    }

    void delete(Function<UUID, ConsulRequest> request) {
        withBody(_ -> write(request.apply(AclBody.id(call.part(0), "ID")), _ -> Optional.of(JsonTrees.of(true))));
    }

    private void write(ConsulRequest request, Function<AclView, Optional<? extends JsonNode>> result) {
        var member = call.member();
        var origin = new RequestOrigin(AclReads.nowMillis(call), member.status().memberId(), call.clientAddress());
        Command command;
        try {
            command = ConsulModule.MACHINE.command(caller.withOrigin(origin), request);
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest(String.valueOf(e.getMessage()));
        }
        call.submit(command, outcome -> {
            if (outcome instanceof CommandResult.ModuleResult(var _, Refusal refusal)) {
                throw new ApiException(
                        refusal.reason().kind() == Refusal.Kind.PERMISSION_DENIED ? 403 : 400, refusal.message());
            }
            call.onReader(() ->
                    call.respond(result.apply(new AclView(member.store().keys(ConsulModule.NUMBER)))
                            .orElseThrow(AclReads::notFound)));
        });
    }
}
