package io.althing.feature.kubernetes.builtin.table;

import static io.althing.feature.kubernetes.builtin.table.CellTexts.NONE;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.UNKNOWN;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.UNSET;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.holds;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.join;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.or;
import static io.althing.feature.kubernetes.builtin.table.CellTexts.since;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.AGE;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.NAME;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.column;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.flag;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.number;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.size;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.text;
import static io.althing.feature.kubernetes.builtin.table.KindColumn.timed;
import static io.althing.feature.kubernetes.object.ObjectJson.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Defines the columns of `kubectl get` for each built-in kind.
public final class KindColumns {
    private static final List<KindColumn> PLAIN =
            List.of(NAME, text("Created At", "/metadata/creationTimestamp", "").typed("date"));
    private static final Map<String, List<KindColumn>> BY_KIND = new TreeMap<>();

    static {
        WorkloadColumns.addTo(BY_KIND);
        NetworkColumns.addTo(BY_KIND);
        addCore();
        addPolicies();
        addStorage();
        addDrivers();
    }

    private KindColumns() {}

    public static List<KindColumn> of(String kind) {
        return BY_KIND.getOrDefault(kind, PLAIN);
    }

    private static void add(String kind, KindColumn... columns) {
        BY_KIND.put(kind, List.of(columns));
    }

    private static void addCore() {
        add("Namespace", NAME, text("Status", "/status/phase", ""), AGE);
        add(
                "ConfigMap",
                NAME,
                column(
                        "Data",
                        each -> (long) each.path("data").size()
                                + each.path("binaryData").size()),
                AGE);
        add("Secret", NAME, text("Type", "/type", ""), size("Data", "/data"), AGE);
        add("ServiceAccount", NAME, size("Secrets", "/secrets"), AGE);
        add("Lease", NAME, text("Holder", "/spec/holderIdentity", ""), AGE);
        add(
                "Node",
                NAME,
                column("Status", KindColumns::nodeStatus),
                column("Roles", KindColumns::roles),
                AGE,
                text("Version", "/status/nodeInfo/kubeletVersion", ""),
                nodeAddress("Internal-IP", "InternalIP"),
                nodeAddress("External-IP", "ExternalIP"),
                text("OS-Image", "/status/nodeInfo/osImage", UNKNOWN).wide(),
                text("Kernel-Version", "/status/nodeInfo/kernelVersion", UNKNOWN)
                        .wide(),
                text("Container-Runtime", "/status/nodeInfo/containerRuntimeVersion", UNKNOWN)
                        .wide());
        add(
                "Event",
                timed(
                        "Last Seen",
                        (each, now) -> since(
                                first(
                                        each,
                                        "/series/lastObservedTime",
                                        "/lastTimestamp",
                                        "/firstTimestamp",
                                        "/eventTime"),
                                now)),
                text("Type", "/type", ""),
                text("Reason", "/reason", ""),
                column("Object", each -> kindAndName(each.path("involvedObject"))),
                text("Subobject", "/involvedObject/fieldPath", "").wide(),
                column("Source", KindColumns::eventSource).wide(),
                column("Message", each -> each.path("message").asText("").strip()),
                timed("First Seen", (each, now) -> since(first(each, "/firstTimestamp", "/eventTime"), now))
                        .wide(),
                column("Count", each -> first(each, "/series/count", "/count").asLong(1))
                        .wide(),
                NAME.wide());
    }

    private static String signingState(JsonNode request) {
        return Stream.of("Denied", "Approved")
                        .filter(each -> CellTexts.holds(request, each))
                        .findFirst()
                        .orElse("Pending")
                + (CellTexts.holds(request, "Failed") ? ",Failed" : "")
                + (request.path("status").has("certificate") ? ",Issued" : "");
    }

    private static void addPolicies() {
        for (String kind : List.of("RoleBinding", "ClusterRoleBinding")) {
            add(
                    kind,
                    NAME,
                    column(
                            "Role",
                            each -> each.at("/roleRef/kind").asText() + "/"
                                    + each.at("/roleRef/name").asText()),
                    AGE,
                    subjects("User"),
                    subjects("Group"),
                    subjects("ServiceAccount"));
        }
        for (String kind : List.of("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration")) {
            add(kind, NAME, size("Webhooks", "/webhooks").typed("integer"), AGE);
        }
        add(
                "ResourceQuota",
                NAME,
                column("Request", each -> quotas(each, false)),
                column("Limit", each -> quotas(each, true)),
                AGE);
        add(
                "PodDisruptionBudget",
                NAME,
                text("Min Available", "/spec/minAvailable", "N/A"),
                text("Max Unavailable", "/spec/maxUnavailable", "N/A"),
                number("Allowed Disruptions", "/status/disruptionsAllowed"),
                AGE);
        add(
                "PriorityClass",
                NAME,
                number("Value", "/value"),
                flag("Global-Default", "/globalDefault"),
                AGE,
                text("PreemptionPolicy", "/preemptionPolicy", ""));
        add(
                "CertificateSigningRequest",
                NAME,
                AGE,
                text("SignerName", "/spec/signerName", CellTexts.NONE),
                text("Requestor", "/spec/username", ""),
                column(
                        "RequestedDuration",
                        each -> each.at("/spec/expirationSeconds").isNumber()
                                ? CellTexts.duration(1000
                                        * each.at("/spec/expirationSeconds").asLong())
                                : CellTexts.NONE),
                column("Condition", KindColumns::signingState));
        add("RuntimeClass", NAME, text("Handler", "/handler", ""), AGE);
        add("DeviceClass", NAME, AGE);
        add("ResourceClaimTemplate", NAME, AGE);
    }

    private static void addStorage() {
        KindColumn attributes = text("VolumeAttributesClass", "/spec/volumeAttributesClassName", UNSET);
        KindColumn storageClass = text("StorageClass", "/spec/storageClassName", "");
        KindColumn mode = text("VolumeMode", "/spec/volumeMode", UNSET).wide();
        KindColumn phase = column(
                "Status",
                each -> Metadata.isDeleting(each)
                        ? "Terminating"
                        : each.at("/status/phase").asText());
        add(
                "PersistentVolume",
                NAME,
                text("Capacity", "/spec/capacity/storage", "0"),
                accessModes("/spec/accessModes"),
                text("Reclaim Policy", "/spec/persistentVolumeReclaimPolicy", ""),
                phase,
                column(
                        "Claim",
                        each -> each.at("/spec/claimRef").isObject()
                                ? namespaceAndName(each.at("/spec/claimRef"))
                                : ""),
                storageClass,
                attributes,
                text("Reason", "/status/reason", ""),
                AGE,
                mode);
        add(
                "PersistentVolumeClaim",
                NAME,
                phase,
                text("Volume", "/spec/volumeName", ""),
                text("Capacity", "/status/capacity/storage", ""),
                accessModes("/status/accessModes"),
                storageClass,
                attributes,
                AGE,
                mode);
        add(
                "StorageClass",
                NAME,
                text("Provisioner", "/provisioner", ""),
                text("ReclaimPolicy", "/reclaimPolicy", ""),
                text("VolumeBindingMode", "/volumeBindingMode", ""),
                flag("AllowVolumeExpansion", "/allowVolumeExpansion").typed("string"),
                AGE);
    }

    private static void addDrivers() {
        add(
                "CSIDriver",
                NAME,
                flag("AttachRequired", "/spec/attachRequired"),
                flag("PodInfoOnMount", "/spec/podInfoOnMount"),
                flag("StorageCapacity", "/spec/storageCapacity"),
                column(
                        "TokenRequests",
                        driver -> or(
                                join(
                                        driver.at("/spec/tokenRequests"),
                                        each -> each.path("audience").asText()),
                                UNSET)),
                flag("RequiresRepublish", "/spec/requiresRepublish"),
                column("Modes", each -> join(each.at("/spec/volumeLifecycleModes"), JsonNode::asText)),
                AGE);
        add("CSINode", NAME, size("Drivers", "/spec/drivers").typed("integer"), AGE);
        add("VolumeAttributesClass", NAME, text("DriverName", "/driverName", ""), AGE);
    }

    private static JsonNode first(JsonNode object, String... pointers) {
        return Stream.of(pointers)
                .map(object::at)
                .filter(ObjectField::isSet)
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    private static String kindAndName(JsonNode reference) {
        return reference.path("kind").asText("").toLowerCase(Locale.ROOT)
                + (reference.has("name") ? "/" + reference.path("name").asText() : "");
    }

    private static String namespaceAndName(JsonNode reference) {
        return reference.path("namespace").asText("") + "/"
                + reference.path("name").asText("");
    }

    private static String eventSource(JsonNode event) {
        String instance = first(event, "/source/host", "/reportingInstance").asText("");
        return first(event, "/source/component", "/reportingComponent").asText("")
                + (instance.isEmpty() ? "" : ", " + instance);
    }

    private static String nodeStatus(JsonNode node) {
        String status = CellTexts.condition(node, "Ready").isMissingNode()
                ? "Unknown"
                : holds(node, "Ready") ? "Ready" : "NotReady";
        return node.at("/spec/unschedulable").asBoolean() ? status + ",SchedulingDisabled" : status;
    }

    private static String roles(JsonNode node) {
        String prefix = "node-role.kubernetes.io/";
        return or(
                Metadata.labels(node).entrySet().stream()
                        .map(each -> each.getKey().startsWith(prefix)
                                ? each.getKey().substring(prefix.length())
                                : each.getKey().equals("kubernetes.io/role") ? each.getValue() : "")
                        .filter(each -> !each.isEmpty())
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(",")),
                NONE);
    }

    private static KindColumn nodeAddress(String name, String type) {
        return column(
                        name,
                        node -> stream(node.at("/status/addresses"))
                                .filter(each -> each.path("type").asText().equals(type))
                                .map(each -> each.path("address").asText())
                                .findFirst()
                                .orElse(NONE))
                .wide();
    }

    private static KindColumn subjects(String kind) {
        return column(
                        kind + "s",
                        binding -> stream(binding.path("subjects"))
                                .filter(each -> each.path("kind").asText().equals(kind))
                                .map(each -> kind.equals("ServiceAccount")
                                        ? namespaceAndName(each)
                                        : each.path("name").asText())
                                .collect(Collectors.joining(", ")))
                .wide();
    }

    private static String quotas(JsonNode quota, boolean areLimits) {
        return ObjectJson.textMap(quota.at("/status/hard")).entrySet().stream()
                .filter(each -> each.getKey().startsWith("limits.") == areLimits)
                .map(each -> each.getKey() + ": "
                        + quota.at("/status/used").path(each.getKey()).asText("0") + "/" + each.getValue())
                .collect(Collectors.joining(", "));
    }

    private static KindColumn accessModes(String pointer) {
        return column(
                "Access Modes",
                object -> join(
                        object.at(pointer),
                        each -> each.asText().replace("Many", "X").replaceAll("[a-z]", "")));
    }
}
