package io.althing.protocol.nacos.http;

import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.protocol.nacos.config.NacosConfigs;
import io.althing.protocol.nacos.wire.ClientNames;
import io.althing.store.data.Bytes;
import java.util.List;

/// Reports the client of an HTTP request, and the file or service in its parameters, to the views of
/// who uses what. [FileCalls] reports the files of a long poll.
final class HttpActivity {
    private HttpActivity() {}

    static void reportClient(NacosRoute route, NacosHttpRequest call) {
        RequestActivity activity = call.activity();
        activity.operation(route.method() + " " + route.pattern());
        activity.application(ClientNames.application(name -> call.header(name).isEmpty()
                ? call.parameters().getOrDefault(name, List.of("")).getFirst()
                : call.header(name)));
        // The requests for configuration have the User-Agent of the JDK, and only a number as their version.
        String version = call.header("Client-Version");
        activity.library(
                !version.isEmpty() && Character.isDigit(version.charAt(0)) ? "Nacos-Java-Client:v" + version : version);
    }

    /// Call this after the authentication, because a subscription belongs to the user of that moment.
    static void reportNames(NacosRoute route, NacosHttpRequest call, NacosConfigs configs) {
        try {
            if (route.pattern().contains("/cs/")) {
                addFile(route, call, configs);
            } else if (route.pattern().contains("/ns/")
                    && !call.parameter("serviceName").isEmpty()) {
                addService(route, call);
            }
        } catch (IllegalArgumentException _) {
            // The handler refuses an invalid name, or does not use it.
        }
    }

    private static void addFile(NacosRoute route, NacosHttpRequest call, NacosConfigs configs) {
        if (!call.parameter("dataId").isEmpty()
                && call.parameter("search").isEmpty()
                && !route.pattern().endsWith("/list")
                && !route.pattern().endsWith("/listener")) {
            UseType type = route.method().equals("GET") ? UseType.READ : UseType.WRITE;
            call.activity()
                    .uses(type, NameKind.CONFIG, Bytes.utf8(call.file(configs).path()), false);
        }
    }

    private static void addService(NacosRoute route, NacosHttpRequest call) {
        Bytes name = Bytes.utf8(call.service().registryName());
        if (!call.parameter("udpPort").matches("0*")) {
            // A subscriber names a port for notifications. It gets none, and asks again every few seconds.
            call.activity().polls(NameKind.SERVICE, name, false);
        } else if (route.method().equals("GET")) {
            call.activity().read(NameKind.SERVICE, name);
        } else if (route.method().equals("POST") || route.pattern().endsWith("/beat")) {
            call.activity().uses(UseType.HOLD, NameKind.SERVICE, name, false);
        } else {
            call.activity().write(NameKind.SERVICE, name);
        }
    }
}
