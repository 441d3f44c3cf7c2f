package io.althing.compatibility.consul;

import static io.althing.compatibility.consul.SecuredServer.MANAGEMENT;
import static io.althing.compatibility.consul.SecuredServer.field;
import static io.althing.compatibility.consul.SecuredServer.policy;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.althing.platform.differential.ListedDifferences;
import io.althing.testkit.peer.NewerClients;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// The same requests go to a real Consul and to a member. Statuses must be equal, and so must each
/// value that Consul returns, except for generated ones. A member may return the further fields of
/// later versions.
class ConsulDifferentialTest {
    private static final int EFFORT = Integer.getInteger("althing.effort", 1);
    private static final Set<String> GENERATED = Set.of(
            "CreateIndex",
            "ModifyIndex",
            "Hash",
            "CreateTime",
            "ExpirationTime",
            "ContentHash",
            "LTime",
            "KnownLeader",
            "ConsistencyLevel");
    private static final Pattern UUIDS = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private static SecuredServer consul;
    private static SecuredServer member;

    private final List<String> differences = new ArrayList<>();

    /// What `$ID` stands for at each server: the last ID that it has generated.
    private final Map<Integer, String> ids = new TreeMap<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        consul = SecuredServer.consul(folder);
        member = SecuredServer.member().bootstrapped();
    }

    @AfterAll
    static void stop() {
        Stream.of(consul, member).filter(Objects::nonNull).forEach(SecuredServer::close);
    }

    @AfterEach
    void nothingDiffers() {
        var listed = ListedDifferences.read(getClass(), "intended-differences.txt");
        List<String> unlisted =
                differences.stream().filter(each -> !listed.allows(each)).toList();
        System.out.print(listed);
        unlisted.forEach(each -> System.out.println("Unlisted: " + each));
        assertThat(String.join("\n", unlisted)).isEmpty();
    }

    private HttpResponse<String> send(SecuredServer server, String token, String request) {
        String index = "";
        if (request.contains("$INDEX")) {
            String read = request.startsWith("PUT txn")
                    ? request.replaceFirst("\"(delete-)?cas\"", "\"get\"").replace("$INDEX", "0")
                    : "GET " + request.split("[ ?]", 3)[1];
            String found = server.send(token, read).body();
            index = found.contains("ModifyIndex") ? found.replaceAll("(?s).*\"ModifyIndex\": ?(\\d+).*", "$1") : "7";
        }
        var response = server.send(
                token,
                request.replace("$ID", ids.getOrDefault(server.http(), "")).replace("$INDEX", index));
        if (response.statusCode() == 200
                && request.matches("(PUT session/create|POST query|PUT acl/(policy|role)) .*")) {
            ids.put(server.http(), field(response.body(), "ID"));
        }
        return response;
    }

    /// Consul 1.7 responds with 500 to many mistakes for which later versions have 400 or 404.
    ///
    /// @return whether both have succeeded
    private boolean compare(String token, String sent) {
        var expected = send(consul, token, sent);
        var actual = send(member, token, sent);
        String request = sent.contains("?filter=") ? URLDecoder.decode(sent, StandardCharsets.UTF_8) : sent;
        if (expected.statusCode() != actual.statusCode()
                && !(expected.statusCode() == 500 && Set.of(400, 404).contains(actual.statusCode()))) {
            differences.add("%s: %d %s, not %d %s"
                    .formatted(request, actual.statusCode(), actual.body(), expected.statusCode(), expected.body()));
        } else if (expected.statusCode() == 200) {
            compare(request + " ", parsed(expected), parsed(actual));
        } else if (expected.statusCode() == 409
                && request.startsWith("PUT txn")
                && !failures(expected).contains(failures(actual).getFirst())) {
            differences.add(request + ": 409 " + actual.body() + ", not the failures " + failures(expected));
        }
        return expected.statusCode() == 200 && actual.statusCode() == 200;
    }

    /// Consul goes on after a failed operation and reports all failures. A member reports one or more.
    private static List<Integer> failures(HttpResponse<String> transaction) {
        return parsed(transaction).getAsJsonObject().getAsJsonArray("Errors").asList().stream()
                .map(error -> error.getAsJsonObject().get("OpIndex").getAsInt())
                .toList();
    }

    private static JsonElement parsed(HttpResponse<String> response) {
        String body = UUIDS.matcher(response.body()).replaceAll("uuid");
        return response.headers().firstValue("Content-Type").orElse("").contains("json")
                ? JsonParser.parseString(body)
                : new JsonPrimitive(body);
    }

    private static boolean isEmpty(JsonElement json) {
        return json == null
                || Set.of("null", "\"\"", "[]", "0", "false").contains(json.toString())
                || json instanceof JsonObject object
                        && object.asMap().values().stream().allMatch(ConsulDifferentialTest::isEmpty);
    }

    private void compare(String place, JsonElement expected, JsonElement actual) {
        if (expected instanceof JsonObject fields && actual instanceof JsonObject own) {
            fields.keySet().stream()
                    .filter(name -> !GENERATED.contains(name))
                    .forEach(name -> compare(place + "." + name, fields.get(name), own.get(name)));
        } else if (expected instanceof JsonArray list && actual instanceof JsonArray own && list.size() == own.size()) {
            if (place.startsWith("GET catalog/services")) {
                // Consul collects the tags of a service in a Go map, so their order is random.
                Stream.of(list, own).forEach(tags -> tags.asList().sort(Comparator.comparing(JsonElement::toString)));
            }
            IntStream.range(0, list.size()).forEach(i -> compare(place + "[" + i + "]", list.get(i), own.get(i)));
        } else if (!expected.equals(actual) && !(isEmpty(expected) && isEmpty(actual))) {
            differences.add(place + ": " + actual + ", not " + expected);
        }
    }

    private void script(String name) throws IOException {
        try (var in = ConsulDifferentialTest.class.getResourceAsStream(name)) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                if (!line.isBlank() && !line.startsWith("#")) {
                    compareLine(line);
                }
            }
        }
    }

    private void compareLine(String line) throws IOException {
        if (line.startsWith("DNS ")) {
            String expected = lookUp(consul, line.split(" ", 3));
            compare(line, new JsonPrimitive(expected), new JsonPrimitive(lookUp(member, line.split(" ", 3))));
        } else {
            compare(MANAGEMENT, line);
        }
    }

    private static String lookUp(SecuredServer server, String[] words) throws IOException {
        var resolver = new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.dns()));
        resolver.setTCP(true);
        Message response = resolver.send(
                Message.newQuery(Record.newRecord(Name.fromString(words[2]), Type.value(words[1]), DClass.IN)));
        return Rcode.string(response.getRcode())
                + Stream.of(Section.ANSWER, Section.ADDITIONAL)
                        .map(section -> response.getSection(section).stream()
                                .filter(each -> each.getType() != Type.OPT)
                                .map(each -> each.getType() == Type.TXT
                                        ? each.getName().toString().toLowerCase(Locale.ROOT) + " TXT "
                                                + each.rdataToString()
                                        : each.toString().toLowerCase(Locale.ROOT))
                                .distinct()
                                .sorted()
                                .toList())
                        .toList();
    }

    @Test
    void catalogHealthSessionsQueriesAclsAndDns() throws IOException {
        script("differential-requests.txt");
    }

    @Test
    void consulTreatsNewerClientsAsRecorded() throws IOException {
        NewerClients.check("consul", consul.http());
        NewerClients.check("dns", consul.dns());
    }

    @Test
    void filtersAndNamesSelectTheSameInstances() throws IOException {
        var requests = new ConsulRequests(new Random(3));
        // DNS has no token, so the anonymous token must be allowed to read.
        compare(
                MANAGEMENT,
                policy("anyone", "service_prefix '' { policy = 'read' } node_prefix '' { policy = 'read' }"));
        compare(MANAGEMENT, "PUT acl/token/" + new UUID(0, 2) + " {'Policies':[{'Name':'anyone'}]}");
        ConsulRequests.instances().forEach(each -> compare(MANAGEMENT, each));
        for (int i = 0; i < 100 * EFFORT * EFFORT; i++) {
            compareLine(requests.filter());
            compareLine(requests.question());
        }
        for (String node : List.of("f0", "f1", "f2", "dotted.f3")) {
            compare(MANAGEMENT, "PUT catalog/deregister {'Node':'" + node + "'}");
        }
        if (EFFORT > 1) {
            assertThat(requests.grammar.neverDrawn())
                    .allMatch(each -> each.matches("(duration|amount|unit|sign) = .*"));
        }
    }

    @Test
    void boundariesOfFieldsHaveTheSameEffect() {
        var requests = new ConsulRequests(new Random(4));
        for (int i = 0; i < 40 * EFFORT * EFFORT; i++) {
            List<String> steps = requests.write();
            int before = differences.size();
            if (compare(MANAGEMENT, steps.getFirst())) {
                steps.stream().skip(1).forEach(each -> compare(MANAGEMENT, each));
                differences.subList(before, differences.size()).replaceAll(each -> each + " after " + steps.getFirst());
            } else {
                // One server may have accepted the write.
                Stream.of(consul, member).forEach(server -> send(server, MANAGEMENT, steps.getLast()));
            }
        }
    }

    @Test
    void transactionsChangeTheRegistryAlike() {
        var transactions = new RegistryTransactions(new Random(5));
        for (int i = 0; i < 4 * EFFORT * EFFORT; i++) {
            String node = "t" + i;
            int before = differences.size();
            for (String body : transactions.generate()) {
                String request = "PUT txn " + body.replace("$NODE", node);
                compare(MANAGEMENT, request);
                if (differences.size() == before) {
                    Stream.of("catalog/node/", "health/node/", "kv/")
                            .forEach(path -> compare(MANAGEMENT, "GET " + path + node));
                    differences.subList(before, differences.size()).replaceAll(each -> each + " after " + request);
                }
                if (differences.size() > before) {
                    // The states of the servers may differ from here on.
                    break;
                }
            }
            compare(MANAGEMENT, "PUT catalog/deregister {'Node':'" + node + "'}");
            compare(MANAGEMENT, "DELETE kv/" + node);
        }
    }

    @Test
    void randomRequestsForKeys() {
        var random = new Random(1);
        compare(MANAGEMENT, "PUT session/create {'LockDelay':'0s'}");
        for (int i = 0; i < 150 * EFFORT * EFFORT; i++) {
            String key = "r/" + name(random);
            String value = " v" + random.nextInt(3);
            compare(
                    MANAGEMENT,
                    switch (random.nextInt(14)) {
                        case 0, 1 -> "PUT kv/" + key + "?flags=" + random.nextInt(2) + value;
                        case 2 -> "PUT kv/" + key + "?cas=" + pick(random, "0", "1", "$INDEX") + value;
                        case 3 -> "PUT kv/" + key + "?acquire=$ID" + value;
                        case 4 -> "PUT kv/" + key + "?release=$ID" + value;
                        case 5 -> "DELETE kv/" + key + pick(random, "", "?recurse", "?cas=1", "?cas=$INDEX");
                        case 6 ->
                            "PUT txn [{'KV':{'Verb':'set','Key':'%s'}},{'KV':{'Verb':'%s','Key':'r/%s'}}]"
                                    .formatted(
                                            key,
                                            pick(
                                                    random,
                                                    "get",
                                                    "get-tree",
                                                    "check-not-exists",
                                                    "delete",
                                                    "delete-tree"),
                                            name(random));
                        default -> "GET kv/" + key + pick(random, "", "?raw", "?recurse", "?keys", "?keys&separator=/");
                    });
        }
        compare(MANAGEMENT, "PUT session/destroy/$ID");
        compare(MANAGEMENT, "GET kv/r?recurse");
    }

    @Test
    void randomPoliciesAllowTheSame() {
        var random = new Random(2);
        for (int round = 0; round < 4 * EFFORT * EFFORT; round++) {
            for (String part : List.of("a", "b")) {
                String rules = IntStream.range(0, 5)
                        .mapToObj(_ -> "%s 'p/%s' { policy = '%s' }"
                                .formatted(
                                        pick(random, "key", "key_prefix", "key_prefix"),
                                        random.nextInt(6) == 0 ? "" : name(random),
                                        pick(random, "read", "write", "write", "deny")))
                        .collect(Collectors.joining("\n"));
                compare(MANAGEMENT, policy(part + round, rules));
            }
            String secret = new UUID(1, round).toString();
            compare(MANAGEMENT, "PUT acl/role {'Name':'r%d','Policies':[{'Name':'b%<d'}]}".formatted(round));
            compare(
                    MANAGEMENT,
                    "PUT acl/token {'SecretID':'%s','Policies':[{'Name':'a%d'}],'Roles':[{'Name':'r%<d'}]}"
                            .formatted(secret, round));
            for (int i = 0; i < 25; i++) {
                compare(
                        secret,
                        pick(random, "PUT kv/p/%s x", "GET kv/p/%s", "DELETE kv/p/%s")
                                .formatted(name(random)));
            }
        }
    }

    private static String name(Random random) {
        return pick(random, "a", "b") + pick(random, "", "", "a", "/", "/a", "/b", "/a/b");
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
