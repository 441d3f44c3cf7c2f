package io.althing.compatibility.consul.migration;

import static io.althing.compatibility.consul.SecuredServer.MANAGEMENT;
import static io.althing.compatibility.consul.SecuredServer.field;
import static io.althing.platform.differential.Differential.pick;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;

import com.google.gson.Gson;
import io.althing.compatibility.consul.SecuredServer;
import io.althing.platform.differential.Boundaries;
import java.math.BigInteger;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Generates the writes of [ConsulMigrationDifferentialTest] in the notation of [SecuredServer#send].
///
/// Names, ports and descriptions stay within the limits of the cluster. A migration stops with an
/// error at an item beyond these limits.
final class MigrationCases {
    /// The keys that the rules of the generated policies distinguish.
    static final List<String> RULED_KEYS = List.of("a", "a/", "a/b", "b");

    private final Random random;
    private final Boundaries boundaries;
    private final List<String> keyNames = new ArrayList<>();

    /// Sends generated writes to one server, and replaces their placeholders.
    ///
    /// - `$delete` and `$release` are sessions with that behaviour.
    /// - `$ID` is the ID of the last policy or role that was created.
    /// - `$BYTES(n)` is a text of that length.
    static final class Writer {
        private static final Pattern BYTES = Pattern.compile("\\$BYTES\\((\\d+)\\)");

        private final SecuredServer server;
        private final Map<String, String> sessions = new HashMap<>();
        private String lastId = "";

        Writer(SecuredServer server) {
            this.server = server;
        }

        /// Skips the writes that the server refuses, and fails if those are more than a third.
        void write(List<String> requests) {
            List<String> refusals = new ArrayList<>();
            for (String request : requests) {
                var response = server.send(MANAGEMENT, filled(request));
                if (response.statusCode() != 200) {
                    refusals.add(request + ": " + response.body());
                } else if (request.matches("PUT acl/(policy|role) .*")) {
                    lastId = field(response.body(), "ID");
                } else if (request.startsWith("PUT session/destroy/$")) {
                    sessions.remove(request.substring(request.indexOf('$') + 1));
                }
            }
            if (refusals.size() > requests.size() / 3) {
                throw new IllegalStateException("too many writes were refused: " + refusals);
            }
        }

        private String filled(String request) {
            String text = request.replace("$ID", lastId);
            for (String behavior : List.of("delete", "release")) {
                if (text.contains("$" + behavior)) {
                    text = text.replace("$" + behavior, sessions.computeIfAbsent(behavior, this::createSession));
                }
            }
            return BYTES.matcher(text).replaceAll(size -> "v".repeat(Integer.parseInt(size.group(1))));
        }

        private String createSession(String behavior) {
            String request = "PUT session/create {'Behavior':'" + behavior + "','LockDelay':'1ms'}";
            return field(server.ok(MANAGEMENT, request), "ID");
        }
    }

    MigrationCases(Random random) {
        this.random = random;
        this.boundaries = new Boundaries(random);
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    /// Returns writes of every kind of data that a snapshot has.
    List<String> everything() {
        List<String> all = new ArrayList<>(keyWrites(150));
        all.add("PUT kv/binary%%%02X v".formatted(random.nextInt(0x80, 0x100)));
        all.addAll(several(15, this::query));
        all.addAll(several(20, number -> "PUT catalog/register " + json(registration("n", number))));
        all.addAll(several(2, this::agentService));
        all.addAll(acls());
        return all;
    }

    /// Returns writes, locks and deletions of keys. Later calls also change the keys of earlier calls.
    List<String> keyWrites(int count) {
        return several(count, _ -> switch (random.nextInt(50)) {
            case 0 -> "PUT session/destroy/" + session();
            case 1 -> "PUT txn " + transaction(Map.of("Verb", "delete-tree", "Key", key()));
            // The largest value does not fit into a transaction, so Consul needs a name that is valid in a URL.
            case 2 -> "PUT kv/%s?flags=%s $BYTES(%d)".formatted(encoded(name("large", 0)), flags(), 512 << 10);
            case 3, 4 -> {
                var operation = keyOperation();
                operation.put("Value", "$BYTES(" + pick(random, 87_380, 87_384, 409_600, 500_000) + ")");
                yield "PUT txn " + transaction(operation);
            }
            default -> "PUT txn " + transaction(keyOperation());
        });
    }

    private Map<String, Object> keyOperation() {
        String verb = pick(random, "set", "set", "set", "set", "set", "lock", "lock", "delete");
        byte[] value = new byte[pick(random, 0, 1, 2, 3, 31, 32, 255, 256)];
        random.nextBytes(value);
        var operation = fields("Verb", verb, "Key", key(), "Flags", flags());
        operation.put("Value", Base64.getEncoder().encodeToString(value));
        if (verb.equals("lock")) {
            operation.put("Session", session());
        }
        return operation;
    }

    private String key() {
        if (!keyNames.isEmpty() && random.nextInt(3) == 0) {
            return keyNames.get(random.nextInt(keyNames.size()));
        }
        String name = pick(random, "", "app/", "app/", "App/", "中/", "app//", "app/../", "./", "/")
                + boundaries.text(31, 255, 4_000)
                + pick(random, "k", "k", "/", "/.", "?a#b", "%2F", "\u0000", "\u2028");
        keyNames.add(name);
        return name;
    }

    private BigInteger flags() {
        return new BigInteger(Long.toUnsignedString(boundaries.number(128, 256, 65_536, 1L << 32, 1L << 53)));
    }

    private String session() {
        return pick(random, "$delete", "$release");
    }

    private String query(int number) {
        var service = fields("Service", name("s", 0), "OnlyPassing", random.nextBoolean(), "Tags", texts());
        service.putAll(fields("NodeMeta", metadata(), "ServiceMeta", metadata(), "IgnoreCheckIDs", texts()));
        service.put("Near", pick(random, "", "_agent", "_ip", "n1"));
        service.put("Failover", Map.of("NearestN", pick(random, 0, 1, 200), "Datacenters", texts()));
        service.put("Connect", random.nextInt(15) == 0);
        var query = fields("Name", boundaries.sometimes(name("q", number), () -> ""), "Service", service);
        query.put("DNS", Map.of("TTL", pick(random, "", "0s", "90s", "1h30m")));
        query.put("Session", boundaries.sometimes("", this::session));
        query.put("Token", boundaries.sometimes("", () -> MANAGEMENT));
        if (random.nextInt(3) == 0) {
            var template = fields("Type", "name_prefix_match", "RemoveEmptyTags", random.nextBoolean());
            template.put("Regexp", pick(random, "", "^q(.*?)-([^\\-]+)$"));
            query.put("Template", template);
            service.put("Service", pick(random, "${name.full}", "${match(1)}"));
        }
        return "POST query " + json(query);
    }

    /// Returns a node without an agent. Up to three consecutive numbers share the node.
    private Map<String, Object> registration(String prefix, int number) {
        String node =
                prefix + number / 3 + List.of("", ".Example.org", " 中", "/a%b").get(number / 3 % 4);
        var service = service(number, "Service");
        var all = fields("Node", node, "Address", pick(random, "10.0.0.1", "fd00::1", "db.example.org"));
        all.put("ID", number / 3 % 2 == 0 ? "" : UUID.nameUUIDFromBytes(node.getBytes(UTF_8)));
        all.putAll(fields("NodeMeta", metadata(), "TaggedAddresses", metadata(), "Service", service));
        all.put("Checks", several(random.nextInt(3), each -> check(number * 3 + each, service.get("ID"))));
        return all;
    }

    private Map<String, Object> check(int number, Object service) {
        var check = fields("CheckID", name("c", number), "Name", boundaries.text(), "Status", status());
        check.putAll(fields("Notes", boundaries.text(), "Output", boundaries.text(4_096)));
        check.put("ServiceID", pick(random, "", service, service));
        if (random.nextInt(5) == 0) {
            check.put("Definition", Map.of(pick(random, "HTTP", "TCP", "GRPC"), "127.0.0.1:1", "Interval", "1h"));
        }
        return check;
    }

    /// The number determines the ID and the port, so that no two instances have the same endpoint.
    private Map<String, Object> service(int number, String nameField) {
        var service = fields("ID", id(number), "Port", number == 1 ? 65_535 : number);
        service.put(nameField, pick(random, "web", "Web", name("s", 0), name("s", 1), name("s", 2), "a//b"));
        service.put("Address", pick(random, "", "10.0.1.1", "fd00::2", "Host.example.org"));
        service.putAll(fields("Tags", texts(), "Meta", metadata(), "EnableTagOverride", random.nextBoolean()));
        if (random.nextBoolean()) {
            service.put("Weights", Map.of("Passing", pick(random, 1, 200, 65_535), "Warning", pick(random, 0, 1, 300)));
        }
        if (random.nextInt(3) == 0) {
            service.put("TaggedAddresses", Map.of("wan", Map.of("Address", "192.0.2.1", "Port", pick(random, 0, 80))));
        }
        if (random.nextInt(10) == 0) {
            service.put("Meta", IntStream.rangeClosed(1, 64).boxed().collect(toMap("m%02d"::formatted, _ -> "v")));
        } else if (random.nextInt(10) == 0) {
            service.putAll(fields("Kind", "connect-proxy", "Proxy", Map.of("DestinationServiceName", "web")));
        }
        return service;
    }

    private static String id(int number) {
        return "i" + number + List.of("", "/A", " 中", ":%").get(number % 4);
    }

    private String agentService(int number) {
        var service = service(number, "Name");
        service.put("Check", Map.of("CheckID", "c" + number, "TTL", "1h", "Status", status()));
        return "PUT agent/service/register " + json(service);
    }

    /// Returns registrations of instances with the numbers from `first`, and then changes of them.
    List<String> instanceWrites(int first) {
        List<String> all = new ArrayList<>(several(8, each -> agentService(first + each)));
        all.addAll(several(6, each -> "PUT catalog/register " + json(registration("n", first + 9 + each))));
        all.addAll(several(4, each -> {
            int number = first + 2 * each + random.nextInt(2);
            return switch (random.nextInt(3)) {
                case 0 -> "PUT agent/service/deregister/" + encoded(id(number));
                case 1 -> "PUT agent/service/maintenance/" + encoded(id(number)) + "?enable=true";
                default -> "PUT agent/check/update/c" + number + " " + json(Map.of("Status", status()));
            };
        }));
        return all;
    }

    private List<String> acls() {
        List<String> all = new ArrayList<>(several(5, number -> policy("p" + number)));
        all.addAll(several(3, number -> {
            var role = links(0);
            role.put("Name", "r" + number);
            return "PUT acl/role " + json(role);
        }));
        all.addAll(several(8, _ -> {
            var token = links(3);
            token.putAll(fields("AccessorID", uuid(), "SecretID", uuid(), "Local", random.nextBoolean()));
            if (random.nextInt(3) == 0) {
                token.put("ExpirationTTL", pick(random, "1h", "23h59m0.5s"));
            }
            return "PUT acl/token " + json(token);
        }));
        all.add("PUT acl/token/" + new UUID(0, 2) + " " + json(links(3)));
        all.addAll(several(2, _ -> {
            var legacy = fields("ID", pick(random, uuid(), "short", "sixteen-letters-", "with:a-colon-in-the-secret"));
            legacy.putAll(pick(random, fields("Type", "management"), fields("Rules", "operator = \"read\"")));
            return "PUT acl/create " + json(legacy);
        }));
        // A snapshot still has the links to a deleted policy.
        all.add(policy("gone"));
        all.add("PUT acl/token " + json(fields("SecretID", uuid(), "Policies", List.of(Map.of("Name", "gone")))));
        all.add("DELETE acl/policy/$ID");
        return all;
    }

    private String policy(String name) {
        boolean isJson = random.nextInt(4) == 0;
        List<String> rules = several(
                random.nextInt(isJson ? 2 : 4),
                _ -> (isJson ? "{\"%s\": {\"%s\": {\"policy\": \"%s\"}}}" : "%s \"%s\" {\n  policy = \"%s\" # 中\n}\n")
                        .formatted(
                                pick(random, "key", "key_prefix", "key_prefix", "service_prefix", "node", "query"),
                                RULED_KEYS.get(random.nextInt(RULED_KEYS.size())),
                                pick(random, "read", "write", "deny")));
        var policy = fields("Name", name, "Description", boundaries.text(256), "Rules", String.join("", rules));
        policy.put("Datacenters", datacenters());
        return "PUT acl/policy " + json(policy);
    }

    /// Returns the fields that roles and tokens have in common, and links to some of the first roles.
    private Map<String, Object> links(int roles) {
        var links = fields("Description", boundaries.text(256));
        links.put("Policies", several(random.nextInt(3), _ -> {
            return Map.of("Name", pick(random, "p0", "p1", "p2", "p3", "p4", "p0", "p1", "global-management"));
        }));
        links.put("ServiceIdentities", several(random.nextInt(3), number -> {
            return Map.of("ServiceName", "web" + number, "Datacenters", datacenters());
        }));
        if (roles > 0) {
            links.put("Roles", several(random.nextInt(3), _ -> Map.of("Name", "r" + random.nextInt(roles))));
        }
        return links;
    }

    private List<String> datacenters() {
        return boundaries.sometimes(List.of(), () -> pick(random, List.of("dc2"), List.of("dc2", "dc1")));
    }

    private String name(String prefix, int number) {
        return prefix + number + boundaries.text(200).replace("\n", "");
    }

    private String status() {
        return pick(random, "passing", "passing", "warning", "critical");
    }

    private String uuid() {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    private List<String> texts() {
        return several(pick(random, 0, 1, 2, 16), _ -> boundaries.text(31));
    }

    private Map<String, String> metadata() {
        Map<String, String> all = new TreeMap<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            String value = boundaries.sometimes(boundaries.text(511), () -> "");
            all.put(pick(random, "zone", "Zone", "Value", "ExpirationTime", "a-b_c"), value);
        }
        return all;
    }

    private static <T> List<T> several(int count, IntFunction<T> each) {
        return IntStream.range(0, count).mapToObj(each).toList();
    }

    private static Map<String, Object> fields(Object... namesAndValues) {
        Map<String, Object> all = new TreeMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            all.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return all;
    }

    private static String transaction(Map<String, ?> operation) {
        return json(List.of(Map.of("KV", operation)));
    }

    private static String json(Object value) {
        return new Gson().toJson(value);
    }
}
