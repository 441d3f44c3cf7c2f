package io.althing.compatibility.consul;

import static io.althing.platform.differential.Differential.pick;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import io.althing.platform.differential.Boundaries;
import io.althing.platform.differential.Grammar;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/// Generates requests in the notation of `differential-requests.txt`, with sentences of Consul's
/// small languages and with the boundaries of each field.
final class ConsulRequests {
    /// The limits of keys and values of metadata, and of ports.
    private static final int[] LIMITS = {128, 512, 65_535};

    /// The names by which a later request reads what was written.
    private static final Set<String> NAMES = Set.of("Node", "ID", "ServiceID", "TTL");

    final Grammar grammar = Grammar.read(ConsulRequests.class, "grammar.txt");

    private final Random random;
    private final Boundaries boundaries;
    private int count;

    ConsulRequests(Random random) {
        this.random = random;
        this.boundaries = new Boundaries(random);
    }

    /// Returns the registrations of the instances that filters and questions select from.
    static List<String> instances() {
        return """
            {'Node':'f0','Address':'10.0.0.1','NodeMeta':{'rack':'a'},'TaggedAddresses':{'wan':'192.0.2.1'},\
            'Service':{'ID':'f-0','Service':'filtered','Tags':['v1','a'],'Port':80,'Meta':{'zone':'a','a-b':'a b'}},\
            'Checks':[{'CheckID':'x','Name':'x','Status':'passing','ServiceID':'f-0','Notes':'a'},\
            {'CheckID':'y','Name':'y','Status':'warning'}]}
            {'Node':'f1','Address':'10.0.0.2','Service':{'ID':'f-1','Service':'filtered','Tags':['a.b','中','1',''],\
            'Address':'10.0.1.2','Port':65535,'EnableTagOverride':true,'Meta':{'zone':'中','a-b':'a\\tb'}},\
            'Check':{'CheckID':'x','Name':'x','Status':'passing','Notes':'a\\\\b'}}
            {'Node':'f2','Address':'fd00::3','Service':{'ID':'a','Service':'filtered','Meta':{'zone':''}}}
            {'Node':'dotted.f3','Address':'10.0.0.4','Service':{'Service':'filtered','Tags':['V1'],'Port':1}}
            """.lines().map(body -> "PUT catalog/register " + body).toList();
    }

    String filter() {
        String rule = random.nextInt(5) == 0 ? "misfit" : "filter";
        String text =
                boundaries.sometimes(grammar.sentence(rule, random), () -> grammar.damagedSentence("filter", random));
        return "GET health/service/filtered?filter=" + encoded(text);
    }

    String question() {
        return "DNS " + grammar.sentence("question", random);
    }

    /// Returns a write with one boundary value, and the requests that read it and clean up.
    List<String> write() {
        String name = "b" + ++count;
        return switch (random.nextInt(7)) {
            case 0 ->
                List.of(
                        "PUT catalog/register " + body(registration(name)),
                        "GET catalog/node/" + name,
                        "GET health/node/" + name,
                        "PUT catalog/deregister {'Node':'" + name + "'}");
            case 1 ->
                List.of(
                        "PUT agent/service/register " + body(service(name, "Name")),
                        "GET agent/service/" + name,
                        "PUT agent/service/deregister/" + name);
            case 2 ->
                List.of("PUT session/create " + body(session()), "GET session/info/$ID", "PUT session/destroy/$ID");
            case 3 ->
                List.of(
                        "PUT session/create {'%s':'%s'}"
                                .formatted(pick(random, "TTL", "LockDelay"), grammar.sentence("duration", random)),
                        "GET session/info/$ID",
                        "PUT session/destroy/$ID");
            case 4 -> {
                String key = "kv/" + name + "/" + encoded(boundaries.text(512));
                String number =
                        pick(random, "" + boundaries.number(), "18446744073709551615", "18446744073709551616", "");
                yield List.of(
                        "PUT %s?%s=%s v".formatted(key, pick(random, "flags", "cas"), number),
                        "GET kv/%s/?%s"
                                .formatted(
                                        name, pick(random, "recurse", "keys&separator=" + encoded(boundaries.text()))),
                        "DELETE kv/" + name + "/?recurse");
            }
            case 5 -> List.of("PUT txn " + transaction(name), "GET kv/" + name + "/?recurse");
            default -> List.of("POST query " + body(query(name)), "GET query/$ID", "DELETE query/$ID");
        };
    }

    private static Map<String, Object> service(String id, String nameField) {
        return Map.of(
                "ID",
                id,
                nameField,
                "bounded",
                "Address",
                "10.0.1.1",
                "Port",
                80,
                "Tags",
                List.of("a"),
                "Meta",
                Map.of("zone", "a"),
                "EnableTagOverride",
                false,
                "Weights",
                Map.of("Passing", 2, "Warning", 1));
    }

    private static Map<String, Object> registration(String node) {
        return Map.of(
                "Node", node,
                "Address", "10.0.0.1",
                "NodeMeta", Map.of("rack", "a"),
                "TaggedAddresses", Map.of("wan", "192.0.2.1"),
                "Service", service("one", "Service"),
                "Check", Map.of("CheckID", "up", "Name", "Up", "Status", "passing", "Notes", "n", "Output", "o"));
    }

    private static Map<String, Object> session() {
        return Map.of("Name", "leader", "Behavior", "delete", "LockDelay", 5L, "Checks", List.of("serfHealth"));
    }

    private static Map<String, Object> query(String name) {
        return Map.of(
                "Name", name,
                "DNS", Map.of("TTL", "10s"),
                "Service", Map.of("Service", "filtered", "OnlyPassing", true, "Tags", List.of("v1"), "Near", "f0"));
    }

    private String transaction(String name) {
        String verb = pick(
                random,
                "set",
                "cas",
                "get",
                "get-tree",
                "check-index",
                "check-not-exists",
                "delete",
                "delete-cas",
                "delete-tree",
                "lock",
                "unlock",
                "check-session",
                "future");
        var operation = Map.of("Verb", verb, "Key", name + "/a", "Value", "dg==", "Flags", 1L, "Index", 0L);
        var first = Map.of("KV", Map.of("Verb", "set", "Key", name + "/" + pick(random, "a", "b")));
        return new Gson()
                .toJson(List.of(
                        first, Map.of("KV", boundaries.inOneField(operation, field -> !field.matches("Key|Verb")))));
    }

    private String body(Map<String, Object> usual) {
        return new Gson().toJson(boundaries.inOneField(usual, field -> !NAMES.contains(field), LIMITS));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }
}
