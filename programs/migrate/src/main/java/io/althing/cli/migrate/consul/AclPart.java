package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.JsonServer.text;
import static io.althing.cli.migrate.consul.ConsulData.objects;
import static io.althing.cli.migrate.consul.ConsulData.pick;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.engine.Part;
import io.althing.cli.migrate.engine.Part.Match;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The ACL policies, roles or tokens to copy. They keep their IDs, and tokens keep their secrets.
///
/// @param noun `policy`, `role` or `token`, as in the paths of the API

record AclPart(String noun, ConsulHttp target) {
    private static final String ANONYMOUS = new UUID(0, 2).toString();
    private static final String BUILT_IN = "00000000-0000-0000-0000-";
    private static final List<String> LINKS = List.of("Policies", "Roles");

    /// A token is copied only if it is valid for at least this long. Consul still lists expired
    /// tokens for a while, and a copied token must not expire before the final comparison.
    private static final Duration LIFE_MIN = Duration.ofSeconds(30);

    static List<Part<ObjectNode>> of(ConsulData data, ConsulHttp target, Inventory inventory) {
        List<ObjectNode> policies = data.policies().stream()
                .filter(policy -> !text(policy, "ID").startsWith(BUILT_IN))
                .toList();
        Set<String> ids = Stream.concat(policies.stream(), data.roles().stream())
                .map(each -> text(each, "ID"))
                .collect(Collectors.toSet());
        Function<List<ObjectNode>, List<ObjectNode>> moved = all -> all.stream()
                .filter(each -> moves(each, inventory))
                // Drop links to deleted policies and roles, which a snapshot still contains.
                .map(each -> essence(each, id -> ids.contains(id) || id.startsWith(BUILT_IN)))
                .toList();
        return List.of(
                new AclPart("policy", target).part("policies", moved.apply(policies)),
                new AclPart("role", target).part("roles", moved.apply(data.roles())),
                new AclPart("token", target).part("tokens", moved.apply(data.tokens())));
    }

    /// Reports the tokens that the cluster has and the source lacks. Consul may have revoked them
    /// since an earlier run.
    static void reportOtherTokens(ConsulData data, ConsulHttp target, Inventory inventory) throws IOException {
        Set<String> inSource = data.tokens().stream().map(AclPart::name).collect(Collectors.toSet());
        for (ObjectNode token : target.list("acl/tokens")) {
            if (!inSource.contains(name(token))) {
                inventory.mention(
                        "the absence of tokens that only the cluster has",
                        name(token),
                        "they stay valid until you run `consul acl token delete` at a member");
            }
        }
    }

    private static boolean moves(ObjectNode item, Inventory inventory) {
        if (!objects(item.get("TemplatedPolicies")).isEmpty()) {
            inventory.omit("templated policies of tokens and roles", name(item), "link them to identities or policies");
        }
        boolean isLegacy = item.has("SecretID")
                && (text(item, "AccessorID").isEmpty()
                        || !text(item, "Rules").isEmpty()
                        || text(item, "Type").equals("management")
                                && objects(item.get("Policies")).isEmpty());
        if (isLegacy || item.has("Type") && !item.has("SecretID")) {
            inventory.omit(
                    "tokens of Consul before 1.4",
                    text(item, "AccessorID"),
                    "run `consul acl token update -upgrade-legacy` first");
            return false;
        }
        if (item.has("SecretID")
                && !text(item, "AccessorID").equals(ANONYMOUS)
                && !text(item, "SecretID").matches("[!-9;-~]{16,256}")) {
            inventory.omit("tokens whose secret is short or has a colon", name(item), "give their clients new tokens");
            return false;
        }
        return expiry(item)
                .filter(end -> end.isBefore(Instant.now().plus(LIFE_MIN)))
                .isEmpty();
    }

    private static Optional<Instant> expiry(ObjectNode item) {
        return Optional.of(text(item, "ExpirationTime"))
                .filter(time -> !time.isEmpty() && !time.startsWith("0001-"))
                .map(time -> OffsetDateTime.parse(time).toInstant().truncatedTo(ChronoUnit.MILLIS));
    }

    /// Reduces an item to the fields that must be equal in the source and the cluster.
    private static ObjectNode essence(ObjectNode item, Predicate<String> isLinked) {
        ObjectNode essence = pick(item, "ID", "AccessorID", "SecretID", "Name", "Description", "Datacenters", "Local");
        if (item.has("ID")) {
            essence.set("Rules", item.get("Rules"));
        }
        expiry(item).ifPresent(end -> essence.put("ExpirationTime", end.toString()));
        for (String field : LINKS) {
            essence.set(
                    field,
                    list(objects(item.get(field)).stream().filter(link -> isLinked.test(text(link, "ID"))), "ID"));
        }
        essence.set(
                "ServiceIdentities",
                list(objects(item.get("ServiceIdentities")).stream(), "ServiceName", "Datacenters"));
        essence.set("NodeIdentities", list(objects(item.get("NodeIdentities")).stream(), "NodeName", "Datacenter"));
        return pick(essence, JsonTrees.names(essence).toArray(String[]::new));
    }

    private static ArrayNode list(Stream<ObjectNode> objects, String... fields) {
        var list = JsonTrees.array();
        objects.map(each -> pick(each, fields))
                .distinct()
                .sorted(Comparator.comparing(JsonTrees::write))
                .forEach(list::add);
        return list;
    }

    private static String name(ObjectNode item) {
        return item.has("AccessorID") ? text(item, "AccessorID") : text(item, "Name");
    }

    private Part<ObjectNode> part(String kind, List<ObjectNode> items) {
        return Part.single(kind, items, AclPart::name, this::compare, this::write);
    }

    private String path(ObjectNode item) {
        return "acl/" + noun + "/" + text(item, item.has("AccessorID") ? "AccessorID" : "ID");
    }

    private Match compare(ObjectNode item) throws IOException {
        ObjectNode found = find(item);
        if (found == null) {
            return Match.of(namesake(item).isObject(), false);
        }
        // Every cluster has the anonymous token. If it has no policies or roles there, it is no conflict.
        boolean isUnused = name(item).equals(ANONYMOUS) && LINKS.stream().noneMatch(found::has);
        return found.equals(item) ? Match.EQUAL : Match.of(!isUnused, false);
    }

    /// Reads an item from the cluster. A token is read by logging in with its secret, because the
    /// cluster shows a secret only to its holder. The comparison therefore also proves that the
    /// token works.
    private @Nullable ObjectNode find(ObjectNode item) throws IOException {
        if (!(target.get(path(item)) instanceof ObjectNode found)) {
            return null;
        }
        return essence(
                item.has("SecretID")
                                && !name(item).equals(ANONYMOUS)
                                && target.tokenWith(text(item, "SecretID")) instanceof ObjectNode own
                                && name(own).equals(name(item))
                        ? own
                        : found,
                _ -> true);
    }

    private JsonNode namesake(ObjectNode item) throws IOException {
        return item.has("Name")
                ? target.get("acl/" + noun + "/name/" + ConsulHttp.encoded(name(item)))
                : NullNode.instance;
    }

    private void write(ObjectNode item) throws IOException {
        if (namesake(item) instanceof ObjectNode other && !path(other).equals(path(item))) {
            target.send("DELETE", path(other), "");
        }
        String[] fixed = {"SecretID", "Local", "ExpirationTime"};
        ObjectNode found = find(item);
        boolean isUpdate = found != null && pick(found, fixed).equals(pick(item, fixed));
        if (found != null && !isUpdate) {
            target.send("DELETE", path(item), "");
        }
        target.send("PUT", isUpdate ? path(item) : "acl/" + noun, item);
    }
}
