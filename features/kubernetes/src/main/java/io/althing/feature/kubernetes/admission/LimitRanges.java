package io.althing.feature.kubernetes.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Quantity;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies the LimitRanges of a namespace: gives new containers the default requests and limits,
/// and rejects pods and claims whose amounts are outside the ranges.
public record LimitRanges(LocalObjects objects) implements Admission {
    private static final ApiResource TYPE = new ApiResource("", "v1", "limitranges", "LimitRange", true);

    @Limit(of = "a pod's containers times the amounts in its LimitRanges", per = Limit.Per.REQUEST)
    private static final int AMOUNTS_MAX = 10_000;

    /// The request and the limit for one resource, in thousandths of its unit. Each is null if the
    /// object does not set it.
    private record Amounts(@Nullable Long request, @Nullable Long limit) {
        static Amounts of(JsonNode owner, String resource) {
            return new Amounts(amount(owner, "requests", resource), amount(owner, "limits", resource));
        }
    }

    @Override
    public CompletionStage<ObjectNode> mutate(ObjectWrite write, ObjectNode object) {
        List<JsonNode> ranges = isNewPod(write) ? ranges(write, object, "Container") : List.of();
        ObjectNode pod = ranges.isEmpty() ? object : object.deepCopy();
        for (JsonNode range : ranges) {
            containers(pod.path("spec")).forEach(container -> {
                fill((ObjectNode) container, "/resources/limits", range.path("default"));
                fill((ObjectNode) container, "/resources/requests", range.path("defaultRequest"));
            });
        }
        return CompletableFuture.completedFuture(pod);
    }

    private static void fill(ObjectNode container, String pointer, JsonNode defaults) {
        defaults.properties()
                .forEach(each -> container.withObject(pointer).putIfAbsent(each.getKey(), each.getValue()));
    }

    @Override
    public CompletionStage<?> validate(ObjectWrite write, ObjectNode object) {
        JsonNode spec = object.path("spec");
        List<String> problems = new ArrayList<>();
        if (isNewPod(write)) {
            for (JsonNode range : ranges(write, object, "Container")) {
                containers(spec).forEach(each -> check(range, name -> Amounts.of(each, name), problems));
            }
            for (JsonNode range : ranges(write, object, "Pod")) {
                check(range, name -> new Amounts(total(spec, "requests", name), total(spec, "limits", name)), problems);
            }
        } else if (write.type().qualifiedPlural().equals("persistentvolumeclaims")
                && write.operation() != ObjectWrite.Operation.DELETE
                && !(write.old() instanceof ObjectNode old
                        && old.at("/spec/resources").equals(spec.path("resources")))) {
            for (JsonNode range : ranges(write, object, "PersistentVolumeClaim")) {
                // A PersistentVolumeClaim has only a request, so use that as its limit too.
                check(
                        range,
                        name -> new Amounts(amount(spec, "requests", name), amount(spec, "requests", name)),
                        problems);
            }
        }
        if (!problems.isEmpty()) {
            throw write.forbidden("it violates a LimitRange of its namespace: " + problems.getFirst());
        }
        return CompletableFuture.completedFuture(object);
    }

    private static void check(JsonNode range, Function<String, Amounts> amountsOf, List<String> problems) {
        for (String bound : List.of("min", "max", "maxLimitRequestRatio")) {
            for (Map.Entry<String, JsonNode> each : range.path(bound).properties()) {
                long value = Quantity.millis(each.getValue());
                Long request = amountsOf.apply(each.getKey()).request;
                Long limit = amountsOf.apply(each.getKey()).limit;
                boolean isMet = switch (bound) {
                    case "min" -> request != null && request >= value && (limit == null || limit >= value);
                    case "max" -> limit != null && limit <= value && (request == null || request <= value);
                    default ->
                        request != null
                                && limit != null
                                && request > 0
                                && limit > 0
                                && 1000.0 * limit / request <= value;
                };
                if (!isMet) {
                    problems.add("each " + range.path("type").asText() + " must set its " + each.getKey()
                            + " within the " + bound + " of " + each.getValue().asText());
                }
            }
        }
    }

    /// Returns a pod's total request or limit for a resource, or null if the pod sets none. The
    /// total is the peak over time: init containers run one after another, and sidecars keep
    /// running beside the containers that follow them.
    private static @Nullable Long total(JsonNode spec, String kind, String resource) {
        if (amount(spec, kind, resource) instanceof Long ofPod) {
            return ofPod;
        }
        double lasting = 0;
        double peak = 0;
        for (String list : List.of("initContainers", "containers")) {
            for (JsonNode container : spec.path(list)) {
                double sum = lasting + Objects.requireNonNullElse(amount(container, kind, resource), 0L);
                peak = Math.max(peak, sum);
                if (list.equals("containers")
                        || container.path("restartPolicy").asText().equals("Always")) {
                    lasting = sum;
                }
            }
        }
        return containers(spec).anyMatch(each -> amount(each, kind, resource) != null)
                ? Long.valueOf((long) peak)
                : null;
    }

    private static @Nullable Long amount(JsonNode owner, String kind, String resource) {
        JsonNode amount = owner.path("resources").path(kind).path(resource);
        return amount.isMissingNode() ? null : Long.valueOf(Quantity.millis(amount));
    }

    private static Stream<JsonNode> containers(JsonNode spec) {
        return Stream.of("initContainers", "containers").flatMap(each -> ObjectJson.stream(spec.path(each)));
    }

    private static boolean isNewPod(ObjectWrite write) {
        return write.type().equals(ApiResource.PODS)
                && write.subresource().isEmpty()
                && write.operation() == ObjectWrite.Operation.CREATE;
    }

    private List<JsonNode> ranges(ObjectWrite write, ObjectNode object, String type) {
        List<JsonNode> ranges = objects.list(TYPE, write.key().namespace()).stream()
                .flatMap(each -> ObjectJson.stream(each.at("/spec/limits")))
                .filter(each -> each.path("type").asText().equals(type))
                .toList();
        long amounts = ranges.size()
                + ranges.stream()
                        .flatMap(JsonNode::valueStream)
                        .mapToLong(JsonNode::size)
                        .sum();
        if (amounts * Math.max(1, containers(object.path("spec")).count()) > AMOUNTS_MAX) {
            throw write.forbidden("it needs more than " + AMOUNTS_MAX
                    + " checks. Use smaller LimitRanges, or fewer containers in a pod");
        }
        return ranges;
    }
}
