package io.althing.protocol.consul.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.format.json.JsonTrees;
import io.althing.platform.settings.GoDuration;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts the definition of a check, which says how the check is run, to and from Consul's JSON.
final class CheckDefinitionJson {
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);
    private static final Duration SCRIPT_TIMEOUT_DEFAULT = Duration.ofSeconds(30);

    /// The shortest time after which a critical instance is deregistered. Consul has the same
    /// minimum, so that an instance survives a short failure of its check.
    private static final Duration DEREGISTER_AFTER_MIN = Duration.ofMinutes(1);

    /// The name of the option that stores the `Type` of a check from a catalog registration.
    private static final String TYPE = "type";

    /// The name of the option that stores the `DeregisterCriticalServiceAfter` of a catalog
    /// registration. Consul also only stores this value, for use by an external monitor.
    private static final String DEREGISTER_AFTER = "deregister-after";

    private static final String HEADER = "header.";

    /// For each kind of check, the JSON field that holds its target.
    private static final Map<CheckKind, String> TARGETS = new TreeMap<>(Map.of(
            CheckKind.HTTP, "HTTP",
            CheckKind.TCP, "TCP",
            CheckKind.UDP, "UDP",
            CheckKind.GRPC, "GRPC",
            CheckKind.H2PING, "H2PING"));

    /// Maps the names of string options to their JSON fields.
    private static final Map<String, String> TEXTS =
            new TreeMap<>(Map.of("method", "Method", "body", "Body", "tls-server-name", "TLSServerName"));

    /// For each kind of check, the JSON field that turns on TLS.
    private static final Map<CheckKind, String> TLS = new TreeMap<>(
            Map.of(CheckKind.TCP, "TCPUseTLS", CheckKind.GRPC, "GRPCUseTLS", CheckKind.H2PING, "H2PingUseTLS"));

    private CheckDefinitionJson() {}

    static String type(CheckDefinition definition) {
        String given = definition.options().getOrDefault(TYPE, "");
        boolean isReported = definition.kind() == CheckKind.REPORTED;
        return given.isEmpty() && !isReported ? definition.kind().name().toLowerCase(Locale.ROOT) : given;
    }

    /// Returns the `Definition` object of a check, from which agents run the check. It is empty
    /// unless the check has a target or is a script.
    ///
    /// @param showsSecrets whether to include the password in the URL, the headers and the body
    static ObjectNode of(CheckDefinition definition, boolean showsSecrets) {
        var json = JsonTrees.object();
        String target = TARGETS.get(definition.kind());
        if (target != null) {
            json.put(target, showsSecrets ? definition.target() : definition.targetWithoutPassword());
        } else if (definition.kind() != CheckKind.SCRIPT) {
            return json;
        }
        TEXTS.forEach((option, field) -> {
            if (definition.options().containsKey(option) && (showsSecrets || !option.equals("body"))) {
                json.put(field, definition.options().get(option));
            }
        });
        if (definition.options().containsKey("tls")) {
            json.put(TLS.getOrDefault(definition.kind(), "UseTLS"), true);
        }
        if (definition.options().containsKey("tls-skip-verify")) {
            json.put("TLSSkipVerify", true);
        }
        if (definition.options().containsKey("disable-redirects")) {
            json.put("DisableRedirects", true);
        }
        if (definition.options().containsKey("output-bytes-max")) {
            json.put("OutputMaxSize", definition.outputBytesMax());
        }
        var headers = JsonTrees.object();
        definition.options().tailMap(HEADER).forEach((option, value) -> {
            if (option.startsWith(HEADER)) {
                var values = JsonTrees.array().add(value);
                headers.set(option.substring(HEADER.length()), values);
            }
        });
        if (showsSecrets && !headers.isEmpty()) {
            json.set("Header", headers);
        }
        json.put("Interval", GoDuration.format(definition.interval()));
        json.put("Timeout", GoDuration.format(definition.timeout()));
        json.put(
                "DeregisterCriticalServiceAfter",
                definition.options().getOrDefault(DEREGISTER_AFTER, GoDuration.format(definition.deregisterAfter())));
        // Consul does not return these thresholds, so add them only if they differ from the default.
        if (definition.successesBeforePassing() > 1
                || definition.failuresBeforeWarning() > 1
                || definition.failuresBeforeCritical() > 1) {
            json.put("SuccessBeforePassing", definition.successesBeforePassing());
            json.put("FailuresBeforeWarning", definition.failuresBeforeWarning());
            json.put("FailuresBeforeCritical", definition.failuresBeforeCritical());
        }
        return json;
    }

    /// Returns the program and its arguments, or an empty list if the check is not a script.
    static List<String> command(JsonFields fields) {
        return fields.texts(fields.has("Args") ? "Args" : "ScriptArgs");
    }

    /// Parses the definition of a check that is registered through `/v1/agent`.
    ///
    /// @param agent the node whose agent runs the check, or an empty string if the members run it
    /// @throws ApiException if the definition is not valid, or is a script that members would have
    ///     to run
    static CheckDefinition parseForAgent(JsonFields fields, String id, String agent) {
        boolean isScript = !command(fields).isEmpty();
        if (isScript && agent.isEmpty()) {
            throw ApiException.badRequest("members of the cluster run no programs: register the check at an agent,"
                    + " or use one of the type HTTP, TCP, UDP, gRPC, H2PING or TTL");
        }
        Duration ttl = fields.duration("TTL");
        String alias = fields.text("AliasNode") + "/" + fields.text("AliasService");
        boolean isAlias = !alias.equals("/");
        CheckKind active = isScript ? CheckKind.SCRIPT : targetKind(fields);
        if (Stream.of(!ttl.isZero(), isAlias, active != CheckKind.REPORTED)
                        .filter(isSet -> isSet)
                        .count()
                > 1) {
            throw ApiException.badRequest("Invalid check: it may have only one of a TTL, an alias and a target to run");
        }
        CheckKind kind = ttl.isZero() ? isAlias ? CheckKind.ALIAS : active : CheckKind.TTL;
        if (kind == CheckKind.REPORTED) {
            throw ApiException.badRequest(
                    "Invalid check: TTL must be > 0, or it must have an HTTP, TCP, UDP, GRPC, H2PING or alias target");
        }
        Duration interval = kind == CheckKind.TTL ? ttl : fields.duration("Interval");
        if (interval.isZero() && kind != CheckKind.ALIAS) {
            throw ApiException.badRequest(
                    "Invalid check: Interval must be > 0 for Args, HTTP, TCP, UDP, GRPC and H2PING");
        }
        Duration timeout = fields.duration("Timeout");
        Duration timeoutDefault = isScript ? SCRIPT_TIMEOUT_DEFAULT : TIMEOUT_DEFAULT;
        Duration deregisterAfter = fields.duration("DeregisterCriticalServiceAfter");
        int failuresBeforeCritical = count(fields, "FailuresBeforeCritical", 1);
        return new CheckDefinition(
                kind,
                kind == CheckKind.ALIAS ? alias : target(fields, kind, id),
                options(fields, kind),
                kind == CheckKind.TTL ? interval : longer(interval, INTERVAL_MIN),
                kind == CheckKind.TTL ? Duration.ZERO : timeout.isZero() ? timeoutDefault : timeout,
                count(fields, "SuccessBeforePassing", 1),
                count(fields, "FailuresBeforeWarning", failuresBeforeCritical),
                failuresBeforeCritical,
                deregisterAfter.isZero() ? Duration.ZERO : longer(deregisterAfter, DEREGISTER_AFTER_MIN),
                // An alias check needs no agent, because members already know the health of all instances.
                kind == CheckKind.ALIAS ? "" : agent);
    }

    /// Returns a threshold, or `absent` if it is not set. As in Consul, 0 means "not set".
    private static int count(@Nullable JsonFields fields, String name, int absent) {
        int count = fields == null ? 0 : fields.number(name, 0);
        return count > 0 ? count : absent;
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    /// Parses the definition of a check from a catalog registration. Members never run such a
    /// check; only the agent on its node does, if there is one.
    ///
    /// @param fields the fields of the check
    static CheckDefinition parseForCatalog(JsonFields fields, String id, String node) {
        JsonFields definition = fields.object("Definition");
        String type = fields.text("Type");
        CheckKind kind = definition == null ? CheckKind.REPORTED : listedKind(definition, type);
        var options = new TreeMap<String, String>();
        if (definition != null) {
            options.putAll(options(definition, kind));
            Duration deregisterAfter = duration(definition, "DeregisterCriticalServiceAfter");
            if (!deregisterAfter.isZero()) {
                options.put(DEREGISTER_AFTER, GoDuration.format(deregisterAfter));
            }
        }
        int failuresBeforeCritical = count(definition, "FailuresBeforeCritical", 1);
        if (!type.isEmpty() && !type.equalsIgnoreCase(kind.name())) {
            options.put(TYPE, type);
        }
        return new CheckDefinition(
                kind,
                definition == null ? "" : target(definition, kind, id),
                options,
                definition == null ? Duration.ZERO : duration(definition, "Interval"),
                definition == null ? Duration.ZERO : duration(definition, "Timeout"),
                count(definition, "SuccessBeforePassing", 1),
                count(definition, "FailuresBeforeWarning", failuresBeforeCritical),
                failuresBeforeCritical,
                Duration.ZERO,
                kind == CheckKind.REPORTED ? "" : node);
    }

    private static Duration duration(JsonFields definition, String name) {
        Duration duration = definition.duration(name);
        return duration.isZero() ? definition.duration(name + "Duration") : duration;
    }

    private static CheckKind listedKind(JsonFields definition, String type) {
        boolean isScript =
                type.equals("script") && !duration(definition, "Interval").isZero();
        return isScript ? CheckKind.SCRIPT : targetKind(definition);
    }

    private static CheckKind targetKind(JsonFields fields) {
        for (Map.Entry<CheckKind, String> kind : TARGETS.entrySet()) {
            if (!fields.text(kind.getValue()).isEmpty()) {
                return kind.getKey();
            }
        }
        return CheckKind.REPORTED;
    }

    /// Returns the target of a check. For a script, this is the check's ID: the command stays with
    /// the agent, which looks it up by that ID.
    private static String target(JsonFields fields, CheckKind kind, String id) {
        if (kind == CheckKind.SCRIPT) {
            return id;
        }
        String field = TARGETS.get(kind);
        return field == null ? "" : fields.text(field);
    }

    private static SortedMap<String, String> options(JsonFields fields, CheckKind kind) {
        var options = new TreeMap<String, String>();
        TEXTS.forEach((option, field) -> {
            if (!fields.text(field).isEmpty()) {
                options.put(option, fields.text(field));
            }
        });
        String tls = TLS.get(kind);
        // As in Consul, an HTTP/2 ping uses TLS unless TLS is explicitly turned off.
        if (tls != null && (fields.flag(tls) || kind == CheckKind.H2PING && !fields.has(tls))) {
            options.put("tls", "true");
        }
        if (fields.flag("TLSSkipVerify")) {
            options.put("tls-skip-verify", "true");
        }
        if (fields.flag("DisableRedirects")) {
            options.put("disable-redirects", "true");
        }
        if (fields.number("OutputMaxSize", 0) > 0) {
            options.put("output-bytes-max", Integer.toString(fields.number("OutputMaxSize", 0)));
        }
        fields.entries("Header").forEach((name, values) -> {
            if (!values.isNull()) {
                options.put(HEADER + name, String.join(", ", JsonFields.texts(values, "Header." + name)));
            }
        });
        return options;
    }
}
