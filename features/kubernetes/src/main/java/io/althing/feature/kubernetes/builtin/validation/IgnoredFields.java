package io.althing.feature.kubernetes.builtin.validation;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.api.ProcessWarnings;
import io.althing.feature.kubernetes.builtin.defaults.KindDefaults;
import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.builtin.field.SchemaWalk;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Creates warnings for the kinds and fields that Althing stores but does not act on. The tables
/// list what does have an effect, so a field that a later version of Kubernetes adds gets a warning
/// without a change here.
public final class IgnoredFields {
    private static final int WARNINGS_MAX = 20;
    private static final String NO_EFFECT = "is stored, but Althing does not act on it";
    private static final String NOT_ENFORCED = "Althing's nodes cannot enforce ";
    private static final String NOT_RUN = ", and run the pods only if the agent has --ignore-protections";

    /// The kinds that cause no general warning: Althing acts on them, or they only hold data in
    /// Kubernetes too.
    private static final Set<String> KINDS = Set.of(
            "Namespace",
            "ConfigMap",
            "Secret",
            "ServiceAccount",
            "Event",
            "Node",
            "Pod",
            "PodTemplate",
            "Service",
            "Endpoints",
            "EndpointSlice",
            "Lease",
            "ReplicaSet",
            "ReplicationController",
            "Deployment",
            "ControllerRevision",
            "StatefulSet",
            "DaemonSet",
            "PersistentVolumeClaim",
            "PersistentVolume",
            "StorageClass",
            "Job",
            "CronJob",
            "Role",
            "RoleBinding",
            "ClusterRole",
            "ClusterRoleBinding",
            "MutatingWebhookConfiguration",
            "ValidatingWebhookConfiguration",
            "ValidatingAdmissionPolicy",
            "ValidatingAdmissionPolicyBinding",
            "LimitRange",
            "ResourceQuota",
            "PriorityClass",
            "PodDisruptionBudget");

    /// The fields that a node cannot enforce, grouped by schema definition. A node refuses to run a
    /// pod that sets one of them, and the warning announces that.
    private static final Map<String, Set<String>> REFUSED_BY_NODES = Map.ofEntries(
            fields("PodSpec", "hostUsers runtimeClassName"),
            fields("PodSecurityContext", "seccompProfile appArmorProfile seLinuxOptions sysctls"),
            fields("SecurityContext", "seccompProfile appArmorProfile seLinuxOptions readOnlyRootFilesystem"),
            fields("ResourceRequirements", "limits"),
            fields("EmptyDirVolumeSource", "medium sizeLimit"),
            fields("ContainerPort", "hostIP"));

    /// The fields that only a node with `--containers` acts on.
    private static final Set<String> FOR_CONTAINERS = Set.of(
            "limits",
            "medium",
            "sizeLimit",
            "sysctls",
            "dnsPolicy",
            "dnsConfig",
            "terminationMessagePath",
            "seccompProfile",
            "readOnlyRootFilesystem",
            "privileged",
            "hostPID",
            "hostIPC",
            "imagePullSecrets");

    /// The fields that Althing acts on, grouped by schema definition. In a definition that is not
    /// listed, all fields have an effect.
    private static final Map<String, Set<String>> ACTED_ON = Map.ofEntries(
            fields(
                    "PodSpec",
                    "containers initContainers volumes restartPolicy terminationGracePeriodSeconds "
                            + "hostname activeDeadlineSeconds hostNetwork readinessGates enableServiceLinks "
                            + "nodeName nodeSelector affinity tolerations topologySpreadConstraints schedulerName "
                            + "schedulingGates priority priorityClassName overhead securityContext resources "
                            + "subdomain hostAliases serviceAccountName automountServiceAccountToken"),
            fields(
                    "PodSecurityContext",
                    "runAsUser runAsGroup runAsNonRoot fsGroup supplementalGroups supplementalGroupsPolicy"),
            fields("SecurityContext", "runAsUser runAsGroup runAsNonRoot allowPrivilegeEscalation capabilities"),
            fields(
                    "Container",
                    "name image command args workingDir env envFrom ports resources volumeMounts "
                            + "lifecycle startupProbe readinessProbe livenessProbe restartPolicy "
                            + "terminationMessagePolicy securityContext"),
            fields("ContainerPort", "name containerPort hostPort"),
            fields("EnvVarSource", "fieldRef resourceFieldRef configMapKeyRef secretKeyRef"),
            fields("ResourceRequirements", "requests"),
            fields("VolumeMount", "name mountPath subPath subPathExpr readOnly"),
            fields(
                    "Probe",
                    "exec grpc httpGet tcpSocket initialDelaySeconds timeoutSeconds periodSeconds "
                            + "successThreshold failureThreshold"),
            fields("Lifecycle", "postStart preStop"),
            fields("LifecycleHandler", "exec httpGet sleep"),
            fields("Volume", "name configMap secret emptyDir downwardAPI projected hostPath persistentVolumeClaim"),
            fields("EmptyDirVolumeSource", ""),
            fields("VolumeProjection", "configMap secret downwardAPI serviceAccountToken"),
            fields(
                    "ServiceSpec",
                    "type clusterIP clusterIPs selector ports externalName publishNotReadyAddresses "
                            + "sessionAffinity sessionAffinityConfig internalTrafficPolicy externalTrafficPolicy "
                            + "loadBalancerSourceRanges"),
            fields("ServicePort", "name port targetPort nodePort appProtocol"),
            fields("ServiceAccount", "apiVersion kind metadata automountServiceAccountToken"),
            fields("discovery.Endpoint", "addresses conditions hostname nodeName targetRef zone"),
            fields("policy.PodDisruptionBudgetSpec", "selector minAvailable maxUnavailable unhealthyPodEvictionPolicy"),
            fields("NodeSpec", "taints unschedulable providerID"),
            fields(
                    "batch.JobSpec",
                    "template selector manualSelector parallelism completions completionMode suspend "
                            + "backoffLimit activeDeadlineSeconds ttlSecondsAfterFinished podFailurePolicy "
                            + "podReplacementPolicy managedBy backoffLimitPerIndex maxFailedIndexes successPolicy"),
            fields("apps.RollingUpdateStatefulSetStrategy", "partition"),
            fields(
                    "PersistentVolumeClaimSpec",
                    "accessModes resources selector storageClassName volumeMode volumeName"),
            fields(
                    "PersistentVolumeSpec",
                    "accessModes capacity claimRef hostPath local nodeAffinity persistentVolumeReclaimPolicy "
                            + "storageClassName"),
            fields("storage.StorageClass", "apiVersion kind metadata provisioner reclaimPolicy volumeBindingMode"));

    /// For each field name, the JSON values that cause no warning. Either the server sets these
    /// values by default, or they request what Althing does anyway.
    private static final Map<String, Set<String>> HARMLESS = Map.ofEntries(
            fields("preemptionPolicy", "\"PreemptLowerPriority\" \"Never\""),
            fields("imagePullPolicy", "\"Always\" \"IfNotPresent\" \"Never\""),
            fields("hostUsers", "true"),
            fields("privileged", "false"),
            fields("readOnlyRootFilesystem", "false"),
            fields("protocol", "\"TCP\""),
            fields("ipFamilies", "[\"IPv4\"]"),
            fields("ipFamilyPolicy", "\"SingleStack\" \"PreferDualStack\""),
            fields("allocateLoadBalancerNodePorts", "true"));

    private IgnoredFields() {}

    private static Map.Entry<String, Set<String>> fields(String key, String words) {
        return Map.entry(key, Set.of(words.split(" ", -1)));
    }

    /// Returns the warnings for a write. An update gets warnings only for the fields that it
    /// changes.
    ///
    /// @param old the object before the write; null for a creation
    public static List<String> warnings(TypeSchema schema, JsonNode object, @Nullable JsonNode old) {
        String kind = object.path("kind").asText();
        ObjectField root = ObjectField.root(object, old);
        if (!KINDS.contains(kind)) {
            boolean isNew = root.names().stream().anyMatch(each -> !each.equals("metadata") && isNew(root.get(each)));
            if (isNew && kind.equals("NetworkPolicy")) {
                return List.of(NOT_ENFORCED + "a NetworkPolicy. They stop the pods that it restricts" + NOT_RUN);
            }
            return isNew
                    ? List.of(
                            "this " + kind + " " + NO_EFFECT + "; it has an effect only if you run a controller for it")
                    : List.of();
        }
        List<String> warnings = new ArrayList<>();
        SchemaWalk.walk(schema, root, (definition, _, part) -> {
            warnOfValues(definition, part, warnings);
            Set<String> actedOn = ACTED_ON.get(definition);
            if (actedOn == null) {
                return field -> !field.equals("status") && !field.equals("metadata");
            }
            for (String name : part.names()) {
                if (!actedOn.contains(name)
                        && isNew(part.get(name))
                        && !isHarmless(definition, name, part.get(name).node())) {
                    warnings.add(part.get(name).path() + ": " + effectOf(definition, name));
                }
            }
            return actedOn::contains;
        });
        if (warnings.size() <= WARNINGS_MAX) {
            return warnings;
        }
        String rest = warnings.size() - WARNINGS_MAX + " more fields have no effect";
        return Stream.concat(warnings.stream().limit(WARNINGS_MAX), Stream.of(rest))
                .toList();
    }

    private static String effectOf(String definition, String name) {
        boolean isRefused = REFUSED_BY_NODES.getOrDefault(definition, Set.of()).contains(name);
        if (FOR_CONTAINERS.contains(name) && !definition.equals("ServiceAccount")) {
            return ProcessWarnings.SUBJECT + " " + (isRefused ? "cannot enforce this" + NOT_RUN : "ignore this");
        }
        if (name.equals("seLinuxOptions")) {
            return NOT_ENFORCED + "this. Nodes with --containers on a machine without SELinux ignore it,"
                    + " and other nodes run the pods only with --ignore-protections";
        }
        return isRefused ? NOT_ENFORCED + "this" + NOT_RUN : "the field " + NO_EFFECT;
    }

    private static void warnOfValues(String definition, ObjectField part, List<String> warnings) {
        if (definition.equals("Container") && !part.get("command").isSet() && isNew(part.get("image"))) {
            warnings.add(part.get("image").path() + ": " + ProcessWarnings.SUBJECT
                    + " run no images; for them, set `command`"
                    + (part.get("args").isSet() ? ", which `kubectl run` does with --command" : ""));
        } else if (definition.equals("ServiceSpec") && part.get("type").is("LoadBalancer") && isNew(part.get("type"))) {
            warnings.add(part.get("type").path()
                    + ": the Service gets an address only from nodes whose --load-balancer-ports allow its ports");
        } else if (definition.equals("PodSpec")
                && part.get("ephemeralContainers").isChanged()) {
            warnings.add(part.get("ephemeralContainers").path() + ": Althing's nodes do not start ephemeral containers,"
                    + " so do not wait for this one; use `kubectl exec`, or `kubectl debug --copy-to`");
        } else if (definition.equals("Secret")
                && part.get("type").is("kubernetes.io/service-account-token")
                && !part.isUpdate()) {
            warnings.add("type: Althing puts no token into this Secret; use `kubectl create token`");
        }
    }

    private static boolean isNew(ObjectField field) {
        return !field.isUpdate() || field.isChanged();
    }

    private static boolean isHarmless(String definition, String field, JsonNode value) {
        return (value.isContainerNode() && value.isEmpty())
                || field.equals("serviceAccount")
                || field.equals("ephemeralContainers")
                || KindDefaults.isDefault(definition, field, value)
                || (HARMLESS.containsKey(field) && HARMLESS.get(field).contains(value.toString()));
    }
}
