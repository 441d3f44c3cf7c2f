package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/// Identifies one API version of a kind, with the names that URL paths and discovery use.
///
/// @param group the API group; empty for the core group
public record ApiResource(String group, String version, String plural, String kind, boolean isNamespaced) {
    public static final ApiResource NAMESPACES = new ApiResource("", "v1", "namespaces", "Namespace", false);
    public static final ApiResource NODES = new ApiResource("", "v1", "nodes", "Node", false);
    public static final ApiResource PODS = new ApiResource("", "v1", "pods", "Pod", true);
    public static final ApiResource SERVICES = new ApiResource("", "v1", "services", "Service", true);
    public static final ApiResource CONFIG_MAPS = new ApiResource("", "v1", "configmaps", "ConfigMap", true);
    public static final ApiResource SECRETS = new ApiResource("", "v1", "secrets", "Secret", true);
    public static final ApiResource SERVICE_ACCOUNTS =
            new ApiResource("", "v1", "serviceaccounts", "ServiceAccount", true);
    public static final ApiResource EVENTS = new ApiResource("", "v1", "events", "Event", true);
    public static final ApiResource DEPLOYMENTS = new ApiResource("apps", "v1", "deployments", "Deployment", true);
    public static final ApiResource REPLICA_SETS = new ApiResource("apps", "v1", "replicasets", "ReplicaSet", true);
    public static final ApiResource REPLICATION_CONTROLLERS =
            new ApiResource("", "v1", "replicationcontrollers", "ReplicationController", true);
    public static final ApiResource RESOURCE_QUOTAS =
            new ApiResource("", "v1", "resourcequotas", "ResourceQuota", true);
    public static final ApiResource DISRUPTION_BUDGETS =
            new ApiResource("policy", "v1", "poddisruptionbudgets", "PodDisruptionBudget", true);
    public static final ApiResource STATEFUL_SETS = new ApiResource("apps", "v1", "statefulsets", "StatefulSet", true);
    public static final ApiResource DAEMON_SETS = new ApiResource("apps", "v1", "daemonsets", "DaemonSet", true);
    public static final ApiResource CONTROLLER_REVISIONS =
            new ApiResource("apps", "v1", "controllerrevisions", "ControllerRevision", true);
    public static final ApiResource VOLUME_CLAIMS =
            new ApiResource("", "v1", "persistentvolumeclaims", "PersistentVolumeClaim", true);
    public static final ApiResource VOLUMES = new ApiResource("", "v1", "persistentvolumes", "PersistentVolume", false);
    public static final ApiResource STORAGE_CLASSES =
            new ApiResource("storage.k8s.io", "v1", "storageclasses", "StorageClass", false);
    public static final ApiResource JOBS = new ApiResource("batch", "v1", "jobs", "Job", true);
    public static final ApiResource CRON_JOBS = new ApiResource("batch", "v1", "cronjobs", "CronJob", true);
    public static final ApiResource LEASES = new ApiResource("coordination.k8s.io", "v1", "leases", "Lease", true);
    public static final ApiResource ENDPOINT_SLICES =
            new ApiResource("discovery.k8s.io", "v1", "endpointslices", "EndpointSlice", true);
    public static final ApiResource NETWORK_POLICIES =
            new ApiResource("networking.k8s.io", "v1", "networkpolicies", "NetworkPolicy", true);
    public static final ApiResource SIGNING_REQUESTS = new ApiResource(
            "certificates.k8s.io", "v1", "certificatesigningrequests", "CertificateSigningRequest", false);
    public static final ApiResource DEFINITIONS = new ApiResource(
            "apiextensions.k8s.io", "v1", "customresourcedefinitions", "CustomResourceDefinition", false);

    /// Returns the group and the version, such as `apps/v1`, or only the version in the core group.
    public String apiVersion() {
        return group.isEmpty() ? version : group + "/" + version;
    }

    /// Returns the plural with its group, such as `deployments.apps`. Error messages name a
    /// resource in this form.
    public String qualifiedPlural() {
        return group.isEmpty() ? plural : plural + "." + group;
    }

    /// Returns the key of an object of this kind. The namespace is ignored for a cluster-scoped
    /// kind.
    public ObjectKey key(String namespace, String name) {
        return new ObjectKey(group, plural, isNamespaced ? namespace : "", name);
    }

    public boolean isKindOf(ObjectKey key) {
        return plural.equals(key.plural()) && group.equals(key.group());
    }

    public ObjectKey keyOf(JsonNode object) {
        return key(Metadata.namespace(object), Metadata.name(object));
    }

    /// Returns a new object of this kind that has only its type, its name and its namespace.
    public ObjectNode newObject(String namespace, String name) {
        ObjectNode object = ObjectJson.object().put("apiVersion", apiVersion()).put("kind", kind);
        ObjectNode metadata = Metadata.of(object).put("name", name);
        if (isNamespaced) {
            metadata.put("namespace", namespace);
        }
        return object;
    }
}
