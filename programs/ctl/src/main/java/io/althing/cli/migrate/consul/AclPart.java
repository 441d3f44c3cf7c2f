package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.consul.ConsulData.objects;
import static io.althing.cli.migrate.consul.ConsulData.pick;
import static io.althing.cli.migrate.consul.ConsulData.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.Part;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The ACL policies, roles or tokens to copy. They keep their IDs, and tokens keep their secrets.
///
/// @param noun `policy`, `role` or `token`, as in the paths of the API
/// @param items the items, as [#essence] returns them
record AclPart(String kind, String noun, List<JsonObject> items, ConsulHttp target) implements Part<JsonObject> {
    private static final String ANONYMOUS = new UUID(0, 2).toString();
    private static final String BUILT_IN = "00000000-0000-0000-0000-";
    private static final List<String> LINKS = List.of("Policies", "Roles");

    /// A token is copied only if it is valid for at least this long. Consul still lists expired
    /// tokens for a while, and a copied token must not expire before the final comparison.
    private static final Duration LIFE_MIN = Duration.ofSeconds(30);

    static List<AclPart> of(ConsulData data, ConsulHttp target, Inventory inventory) {
        List<JsonObject> policies = data.policies().stream()
                .filter(policy -> !text(policy, "ID").startsWith(BUILT_IN))
                .toList();
        Set<String> ids = Stream.concat(policies.stream(), data.roles().stream())
                .map(each -> text(each, "ID"))
                .collect(Collectors.toSet());
        Function<List<JsonObject>, List<JsonObject>> moved = all -> all.stream()
                .filter(each -> moves(each, inventory))
                // Drop links to deleted policies and roles, which a snapshot still contains.
                .map(each -> essence(each, id -> ids.contains(id) || id.startsWith(BUILT_IN)))
                .toList();
        return List.of(
                new AclPart("policies", "policy", moved.apply(policies), target),
                new AclPart("roles", "role", moved.apply(data.roles()), target),
                new AclPart("tokens", "token", moved.apply(data.tokens()), target));
    }

    /// Reports the tokens that the cluster has and the source lacks. Consul may have revoked them
    /// since an earlier run.
    static void reportOtherTokens(ConsulData data, ConsulHttp target, Inventory inventory) throws IOException {
        Set<String> inSource = data.tokens().stream().map(AclPart::name).collect(Collectors.toSet());
        for (JsonObject token : target.list("acl/tokens")) {
            if (!inSource.contains(name(token))) {
                inventory.mention(
                        "the absence of tokens that only the cluster has",
                        name(token),
                        "they stay valid until you run `consul acl token delete` at a member");
            }
        }
    }

    private static boolean moves(JsonObject item, Inventory inventory) {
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

    private static Optional<Instant> expiry(JsonObject item) {
        return Optional.of(text(item, "ExpirationTime"))
                .filter(time -> !time.isEmpty() && !time.startsWith("0001-"))
                .map(time -> OffsetDateTime.parse(time).toInstant().truncatedTo(ChronoUnit.MILLIS));
    }

    /// Reduces an item to the fields that must be equal in the source and the cluster.
    private static JsonObject essence(JsonObject item, Predicate<String> isLinked) {
        JsonObject essence = pick(item, "ID", "AccessorID", "SecretID", "Name", "Description", "Datacenters", "Local");
        if (item.has("ID")) {
            essence.add("Rules", item.get("Rules"));
        }
        expiry(item).ifPresent(end -> essence.addProperty("ExpirationTime", end.toString()));
        for (String field : LINKS) {
            essence.add(
                    field,
                    list(objects(item.get(field)).stream().filter(link -> isLinked.test(text(link, "ID"))), "ID"));
        }
        essence.add(
                "ServiceIdentities",
                list(objects(item.get("ServiceIdentities")).stream(), "ServiceName", "Datacenters"));
        essence.add("NodeIdentities", list(objects(item.get("NodeIdentities")).stream(), "NodeName", "Datacenter"));
        return pick(essence, essence.keySet().toArray(String[]::new));
    }

    private static JsonArray list(Stream<JsonObject> objects, String... fields) {
        var list = new JsonArray();
        objects.map(each -> pick(each, fields))
                .distinct()
                .sorted(Comparator.comparing(JsonObject::toString))
                .forEach(list::add);
        return list;
    }

    private static String name(JsonObject item) {
        return item.has("AccessorID") ? text(item, "AccessorID") : text(item, "Name");
    }

    @Override
    public String nameOf(JsonObject item) {
        return name(item);
    }

    private String path(JsonObject item) {
        return "acl/" + noun + "/" + text(item, item.has("AccessorID") ? "AccessorID" : "ID");
    }

    @Override
    public List<Match> compare(List<JsonObject> batch) throws IOException {
        List<Match> matches = new ArrayList<>();
        for (JsonObject item : batch) {
            Optional<JsonObject> found = find(item);
            if (found.isEmpty()) {
                matches.add(namesake(item).isEmpty() ? Match.MISSING : Match.DIFFERENT);
            } else if (found.get().equals(item)) {
                matches.add(Match.EQUAL);
            } else {
                // Every cluster already has the anonymous token. If it has no policies or roles there, it counts as
                // missing and not as a conflict.
                boolean isUnused =
                        name(item).equals(ANONYMOUS) && LINKS.stream().noneMatch(found.get()::has);
                matches.add(isUnused ? Match.MISSING : Match.DIFFERENT);
            }
        }
        return matches;
    }

    /// Reads an item from the cluster. A token is read by logging in with its secret, because the
    /// cluster shows a secret only to its holder. The comparison therefore also proves that the
    /// token works.
    private Optional<JsonObject> find(JsonObject item) throws IOException {
        Optional<JsonElement> found = target.get(path(item));
        if (found.isPresent() && item.has("SecretID") && !name(item).equals(ANONYMOUS)) {
            Optional<JsonElement> own = target.as(text(item, "SecretID")).get("acl/token/self");
            found = own.filter(token -> name(token.getAsJsonObject()).equals(name(item)))
                            .isPresent()
                    ? own
                    : found;
        }
        return found.map(each -> essence(each.getAsJsonObject(), _ -> true));
    }

    private Optional<JsonElement> namesake(JsonObject item) throws IOException {
        return item.has("Name")
                ? target.get("acl/" + noun + "/name/" + ConsulHttp.encoded(name(item)))
                : Optional.empty();
    }

    @Override
    public void write(List<JsonObject> batch) throws IOException {
        for (JsonObject item : batch) {
            if (namesake(item).orElse(null) instanceof JsonObject other
                    && !path(other).equals(path(item))) {
                target.send("DELETE", path(other), JsonNull.INSTANCE);
            }
            String[] fixed = {"SecretID", "Local", "ExpirationTime"};
            Optional<JsonObject> found = find(item);
            if (found.isPresent() && pick(found.get(), fixed).equals(pick(item, fixed))) {
                target.send("PUT", path(item), item);
                continue;
            }
            if (found.isPresent()) {
                target.send("DELETE", path(item), JsonNull.INSTANCE);
            }
            target.send("PUT", "acl/" + noun, item);
        }
    }
}
