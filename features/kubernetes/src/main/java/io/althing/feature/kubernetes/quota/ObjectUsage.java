package io.althing.feature.kubernetes.quota;

import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.SERVICES;
import static io.althing.feature.kubernetes.object.ApiResource.VOLUME_CLAIMS;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.PodResources;
import io.althing.feature.kubernetes.object.Quantity;
import io.althing.feature.kubernetes.object.Timestamps;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Computes what one object counts in a ResourceQuota, as "Resource Quotas" in Kubernetes'
/// documentation describes. Amounts are in thousandths for CPU, and otherwise in whole units.
public final class ObjectUsage {
    /// The kinds whose usage depends on their content. An object of any other kind is only counted.
    public static final List<ApiResource> MEASURED = List.of(PODS, SERVICES, VOLUME_CLAIMS);

    private static final String COUNT = "count/";
    private static final String OF_CLASS = ".storageclass.storage.k8s.io/";

    private ObjectUsage() {}

    /// Returns whether objects of a kind can count for a name in a quota's `spec.hard`.
    static boolean concerns(String name, ApiResource type) {
        if (name.startsWith(COUNT)) {
            return name.equals(COUNT + type.qualifiedPlural());
        } else if (name.equals("requests.storage") || name.contains(OF_CLASS)) {
            return type.equals(VOLUME_CLAIMS);
        } else if (name.matches("cpu|memory|ephemeral-storage|(hugepages-|requests\\.|limits\\.).*")) {
            return type.equals(PODS);
        }
        return type.group().isEmpty() && (name.equals(type.plural()) || name.startsWith(type.plural() + "."));
    }

    /// Returns the amounts of an object by the names that a quota can limit. The result is empty if
    /// the object is outside of the quota's scopes.
    static Map<String, Long> of(JsonNode quota, ApiResource type, JsonNode object, long nowMillis) {
        Map<String, Long> usage = new TreeMap<>();
        if (!QuotaScopes.include(quota, type, object)) {
            return usage;
        }
        usage.put(COUNT + type.qualifiedPlural(), 1L);
        if (type.equals(PODS) && (PodFacts.hasEnded(object) || givenUpMillis(object) <= nowMillis)) {
            return usage;
        }
        usage.put(type.qualifiedPlural(), 1L);
        JsonNode spec = object.path("spec");
        if (type.equals(PODS)) {
            PodResources.requests(spec).forEach((name, amount) -> {
                usage.put(name, amount);
                usage.put("requests." + name, amount);
            });
            PodResources.limits(spec).forEach((name, amount) -> usage.put("limits." + name, amount));
        } else if (type.equals(SERVICES)) {
            usage.put("services.loadbalancers", spec.path("type").asText().equals("LoadBalancer") ? 1L : 0);
            usage.put(
                    "services.nodeports",
                    ObjectJson.stream(spec.path("ports"))
                            .filter(each -> each.path("nodePort").asInt() > 0)
                            .count());
        } else if (type.equals(VOLUME_CLAIMS)) {
            long bytes = Quantity.units(spec.at("/resources/requests/storage"));
            String prefix = object.at("/metadata/annotations/volume.beta.kubernetes.io~1storage-class")
                            .asText(spec.path("storageClassName").asText(""))
                    + OF_CLASS;
            usage.putAll(
                    Map.of("requests.storage", bytes, prefix + "requests.storage", bytes, prefix + type.plural(), 1L));
        }
        return usage;
    }

    /// Returns the date from which a terminating pod no longer counts, or [Long#MAX_VALUE]. A pod on a
    /// lost node stays for ever, and would otherwise block its replacement.
    static long givenUpMillis(JsonNode pod) {
        JsonNode metadata = pod.path("metadata");
        return Metadata.isDeleting(pod)
                ? Timestamps.millis(metadata.path("deletionTimestamp"))
                        + 1000 * metadata.path("deletionGracePeriodSeconds").asLong()
                : Long.MAX_VALUE;
    }

    static long amount(String name, JsonNode quantity) {
        return isCpu(name) ? Quantity.millis(quantity) : Quantity.units(quantity);
    }

    /// Formats an amount with the kind of suffix that its limit has.
    static String text(String name, long amount, JsonNode limit) {
        if (isCpu(name)) {
            return amount % 1000 == 0 ? Long.toString(amount / 1000) : amount + "m";
        }
        int power = amount == 0 || !limit.asText().endsWith("i") ? 0 : Long.numberOfTrailingZeros(amount) / 10;
        return power == 0 ? Long.toString(amount) : (amount >> (10 * power)) + "" + "KMGTPE".charAt(power - 1) + "i";
    }

    static long sum(long first, long second) {
        return first > Long.MAX_VALUE - second ? Long.MAX_VALUE : first + second;
    }

    private static boolean isCpu(String name) {
        return name.matches("((requests|limits)\\.)?cpu");
    }
}
