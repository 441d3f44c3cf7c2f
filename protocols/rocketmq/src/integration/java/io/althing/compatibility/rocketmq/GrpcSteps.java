package io.althing.compatibility.rocketmq;

import static io.althing.platform.differential.Differential.pick;

import apache.rocketmq.v2.MessageType;
import io.althing.platform.differential.Boundaries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/// Generates the life of a message in RocketMQ's gRPC API: the route, the send, the end of a
/// transaction, the delivery, and the consumer's response. One request has a boundary in one field.
final class GrpcSteps {
    /// One request. [GrpcSession] replaces the texts that begin with `$`.
    ///
    /// @param fields the fields by their names in the `.proto` file. A constant is its number
    /// @param change describes the boundary; empty for a usual request
    record Step(String method, Map<String, Object> fields, String change) {
        @Override
        public String toString() {
            return (method + " " + change).strip();
        }
    }

    record Scenario(MessageType type, List<Step> steps) {}

    /// The limits of batches, message groups, names and properties.
    private static final int[] LIMITS = {32, 64, 127, 255, 16_384};

    /// Other addresses are only echoed, and another wait would only make the test slow.
    private static final Set<String> FIXED = Set.of("endpoints", "broker", "long_polling_timeout");

    private static final Map<String, Object> TOPIC = Map.of("name", "$TOPIC");
    private static final Map<String, Object> GROUP = Map.of("name", "$GROUP");
    private static final Map<String, Object> ENDPOINTS =
            Map.of("scheme", 1, "addresses", List.of(Map.of("host", "127.0.0.1", "port", 8081)));

    private final Random random;
    private final List<Step> steps = new ArrayList<>();

    private GrpcSteps(Random random) {
        this.random = random;
    }

    static Scenario generate(Random random) {
        var type = pick(random, MessageType.NORMAL, MessageType.FIFO, MessageType.DELAY, MessageType.TRANSACTION);
        var generator = new GrpcSteps(random);
        generator.produce(type);
        generator.consume();
        generator.addBoundary();
        return new Scenario(type, generator.steps);
    }

    private void add(String method, Map<String, Object> fields) {
        steps.add(new Step(method, fields, ""));
    }

    private void produce(MessageType type) {
        if (random.nextBoolean()) {
            add("QueryRoute", Map.of("topic", TOPIC, "endpoints", ENDPOINTS));
        } else {
            add("QueryAssignment", Map.of("topic", TOPIC, "group", GROUP, "endpoints", ENDPOINTS));
        }
        Map<String, Object> system = new TreeMap<>(Map.of(
                "message_id",
                "$ID",
                "tag",
                "red",
                "keys",
                List.of("k1"),
                "message_type",
                type.getNumber(),
                "body_encoding",
                1,
                "born_host",
                "sender",
                "born_timestamp",
                Map.of("seconds", "$NOW"),
                "trace_context",
                "trace"));
        if (type == MessageType.FIFO) {
            system.put("message_group", "customer");
        } else if (type == MessageType.DELAY) {
            system.put("delivery_timestamp", Map.of("seconds", "$SOON"));
        }
        var message = Map.of(
                "topic",
                TOPIC,
                "system_properties",
                system,
                "user_properties",
                List.of(Map.of("key", "price", "value", "7")),
                "body",
                "order");
        add("SendMessage", Map.of("messages", List.of(message)));
        if (type == MessageType.TRANSACTION) {
            add(
                    "EndTransaction",
                    Map.of(
                            "topic",
                            TOPIC,
                            "message_id",
                            "$ID",
                            "transaction_id",
                            "$TRANSACTION",
                            "resolution",
                            pick(random, 1, 1, 1, 2),
                            "source",
                            1));
        }
    }

    private void consume() {
        var filter = random.nextBoolean()
                ? Map.of("type", 1, "expression", pick(random, "*", "red", "blue || red", " red ||", "blue"))
                : Map.of("type", 2, "expression", pick(random, "price > 5", "TAGS = 'red'", "price IS NULL"));
        add(
                "ReceiveMessage",
                Map.of(
                        "group",
                        GROUP,
                        "message_queue",
                        Map.of("topic", TOPIC, "id", -1, "broker", Map.of("name", "althing")),
                        "filter_expression",
                        filter,
                        "batch_size",
                        4,
                        "invisible_duration",
                        Map.of("seconds", 60L),
                        "long_polling_timeout",
                        Map.of("seconds", 8L)));
        Map<String, Object> received = Map.of("message_id", "$ID", "receipt_handle", "$HANDLE");
        Map<String, Object> request = new TreeMap<>(Map.of("topic", TOPIC, "group", GROUP));
        request.putAll(received);
        switch (random.nextInt(3)) {
            case 0 -> {
                request.put("invisible_duration", Map.of("seconds", 30L));
                add("ChangeInvisibleDuration", request);
            }
            case 1 -> {
                request.putAll(Map.of("delivery_attempt", 1, "max_delivery_attempts", 1));
                add("ForwardMessageToDeadLetterQueue", request);
            }
            default -> add("AckMessage", Map.of("topic", TOPIC, "group", GROUP, "entries", List.of(received)));
        }
        add(pick(random, "Heartbeat", "NotifyClientTermination"), Map.of("group", GROUP));
    }

    /// Changes one request. Sends have the most fields, so they are changed most often.
    private void addBoundary() {
        int index = random.nextInt(5) < 2 ? 1 : random.nextInt(steps.size());
        Step usual = steps.get(index);
        // A random descent would mostly end at the top, so this takes the deepest of several changes.
        Step deepest = usual;
        for (int i = random.nextInt(1, 6); i > 0; i--) {
            var fields = new Boundaries(random).inOneField(usual.fields, name -> !FIXED.contains(name), LIMITS);
            var changed = new Step(usual.method, fields, change("", usual.fields, fields));
            deepest = depth(changed) > depth(deepest) ? changed : deepest;
        }
        steps.set(index, deepest);
    }

    private static long depth(Step step) {
        return step.change.split("=", 2)[0].chars().filter(each -> each == '.').count();
    }

    /// Describes the one difference, for example as `.topic.name=(256 letters)`.
    private static String change(String path, Object usual, Object changed) {
        if (usual instanceof Map<?, ?> before && changed instanceof Map<?, ?> after) {
            return before.keySet().stream()
                    .filter(name -> !before.get(name).equals(after.get(name)))
                    .map(name -> change(path + "." + name, before.get(name), after.get(name)))
                    .findFirst()
                    .orElse("");
        }
        if (usual instanceof List<?> before && changed instanceof List<?> after) {
            return after.size() == before.size()
                    ? change(path, before.getFirst(), after.getFirst())
                    : path + "=(" + after.size() + " elements)";
        }
        String text = changed == null ? "(missing)" : changed instanceof String ? "'" + changed + "'" : "" + changed;
        return path + "=" + (text.length() > 30 ? "(" + (text.length() - 2) + " letters)" : text.replace("\n", "\\n"));
    }
}
