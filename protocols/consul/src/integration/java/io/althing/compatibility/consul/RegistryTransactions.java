package io.althing.compatibility.consul;

import static io.althing.platform.differential.Differential.pick;

import com.google.gson.Gson;
import io.althing.platform.differential.Boundaries;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/// Generates transactions over the services and checks of one node, and over the node itself.
/// `$NODE` stands for the name of the node, and `$INDEX` for the current index of the entry.
record RegistryTransactions(Random random) {
    /// The fields that select an entry.
    private static final Set<String> NAMES = Set.of("Node", "ID", "CheckID", "ServiceID", "ModifyIndex");

    /// Returns the bodies of some transactions. The first creates the node.
    List<String> generate() {
        String first = new Gson().toJson(List.of(node("set", 0L), service("set", 0L), check("set", 0L)));
        return Stream.concat(
                        Stream.of(first), Stream.generate(this::transaction).limit(6))
                .toList();
    }

    private String transaction() {
        // Only a single operation knows the current index of its entry.
        if (random.nextInt(4) == 0) {
            return new Gson()
                    .toJson(List.of(operation(pick(random, "cas", "cas", "delete-cas"), "$INDEX")))
                    .replace("\"$INDEX\"", "$INDEX");
        }
        return new Gson()
                .toJson(Stream.generate(() -> operation(verb(), pick(random, 0L, 0L, 1L, Long.MAX_VALUE)))
                        .limit(pick(random, 1, 1, 2, 3))
                        .toList());
    }

    private String verb() {
        return random.nextInt(40) == 0
                ? "future"
                : pick(random, "set", "set", "set", "get", "get", "cas", "delete", "delete-cas");
    }

    private Map<String, Object> operation(String verb, Object index) {
        return switch (random.nextInt(index instanceof String ? 5 : 6)) {
            case 0 -> node(verb, index);
            case 1, 2 -> service(verb, index);
            case 3, 4 -> check(verb, index);
            default -> Map.of("KV", Map.of("Verb", pick(random, "set", "get"), "Key", "$NODE", "Value", "dg=="));
        };
    }

    private Map<String, Object> node(String verb, Object index) {
        var node = Map.of(
                "Node", "$NODE",
                "Address", pick(random, "10.0.0.1", "10.0.0.2"),
                "Meta", Map.of("rack", pick(random, "a", "b")),
                "TaggedAddresses", Map.of("wan", "192.0.2.1"),
                "ModifyIndex", index);
        return Map.of("Node", Map.of("Verb", verb, "Node", withBoundary(verb, node)));
    }

    private Map<String, Object> service(String verb, Object index) {
        var service = Map.of(
                "ID", pick(random, "one", "one", "two"),
                "Service", "transacted",
                "Port", pick(random, 80, 81),
                "Address", "10.0.1.1",
                "Tags", List.of(pick(random, "a", "b")),
                "Meta", Map.of("zone", "a"),
                "Weights", Map.of("Passing", 2, "Warning", 1),
                "ModifyIndex", index);
        return Map.of("Service", Map.of("Verb", verb, "Node", "$NODE", "Service", withBoundary(verb, service)));
    }

    private Map<String, Object> check(String verb, Object index) {
        var check = Map.of(
                "Node",
                "$NODE",
                "CheckID",
                pick(random, "up", "up", "disk"),
                "Name",
                "Check",
                "ServiceID",
                pick(random, "", "", "one"),
                "Status",
                pick(random, "passing", "warning", "critical"),
                "Notes",
                "n",
                "Output",
                pick(random, "o", "p"),
                "ModifyIndex",
                index);
        return Map.of("Check", Map.of("Verb", verb, "Check", withBoundary(verb, check)));
    }

    private Map<String, ?> withBoundary(String verb, Map<String, ?> fields) {
        return verb.equals("set") && random.nextInt(8) == 0
                ? new Boundaries(random).inOneField(fields, name -> !NAMES.contains(name), 128, 512, 65_535)
                : fields;
    }
}
