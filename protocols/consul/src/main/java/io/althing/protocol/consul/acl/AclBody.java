package io.althing.protocol.consul.acl;

import io.althing.feature.consul.state.acl.AclIdentity;
import io.althing.feature.consul.state.acl.AclLinks;
import io.althing.feature.consul.state.acl.AclPolicy;
import io.althing.feature.consul.state.acl.AclRole;
import io.althing.feature.consul.state.acl.AclRule;
import io.althing.feature.consul.state.acl.AclToken;
import io.althing.feature.consul.state.acl.AclView;
import io.althing.feature.consul.state.acl.AclView.Stored;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/// Parses the body of a request that writes a policy, a role or a token. Its methods throw an
/// [ApiException] for invalid input.
///
/// @param view used to look up the policies and roles that the body refers to
record AclBody(JsonFields fields, AclView view, String datacenter) {
    private static final int DESCRIPTION_LENGTH_MAX = 4_096;

    static UUID id(String text, String what) {
        if (!text.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
            throw ApiException.badRequest(what + " is not a valid UUID");
        }
        return UUID.fromString(text);
    }

    /// Returns the ID from the path, or else from the body, or else a new random ID. Unlike Consul,
    /// this accepts an ID for a new policy or role, so that migrated ones can keep their IDs.
    ///
    /// @param inPath the ID in the path, or an empty string if there is none
    UUID idOf(String field, String inPath) {
        String inBody = fields.text(field);
        if (!inPath.isEmpty() && !inBody.isEmpty() && !inPath.equalsIgnoreCase(inBody)) {
            throw ApiException.badRequest(field + " in URL and payload do not match");
        }
        String given = inPath.isEmpty() ? inBody : inPath;
        return given.isEmpty() ? UUID.randomUUID() : id(given, field);
    }

    private static String name(String name, String kind) {
        if (!name.matches("[A-Za-z0-9_.-]{1,256}(/[A-Za-z0-9_.-]{1,128})?")) {
            throw ApiException.badRequest(
                    "Invalid " + kind + ": invalid Name. Only alphanumeric characters, '.', '-' and '_' are allowed");
        }
        return name;
    }

    String description() {
        if (fields.text("Description").length() > DESCRIPTION_LENGTH_MAX) {
            throw ApiException.badRequest("Description has at most " + DESCRIPTION_LENGTH_MAX + " characters");
        }
        return fields.text("Description");
    }

    private boolean isInForce(List<String> datacenters) {
        return datacenters.isEmpty() || datacenters.contains(datacenter);
    }

    AclPolicy policy(UUID id) {
        String name = name(fields.text("Name"), "Policy");
        List<AclRule> rules = RuleParser.parse(fields.text("Rules"));
        List<String> datacenters = fields.texts("Datacenters");
        return new AclPolicy(
                id, name, description(), fields.text("Rules"), datacenters, isInForce(datacenters) ? rules : List.of());
    }

    AclRole role(UUID id) {
        return new AclRole(id, name(fields.text("Name"), "Role"), description(), links(List.of()));
    }

    /// Returns the token that the body describes, without its secret, creation time and expiry.
    AclToken token(UUID accessor) {
        if (!fields.text("Rules").isEmpty() || !fields.text("AuthMethod").isEmpty()) {
            throw ApiException.badRequest("Invalid Token: Rules and AuthMethod cannot be set: link it to a policy");
        }
        List<UUID> roles = resolve(
                "Roles",
                "role",
                id -> view.role(id).map(_ -> id),
                name -> view.roleNamed(name).map(Stored::value).map(AclRole::id));
        return new AclToken(accessor, Bytes.EMPTY, description(), links(roles), fields.flag("Local"), 0, 0);
    }

    /// Returns the expiry time of a new token in milliseconds since the epoch, or 0 if it never
    /// expires.
    long expiresMillis(long nowMillis) {
        Duration ttl = fields.duration("ExpirationTTL");
        long given = givenExpiry();
        if (given != 0 && !ttl.isZero()) {
            throw ApiException.badRequest("Token Expiration TTL and Expiration Time cannot both be set");
        }
        long expires = ttl.isZero() ? given : nowMillis + ttl.toMillis();
        if ((given != 0 || !ttl.isZero()) && expires <= nowMillis) {
            throw ApiException.badRequest("ExpirationTime cannot be before CreateTime");
        }
        return expires;
    }

    /// Returns the field `ExpirationTime` in milliseconds since the epoch, or 0 if it is not set.
    long givenExpiry() {
        String time = fields.text("ExpirationTime");
        try {
            // Go writes a time that is not set as the year 1.
            return time.isEmpty() || time.startsWith("0001-")
                    ? 0
                    : OffsetDateTime.parse(time).toInstant().toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException _) {
            throw ApiException.badRequest("ExpirationTime must be a time such as 2030-01-01T00:00:00Z");
        }
    }

    private AclLinks links(List<UUID> roles) {
        if (!fields.list("TemplatedPolicies").isEmpty()) {
            throw ApiException.badRequest(
                    "TemplatedPolicies are not supported: use ServiceIdentities, NodeIdentities or a policy");
        }
        List<AclIdentity> identities = new ArrayList<>();
        for (JsonFields each : fields.objects("ServiceIdentities")) {
            List<String> datacenters = each.texts("Datacenters");
            identities.add(new AclIdentity(
                    false, name(each.text("ServiceName"), "service identity"), datacenters, isInForce(datacenters)));
        }
        for (JsonFields each : fields.objects("NodeIdentities")) {
            if (each.text("Datacenter").isEmpty()) {
                throw ApiException.badRequest("Node identity is missing the datacenter field");
            }
            List<String> datacenters = List.of(each.text("Datacenter"));
            identities.add(new AclIdentity(
                    true, name(each.text("NodeName"), "node identity"), datacenters, isInForce(datacenters)));
        }
        List<UUID> policies = resolve(
                "Policies",
                "policy",
                id -> view.policy(id).map(_ -> id),
                name -> view.policyNamed(name).map(Stored::value).map(AclPolicy::id));
        return new AclLinks(policies, roles, identities.stream().distinct().toList());
    }

    private List<UUID> resolve(
            String field, String kind, Function<UUID, Optional<UUID>> byId, Function<String, Optional<UUID>> byName) {
        return fields.objects(field).stream()
                .map(link -> List.of(link.text("ID"), link.text("Name")))
                .distinct()
                .map(link -> (link.getFirst().isEmpty()
                                ? byName.apply(link.getLast())
                                : byId.apply(id(link.getFirst(), "ID")))
                        .orElseThrow(() -> ApiException.badRequest("No such ACL " + kind + " with "
                                + (link.getFirst().isEmpty() ? "name \"" + link.getLast() : "ID \"" + link.getFirst())
                                + "\"")))
                .distinct()
                .toList();
    }
}
