package io.althing.feature.kubernetes.builtin.table;

import static io.althing.feature.kubernetes.builtin.table.CellTexts.NONE;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.UNSET;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.join;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.labels;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.or;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.selector;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.some;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.AGE;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.NAME;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.column;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.text;
import static io.althing.feature.kubernetes.object.ObjectJson.stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Defines the columns of `kubectl get` for Services, endpoints, Ingresses and NetworkPolicies.
final class NetworkColumns {
    private NetworkColumns() {}

    static void addTo(Map<String, List<KindColumn>> byKind) {
        byKind.put(
                "Service",
                List.of(
                        NAME,
                        text("Type", "/spec/type", ""),
                        text("Cluster-IP", "/spec/clusterIP", NONE),
                        column("External-IP", NetworkColumns::externalAddresses),
                        column("Port(s)", each -> or(join(each.at("/spec/ports"), NetworkColumns::servicePort), NONE)),
                        AGE,
                        column("Selector", each -> labels(each.at("/spec/selector")))
                                .wide()));
        byKind.put("Endpoints", List.of(NAME, column("Endpoints", NetworkColumns::endpoints), AGE));
        byKind.put(
                "EndpointSlice",
                List.of(
                        NAME,
                        text("AddressType", "/addressType", ""),
                        column(
                                "Ports",
                                slice -> some(
                                        stream(slice.path("ports"))
                                                .map(each -> each.path("port")
                                                        .asText(or(
                                                                each.path("name")
                                                                        .asText(""),
                                                                "*")))
                                                .toList(),
                                        UNSET)),
                        column(
                                "Endpoints",
                                slice -> some(
                                        stream(slice.path("endpoints"))
                                                .flatMap(each -> ObjectJson.texts(each.path("addresses")).stream())
                                                .toList(),
                                        UNSET)),
                        AGE));
        byKind.put(
                "Ingress",
                List.of(
                        NAME,
                        text("Class", "/spec/ingressClassName", NONE),
                        column("Hosts", each -> some(each.at("/spec/rules").findValuesAsText("host"), "*")),
                        column("Address", each -> balancers(each).collect(Collectors.joining(","))),
                        column("Ports", each -> each.at("/spec/tls").isEmpty() ? "80" : "80, 443"),
                        AGE));
        byKind.put(
                "NetworkPolicy",
                List.of(NAME, column("Pod-Selector", each -> selector(each.at("/spec/podSelector"))), AGE));
        byKind.put(
                "IngressClass",
                List.of(
                        NAME,
                        text("Controller", "/spec/controller", ""),
                        column("Parameters", each -> parameters(each.at("/spec/parameters"))),
                        AGE));
    }

    private static String servicePort(JsonNode port) {
        return port.path("port").asText() + (port.has("nodePort") ? ":" + port.get("nodePort") : "") + "/"
                + port.path("protocol").asText();
    }

    private static String externalAddresses(JsonNode service) {
        String type = service.at("/spec/type").asText();
        if (type.equals("ExternalName")) {
            return service.at("/spec/externalName").asText();
        }
        String all = Stream.concat(balancers(service), ObjectJson.texts(service.at("/spec/externalIPs")).stream())
                .collect(Collectors.joining(","));
        return or(all, type.equals("LoadBalancer") ? "<pending>" : NONE);
    }

    private static Stream<String> balancers(JsonNode object) {
        return stream(object.at("/status/loadBalancer/ingress"))
                .map(each -> each.path("ip").asText(each.path("hostname").asText("")));
    }

    private static String endpoints(JsonNode endpoints) {
        List<String> shown = new ArrayList<>();
        long count = 0;
        for (JsonNode subset : endpoints.path("subsets")) {
            List<String> ports = subset.path("ports").isEmpty()
                    ? List.of("")
                    : stream(subset.path("ports"))
                            .map(each -> ":" + each.path("port"))
                            .toList();
            count += (long) ports.size() * subset.path("addresses").size();
            for (String port : ports) {
                stream(subset.path("addresses"))
                        .limit(3 - shown.size())
                        .toList()
                        .forEach(each -> shown.add(each.path("ip").asText() + port));
            }
        }
        return endpoints.path("subsets").isEmpty()
                ? NONE
                : String.join(",", shown) + (count > 3 ? " + " + (count - 3) + " more..." : "");
    }

    private static String parameters(JsonNode reference) {
        String group =
                reference.has("apiGroup") ? "." + reference.get("apiGroup").asText() : "";
        return reference.isObject()
                ? reference.path("kind").asText() + group + "/"
                        + reference.path("name").asText()
                : NONE;
    }
}
