package io.althing.feature.kubernetes.builtin.validation;

import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.NameFormat;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Validates the kinds that hold data: ConfigMaps, Secrets, Leases, Events and PriorityClasses.
final class DataValidation {
    private static final int DATA_BYTES_MAX = 1 << 20;
    private static final String FROZEN = "field is immutable when `immutable` is set";
    private static final Map<String, List<String>> REQUIRED_KEYS = Map.ofEntries(
            Map.entry("kubernetes.io/tls", List.of("tls.crt", "tls.key")),
            Map.entry("kubernetes.io/dockercfg", List.of(".dockercfg")),
            Map.entry("kubernetes.io/dockerconfigjson", List.of(".dockerconfigjson")),
            Map.entry("kubernetes.io/ssh-auth", List.of("ssh-privatekey")));

    private DataValidation() {}

    static void check(String definition, ObjectField part) {
        switch (definition) {
            case "ConfigMap" -> configMap(part);
            case "Secret" -> secret(part);
            case "coordination.LeaseSpec" -> {
                if (part.get("leaseDurationSeconds").isSet()
                        && part.get("leaseDurationSeconds").number() <= 0) {
                    part.get("leaseDurationSeconds").invalid("must be greater than 0");
                }
                part.notNegative("leaseTransitions");
            }
            case "Event" -> {
                ObjectField namespace = part.get("involvedObject").get("namespace");
                if (!part.get("eventTime").isSet()
                        && !Metadata.namespace(part.node()).equals(namespace.isSet() ? namespace.text() : "default")) {
                    namespace.invalid(namespace.text(), "does not match event.namespace");
                }
            }
            case "events.Event" -> {
                if (!part.isUpdate()) {
                    Stream.of("eventTime", "type", "reportingController", "reportingInstance", "action", "reason")
                            .forEach(each -> part.get(each).require());
                }
            }
            case "scheduling.PriorityClass" -> {
                if (part.get("value").number() > 1_000_000_000
                        && !Metadata.name(part.node()).startsWith("system-")) {
                    part.get("value").forbid("maximum allowed value of a user defined priority is 1000000000");
                }
                if (part.get("value").isChanged()) {
                    part.get("value").forbid("may not be changed in an update.");
                }
            }
            default -> {}
        }
    }

    private static void configMap(ObjectField map) {
        for (String key : map.get("data").names()) {
            if (map.get("binaryData").node().has(key)) {
                map.get("data").key(key).invalid(key, "duplicate of key present in binaryData");
            }
        }
        if (checkKeys(map.get("data"), false) + checkKeys(map.get("binaryData"), true) > DATA_BYTES_MAX) {
            map.add(FieldError.tooLong("[]", DATA_BYTES_MAX));
        }
        frozen(map);
    }

    /// Validates a Secret. The errors must never contain a secret value.
    private static void secret(ObjectField secret) {
        ObjectField data = secret.get("data");
        if (checkKeys(data, true) > DATA_BYTES_MAX) {
            secret.add(FieldError.tooLong("data", DATA_BYTES_MAX));
        }
        REQUIRED_KEYS.getOrDefault(secret.get("type").text(), List.of()).stream()
                .filter(each -> !data.node().has(each))
                .forEach(each -> data.key(each).missing(""));
        if (secret.get("type").is("kubernetes.io/basic-auth")
                && !data.node().has("username")
                && !data.node().has("password")) {
            Stream.of("username", "password").forEach(each -> data.key(each).missing(""));
        } else if (secret.get("type").is("kubernetes.io/service-account-token")) {
            secret.get("metadata")
                    .get("annotations")
                    .key("kubernetes.io/service-account.name")
                    .require();
        }
        secret.immutable("type");
        frozen(secret);
    }

    /// Validates the keys of a data map, and returns the total size of its values in bytes.
    private static long checkKeys(ObjectField data, boolean isBase64) {
        long bytes = 0;
        for (String key : data.names()) {
            data.key(key).hasFormat(NameFormat.DATA_KEY, key);
            String value = data.key(key).text();
            bytes += isBase64
                    ? (value.length() - (value.endsWith("==") ? 2 : value.endsWith("=") ? 1 : 0)) * 3L / 4
                    : value.getBytes(StandardCharsets.UTF_8).length;
        }
        return bytes;
    }

    private static void frozen(ObjectField object) {
        if (object.get("immutable").old().asBoolean()) {
            Stream.of("immutable", "data", "binaryData")
                    .map(object::get)
                    .filter(ObjectField::isChanged)
                    .forEach(each -> each.forbid(FROZEN));
        }
    }
}
