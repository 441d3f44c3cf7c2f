package io.althing.protocol.consul.acl;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.consul.state.acl.AclIdentity;
import io.althing.feature.consul.state.acl.AclLinks;
import io.althing.feature.consul.state.acl.AclPolicy;
import io.althing.feature.consul.state.acl.AclRole;
import io.althing.feature.consul.state.acl.AclToken;
import io.althing.feature.consul.state.acl.AclView;
import io.althing.feature.consul.state.acl.AclView.Stored;
import io.althing.format.json.JsonTrees;
import io.althing.store.auth.User;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.UUID;

/// Converts policies, roles and tokens into Consul's JSON.
final class AclJson {
    /// The text that Consul shows in place of a secret that the caller may not see.
    static final String HIDDEN = "<hidden>";

    private AclJson() {}

    private static ObjectNode named(UUID id, String name) {
        return JsonTrees.object().put("ID", id.toString()).put("Name", name);
    }

    private static ObjectNode withHashAndIndexes(ObjectNode json, Stored<?> stored) {
        // Clients only compare the hash, so any value works that changes with the content.
        json.put(
                "Hash",
                Base64.getEncoder()
                        .encodeToString(AclToken.hash(JsonTrees.write(json)).array()));
        json.put("CreateIndex", stored.createIndex());
        json.put("ModifyIndex", stored.modifyIndex());
        return json;
    }

    static ObjectNode policy(Stored<AclPolicy> stored) {
        AclPolicy policy = stored.value();
        ObjectNode json = named(policy.id(), policy.name());
        json.put("Description", policy.description());
        json.put("Rules", policy.text());
        addUnlessEmpty(json, "Datacenters", JsonTrees.array(policy.datacenters()));
        return withHashAndIndexes(json, stored);
    }

    static ObjectNode role(Stored<AclRole> stored, AclView view) {
        ObjectNode json = named(stored.value().id(), stored.value().name());
        json.put("Description", stored.value().description());
        addLinks(json, stored.value().links(), view);
        return withHashAndIndexes(json, stored);
    }

    static ObjectNode token(Stored<AclToken> stored, String secret, AclView view) {
        AclToken token = stored.value();
        var json = JsonTrees.object()
                .put("AccessorID", token.accessor().toString())
                .put("Description", token.description());
        addLinks(json, token.links(), view);
        json.put("Local", token.isLocal());
        if (token.expiresMillis() != 0) {
            json.put(
                    "ExpirationTime",
                    Instant.ofEpochMilli(token.expiresMillis()).toString());
        }
        json.put("CreateTime", Instant.ofEpochMilli(token.createdMillis()).toString());
        withHashAndIndexes(json, stored).put("SecretID", token.isAnonymous() ? AclToken.ANONYMOUS_SECRET : secret);
        return json;
    }

    private static void addLinks(ObjectNode json, AclLinks links, AclView view) {
        var policies = JsonTrees.array();
        links.policies()
                .forEach(id -> view.policy(id)
                        .ifPresent(found -> policies.add(named(id, found.value().name()))));
        var roles = JsonTrees.array();
        links.roles()
                .forEach(id -> view.role(id)
                        .ifPresent(found -> roles.add(named(id, found.value().name()))));
        var services = JsonTrees.array();
        var nodes = JsonTrees.array();
        for (AclIdentity each : links.identities()) {
            var identity = JsonTrees.object().put(each.isNode() ? "NodeName" : "ServiceName", each.name());
            if (each.isNode()) {
                identity.put("Datacenter", String.join("", each.datacenters()));
                nodes.add(identity);
            } else {
                addUnlessEmpty(identity, "Datacenters", JsonTrees.array(each.datacenters()));
                services.add(identity);
            }
        }
        addUnlessEmpty(json, "Policies", policies);
        addUnlessEmpty(json, "Roles", roles);
        addUnlessEmpty(json, "ServiceIdentities", services);
        addUnlessEmpty(json, "NodeIdentities", nodes);
    }

    private static void addUnlessEmpty(ObjectNode json, String name, ArrayNode list) {
        if (!list.isEmpty()) {
            json.set(name, list);
        }
    }

    /// Describes a user of the cluster as if it were a Consul token.
    static ObjectNode user(User user, String secret) {
        var roles = JsonTrees.array();
        user.roles().forEach(role -> roles.add(named(derivedId("role " + role), role)));
        var token = JsonTrees.object()
                .put("AccessorID", derivedId("user " + user.name()).toString())
                .put("SecretID", secret)
                .put("Description", user.name());
        token.set("Policies", JsonTrees.array());
        token.set("Roles", roles);
        token.put("Local", false);
        token.put("CreateIndex", 1);
        token.put("ModifyIndex", Math.max(1, user.passwordRevision()));
        return token;
    }

    /// Derives a stable UUID from a name, because clients expect IDs to be UUIDs.
    private static UUID derivedId(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }
}
