package io.althing.protocol.nacos.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alibaba.nacos.api.model.v2.ErrorCode;
import com.alibaba.nacos.api.model.v2.Result;
import com.alibaba.nacos.api.naming.NamingResponseCode;
import com.alibaba.nacos.api.naming.pojo.Instance;
import io.althing.platform.expansion.Expansion;
import io.althing.platform.settings.ListenUrl;
import io.althing.protocol.nacos.naming.InstanceUpdate;
import io.althing.protocol.nacos.naming.Naming;
import io.althing.protocol.nacos.wire.Messages;
import io.althing.store.auth.Caller;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Handles the HTTP calls that register, update, remove and read single instances, and their
/// heartbeats.
record InstanceCalls(Naming naming) {
    private static final String V1 = "/v1/ns/instance";
    private static final String V2 = "/v2/ns/instance";
    private static final String V3 = "/v3/admin/ns/instance";
    private static final String V3_CLIENT = "/v3/client/ns/instance";

    /// The description of an instance that early versions of the client send with each heartbeat.
    private record Beat(
            @Nullable String ip,
            int port,
            @Nullable String cluster,
            @Nullable Double weight,
            @Nullable Map<String, String> metadata) {}

    List<NacosRoute> all() {
        return NacosRoute.all(List.of(
                NacosRoute.of("POST", this::register, V1, V2, V3, V3_CLIENT),
                NacosRoute.of("DELETE", this::deregister, V1, V2, V3, V3_CLIENT),
                NacosRoute.of("PUT", this::update, V1, V2, V3, V3 + "/partial"),
                NacosRoute.of("PATCH", this::update, V1, V2),
                NacosRoute.of("GET", this::describe, V1, V2, V3),
                NacosRoute.of("PUT", this::beat, V1 + "/beat", V2 + "/beat"),
                NacosRoute.of(
                        "PUT",
                        this::setHealth,
                        "/v1/ns/health/instance",
                        "/v2/ns/health/instance",
                        "/v3/admin/ns/health/instance")));
    }

    /// Returns an instance with only its identifying fields set: IP address, port and cluster.
    private static Instance address(NacosHttpRequest call) {
        var instance = new Instance();
        instance.setIp(call.parameter("ip"));
        instance.setPort((int) call.number("port", 0, ListenUrl.PORT_MAX));
        instance.setClusterName(call.parameter("clusterName", "cluster"));
        return instance;
    }

    private static InstanceUpdate fields(NacosHttpRequest call) {
        String weight = call.parameter("weight");
        if (!weight.matches("|[0-9]{1,5}(\\.[0-9]{0,20})?([eE]-[0-9]{1,3})?")) {
            throw new IllegalArgumentException("weight must be a number from 0 to 65,535");
        }
        String enabled = call.parameter("enabled").isEmpty() ? "enable" : "enabled";
        return new InstanceUpdate(
                weight.isEmpty() ? null : Double.valueOf(weight),
                metadata(call.parameter("metadata")),
                call.parameter(enabled).isEmpty() ? null : call.isSet(enabled),
                call.parameter("healthy").isEmpty() ? null : call.isSet("healthy"));
    }

    /// Parses the metadata parameter of a request.
    ///
    /// @param text a JSON object, or comma-separated `name=value` pairs
    private static Map<String, String> metadata(String text) {
        Map<String, String> metadata = new TreeMap<>();
        if (text.stripLeading().startsWith("{")) {
            Map<?, ?> given = Messages.read(text, Map.class);
            given.forEach((name, value) -> metadata.put(
                    name.toString(), value instanceof String plain ? plain : new String(Messages.json(value), UTF_8)));
        } else if (!text.isBlank() && !text.equals("null")) {
            for (String pair : Expansion.splitAtCommas(text)) {
                String[] parts = pair.split("=", 2);
                if (parts.length < 2) {
                    throw new IllegalArgumentException("metadata must be a JSON object, or name=value,name=value");
                }
                metadata.put(parts[0], parts[1]);
            }
        }
        return metadata;
    }

    private CompletableFuture<NacosHttpResponse> register(NacosHttpRequest call, Caller caller) {
        Instance instance = address(call);
        if (call.isSet("heartBeat")) {
            return naming.renew(caller, call.service(), instance)
                    .thenApply(known -> known.isPresent()
                            ? call.done("ok")
                            : NacosHttpResponse.json(new Result<>(
                                    ErrorCode.INSTANCE_NOT_FOUND.getCode(), "register the instance again", "")));
        }
        fields(call).applyTo(instance);
        instance.setEphemeral(call.parameter("ephemeral").isEmpty() || call.isSet("ephemeral"));
        return naming.register(caller, call.service(), instance).thenApply(_ -> call.done("ok"));
    }

    private CompletableFuture<NacosHttpResponse> deregister(NacosHttpRequest call, Caller caller) {
        return naming.deregister(caller, call.service(), address(call)).thenApply(_ -> call.done("ok"));
    }

    private CompletableFuture<NacosHttpResponse> update(NacosHttpRequest call, Caller caller) {
        return naming.update(caller, call.service(), address(call), fields(call))
                .thenApply(_ -> call.done("ok"));
    }

    private CompletableFuture<NacosHttpResponse> setHealth(NacosHttpRequest call, Caller caller) {
        if (call.parameter("healthy").isEmpty()) {
            throw new IllegalArgumentException("the parameter healthy must be true or false");
        }
        var update = new InstanceUpdate(null, Map.of(), null, call.isSet("healthy"));
        return naming.update(caller, call.service(), address(call), update).thenApply(_ -> call.done("ok"));
    }

    private CompletableFuture<NacosHttpResponse> describe(NacosHttpRequest call, Caller caller) {
        return naming.instance(caller, call.service(), address(call)).thenApply(instance -> {
            Map<Object, Object> fields = new TreeMap<>();
            Map<?, ?> all = Messages.read(new String(Messages.json(instance), UTF_8), Map.class);
            fields.putAll(all);
            fields.put("service", instance.getServiceName());
            return call.respond(fields);
        });
    }

    /// Handles a heartbeat. If the instance is gone and the heartbeat describes it fully, the
    /// instance is registered again. The response tells clients to always send the full
    /// description.
    private CompletableFuture<NacosHttpResponse> beat(NacosHttpRequest call, Caller caller) {
        String described = call.parameter("beat");
        Instance instance = described.isEmpty() ? address(call) : instance(Messages.read(described, Beat.class));
        return naming.renew(caller, call.service(), instance)
                .thenCompose(known -> known.isPresent() || described.isEmpty()
                        ? CompletableFuture.completedFuture(known)
                        : naming.register(caller, call.service(), instance).thenApply(_ -> Optional.of(instance)))
                .thenApply(known -> NacosHttpResponse.json(Map.of(
                        "code",
                        known.isPresent() ? NamingResponseCode.OK : NamingResponseCode.RESOURCE_NOT_FOUND,
                        "clientBeatInterval",
                        (described.isEmpty() ? known.orElse(instance) : instance).getInstanceHeartBeatInterval(),
                        "lightBeatEnabled",
                        false)));
    }

    private static Instance instance(Beat beat) {
        var instance = new Instance();
        instance.setIp(beat.ip());
        instance.setPort(beat.port());
        instance.setClusterName(beat.cluster());
        new InstanceUpdate(beat.weight(), Objects.requireNonNullElse(beat.metadata(), Map.of()), null, null)
                .applyTo(instance);
        return instance;
    }
}
