package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.agent.node.runtime.ContainerException;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Computes the environment variables of a container. The node's own variables come first, then
/// `envFrom`, then `env`; a later variable overrides an earlier one.
final class ContainerEnvironment {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([^)]{0,1000})\\)");

    /// The limit for the total length of expanded references. Without it, each variable could
    /// double the size of the previous one. Operating systems do not accept a larger environment
    /// anyway.
    private static final int LENGTH_MAX = 2 << 20;

    private final Map<String, String> variables = new TreeMap<>();
    private final PodSetup setup;
    private final JsonNode container;
    private long expandedLength;

    ContainerEnvironment(PodSetup setup, JsonNode container, Path root) throws ContainerException {
        this.setup = setup;
        this.container = container;
        JsonNode pod = setup.pod();
        if (pod.at("/spec/enableServiceLinks").asBoolean(true)) {
            setup.host().services().get().stream()
                    .filter(service -> Metadata.namespace(service).equals(Metadata.namespace(pod)))
                    .forEach(this::addService);
        }
        variables.put("HOSTNAME", pod.at("/spec/hostname").asText(Metadata.name(pod)));
        InetSocketAddress api = setup.host().cluster().apiAddress();
        variables.put("KUBERNETES_SERVICE_HOST", api.getAddress().getHostAddress());
        variables.put("KUBERNETES_SERVICE_PORT", Integer.toString(api.getPort()));
        variables.put("KUBERNETES_SERVICE_PORT_HTTPS", Integer.toString(api.getPort()));
        addLink("KUBERNETES", "TCP", api.getAddress().getHostAddress(), Integer.toString(api.getPort()));
        if (!setup.isIsolated()) {
            variables.put("POD_IP", setup.address().getHostAddress());
            variables.put("CONTAINER_ROOT", root.toString());
            if (setup.volumes().account() instanceof Path account) {
                variables.put("SERVICE_ACCOUNT_DIR", account.toString());
            }
            addPorts();
        }
        for (JsonNode source : container.path("envFrom")) {
            addAll(source);
        }
        for (JsonNode variable : container.path("env")) {
            add(variable.path("name").asText(), variable);
        }
    }

    Map<String, String> variables() throws ContainerException {
        for (Map.Entry<String, String> each : variables.entrySet()) {
            // Check this here, because the error message of the JDK or of runc would contain the secret value.
            if (each.getValue().indexOf(0) >= 0) {
                throw ContainerException.ofConfiguration("the variable " + each.getKey() + " has a zero byte");
            }
        }
        return variables;
    }

    private void addService(JsonNode service) {
        String prefix = variableName(Metadata.name(service)) + "_SERVICE_";
        String address = service.at("/spec/clusterIP").asText("None");
        if (!address.equals("None")) {
            variables.put(prefix + "HOST", address);
            for (JsonNode port : service.at("/spec/ports")) {
                variables.putIfAbsent(prefix + "PORT", port.path("port").asText());
                addLink(
                        variableName(Metadata.name(service)),
                        port.path("protocol").asText("TCP"),
                        address,
                        port.path("port").asText());
                if (port.has("name")) {
                    variables.put(
                            prefix + "PORT_" + variableName(port.path("name").asText()),
                            port.path("port").asText());
                }
            }
        }
    }

    /// Adds the variables of Docker's links, such as `WEB_PORT_80_TCP_ADDR`. Plain processes do not get
    /// them, because programs on a machine often read a name such as `WEB_PORT` as their own setting.
    private void addLink(String service, String protocol, String address, String port) {
        if (setup.isIsolated()) {
            String scheme = protocol.toLowerCase(Locale.ROOT);
            String url = scheme + "://" + address + ":" + port;
            String name = service + "_PORT_" + port + "_" + protocol;
            variables.putIfAbsent(service + "_PORT", url);
            variables.putAll(Map.of(name, url, name + "_PROTO", scheme, name + "_PORT", port, name + "_ADDR", address));
        }
    }

    private void addPorts() {
        setup.ports().forEach((declared, assigned) -> variables.put("PORT_" + declared, assigned.toString()));
        for (JsonNode port : container.path("ports")) {
            String assigned =
                    Integer.toString(setup.actualPort(port.path("containerPort").asInt()));
            variables.putIfAbsent("PORT", assigned);
            if (port.has("name")) {
                variables.put("PORT_" + variableName(port.path("name").asText()), assigned);
            }
        }
    }

    private static String variableName(String name) {
        return name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private void addAll(JsonNode source) throws ContainerException {
        boolean isSecret = source.has("secretRef");
        entries(isSecret, source.path(isSecret ? "secretRef" : "configMapRef"))
                .forEach((key, value) ->
                        put(source.path("prefix").asText("") + key, new String(value, StandardCharsets.UTF_8)));
    }

    private void add(String name, JsonNode variable) throws ContainerException {
        JsonNode source = variable.path("valueFrom");
        boolean isSecret = source.has("secretKeyRef");
        JsonNode reference = source.path(isSecret ? "secretKeyRef" : "configMapKeyRef");
        if (source.isEmpty()) {
            put(name, expand(variable.path("value").asText("")));
        } else if (reference.isMissingNode()) {
            put(name, setup.references().downward(source, container.path("name").asText()));
        } else {
            byte[] value =
                    entries(isSecret, reference).get(reference.path("key").asText());
            if (value != null) {
                put(name, new String(value, StandardCharsets.UTF_8));
            } else if (!reference.path("optional").asBoolean()) {
                throw ContainerException.ofConfiguration(
                        "couldn't find key " + reference.path("key").asText() + " in "
                                + (isSecret ? "Secret " : "ConfigMap ") + Metadata.namespace(setup.pod()) + "/"
                                + reference.path("name").asText());
            }
        }
    }

    private Map<String, byte[]> entries(boolean isSecret, JsonNode reference) throws ContainerException {
        return setup.references()
                .entries(
                        isSecret ? ApiResource.SECRETS : ApiResource.CONFIG_MAPS,
                        reference.path("name").asText(),
                        reference.path("optional").asBoolean());
    }

    /// Sets a variable. If `PORT` is set to a declared `containerPort`, it gets the port that the
    /// node has assigned instead, so that many manifests work unchanged.
    private void put(String name, String value) {
        variables.put(name, name.equals("PORT") ? variables.getOrDefault("PORT_" + value, value) : value);
    }

    /// Replaces `$(NAME)` for each known variable, and `$$` by `$`.
    String expand(String text) throws ContainerException {
        var result = new StringBuilder();
        Matcher reference = REFERENCE.matcher(text);
        while (reference.find()) {
            String value =
                    reference.group(1) == null ? "$" : variables.getOrDefault(reference.group(1), reference.group());
            expandedLength += value.length();
            if (expandedLength > LENGTH_MAX) {
                throw ContainerException.ofConfiguration("references to variables expand to more than 2 MiB");
            }
            reference.appendReplacement(result, Matcher.quoteReplacement(value));
        }
        return reference.appendTail(result).toString();
    }

    List<String> expandAll(JsonNode texts) throws ContainerException {
        List<String> expanded = ObjectJson.texts(texts);
        for (int i = 0; i < expanded.size(); i++) {
            expanded.set(i, expand(expanded.get(i)));
        }
        return expanded;
    }
}
