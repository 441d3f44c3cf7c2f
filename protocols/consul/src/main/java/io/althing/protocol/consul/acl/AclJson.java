package io.althing.protocol.consul.acl;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.feature.consul.state.acl.AclIdentity;
import io.althing.feature.consul.state.acl.AclLinks;
import io.althing.feature.consul.state.acl.AclPolicy;
import io.althing.feature.consul.state.acl.AclRole;
import io.althing.feature.consul.state.acl.AclToken;
import io.althing.feature.consul.state.acl.AclView;
import io.althing.feature.consul.state.acl.AclView.Stored;
import io.althing.store.auth.User;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.UUID;

/// Converts policies, roles and tokens into Consul's JSON.
final class AclJson {
    /// The text that Consul shows in place of a secret that the caller may not see.
    static final String HIDDEN = "<hidden>";

    private AclJson() {}

    private static JsonArray texts(List<String> texts) {
        var list = new JsonArray();
        texts.forEach(list::add);
        return list;
    }

    private static JsonObject named(UUID id, String name) {
        var json = new JsonObject();
        json.addProperty("ID", id.toString());
        json.addProperty("Name", name);
        return json;
    }

    private static JsonObject withHashAndIndexes(JsonObject json, Stored<?> stored) {
        // Clients only compare the hash, so any value works that changes with the content.
        json.addProperty(
                "Hash",
                Base64.getEncoder()
                        .encodeToString(AclToken.hash(json.toString()).array()));
        json.addProperty("CreateIndex", stored.createIndex());
        json.addProperty("ModifyIndex", stored.modifyIndex());
        return json;
    }

    static JsonObject policy(Stored<AclPolicy> stored) {
        AclPolicy policy = stored.value();
        JsonObject json = named(policy.id(), policy.name());
        json.addProperty("Description", policy.description());
        json.addProperty("Rules", policy.text());
        addUnlessEmpty(json, "Datacenters", texts(policy.datacenters()));
        return withHashAndIndexes(json, stored);
    }

    static JsonObject role(Stored<AclRole> stored, AclView view) {
        JsonObject json = named(stored.value().id(), stored.value().name());
        json.addProperty("Description", stored.value().description());
        addLinks(json, stored.value().links(), view);
        return withHashAndIndexes(json, stored);
    }

    static JsonObject token(Stored<AclToken> stored, String secret, AclView view) {
        AclToken token = stored.value();
        var json = new JsonObject();
        json.addProperty("AccessorID", token.accessor().toString());
        json.addProperty("Description", token.description());
        addLinks(json, token.links(), view);
        json.addProperty("Local", token.isLocal());
        if (token.expiresMillis() != 0) {
            json.addProperty(
                    "ExpirationTime",
                    Instant.ofEpochMilli(token.expiresMillis()).toString());
        }
        json.addProperty(
                "CreateTime", Instant.ofEpochMilli(token.createdMillis()).toString());
        withHashAndIndexes(json, stored)
                .addProperty("SecretID", token.isAnonymous() ? AclToken.ANONYMOUS_SECRET : secret);
        return json;
    }

    private static void addLinks(JsonObject json, AclLinks links, AclView view) {
        var policies = new JsonArray();
        links.policies()
                .forEach(id -> view.policy(id)
                        .ifPresent(found -> policies.add(named(id, found.value().name()))));
        var roles = new JsonArray();
        links.roles()
                .forEach(id -> view.role(id)
                        .ifPresent(found -> roles.add(named(id, found.value().name()))));
        var services = new JsonArray();
        var nodes = new JsonArray();
        for (AclIdentity each : links.identities()) {
            var identity = new JsonObject();
            identity.addProperty(each.isNode() ? "NodeName" : "ServiceName", each.name());
            if (each.isNode()) {
                identity.addProperty("Datacenter", String.join("", each.datacenters()));
                nodes.add(identity);
            } else {
                addUnlessEmpty(identity, "Datacenters", texts(each.datacenters()));
                services.add(identity);
            }
        }
        addUnlessEmpty(json, "Policies", policies);
        addUnlessEmpty(json, "Roles", roles);
        addUnlessEmpty(json, "ServiceIdentities", services);
        addUnlessEmpty(json, "NodeIdentities", nodes);
    }

    private static void addUnlessEmpty(JsonObject json, String name, JsonArray list) {
        if (!list.isEmpty()) {
            json.add(name, list);
        }
    }

    /// Describes a user of the cluster as if it were a Consul token.
    static JsonObject user(User user, String secret) {
        var roles = new JsonArray();
        user.roles().forEach(role -> roles.add(named(derivedId("role " + role), role)));
        var token = new JsonObject();
        token.addProperty("AccessorID", derivedId("user " + user.name()).toString());
        token.addProperty("SecretID", secret);
        token.addProperty("Description", user.name());
        token.add("Policies", new JsonArray());
        token.add("Roles", roles);
        token.addProperty("Local", false);
        token.addProperty("CreateIndex", 1);
        token.addProperty("ModifyIndex", Math.max(1, user.passwordRevision()));
        return token;
    }

    /// Derives a stable UUID from a name, because clients expect IDs to be UUIDs.
    private static UUID derivedId(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }
}
