package io.althing.feature.kubernetes.rbac;

import static io.althing.feature.kubernetes.rbac.PolicyRules.rule;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Defines the ClusterRoles that are created when the API is first used. `view`, `edit` and `admin`
/// are meant to be bound in one namespace, and grant the same as in Kubernetes.
public final class DefaultRoles {
    static final String READ = "get list watch";
    static final String WRITE = "create update patch delete deletecollection";

    private static final String AGGREGATE_TO = Authorization.GROUP + "/aggregate-to-";

    private DefaultRoles() {}

    /// Returns new objects of the kind [Authorization#CLUSTER_ROLES].
    public static List<ObjectNode> all() {
        List<JsonNode> edit = Stream.concat(view().stream(), editing().stream()).toList();
        List<JsonNode> admin = new ArrayList<>(edit);
        admin.add(rule(READ + " " + WRITE, Authorization.GROUP, "roles rolebindings"));
        admin.add(rule("create", "authorization.k8s.io", "localsubjectaccessreviews"));
        return List.of(
                role("cluster-admin", everything()),
                aggregating("admin", "", admin),
                aggregating("edit", "admin", edit),
                aggregating("view", "edit", view()),
                role(
                        "system:auth-delegator",
                        List.of(
                                rule("create", "authentication.k8s.io", "tokenreviews"),
                                rule("create", "authorization.k8s.io", "subjectaccessreviews"))),
                role("system:node", node()));
    }

    static List<JsonNode> everything() {
        return List.of(rule("*", "*", "*"), paths("*", "*"));
    }

    static ObjectNode paths(String verb, String paths) {
        ObjectNode rule = ObjectJson.object();
        rule.putArray("verbs").add(verb);
        Stream.of(paths.split(" ")).forEach(rule.putArray("nonResourceURLs")::add);
        return rule;
    }

    private static List<JsonNode> view() {
        return List.of(
                rule(
                        READ,
                        "",
                        "bindings configmaps endpoints events limitranges namespaces namespaces/status "
                                + "persistentvolumeclaims persistentvolumeclaims/status pods pods/log pods/status"
                                + " replicationcontrollers replicationcontrollers/scale "
                                + "replicationcontrollers/status resourcequotas resourcequotas/status "
                                + "serviceaccounts services services/status"),
                rule(
                        READ,
                        "apps",
                        "controllerrevisions daemonsets daemonsets/status deployments deployments/scale "
                                + "deployments/status replicasets replicasets/scale replicasets/status statefulsets"
                                + " statefulsets/scale statefulsets/status"),
                rule(READ, "autoscaling", "horizontalpodautoscalers horizontalpodautoscalers/status"),
                rule(READ, "batch", "cronjobs cronjobs/status jobs jobs/status"),
                rule(READ, "discovery.k8s.io", "endpointslices"),
                rule(READ, "events.k8s.io", "events"),
                rule(READ, "networking.k8s.io", "ingresses ingresses/status networkpolicies"),
                rule(READ, "policy", "poddisruptionbudgets poddisruptionbudgets/status"));
    }

    private static List<JsonNode> editing() {
        return List.of(
                rule(READ, "", "secrets"),
                rule(READ + " " + WRITE, "", "pods/proxy services/proxy"),
                rule("impersonate", "", "serviceaccounts"),
                rule("create", "", "pods/eviction pods/exec pods/portforward serviceaccounts/token"),
                rule(
                        WRITE,
                        "",
                        "configmaps events persistentvolumeclaims pods replicationcontrollers "
                                + "replicationcontrollers/scale secrets serviceaccounts services"),
                rule(
                        WRITE,
                        "apps",
                        "daemonsets deployments deployments/scale replicasets "
                                + "replicasets/scale statefulsets statefulsets/scale"),
                rule(WRITE, "autoscaling", "horizontalpodautoscalers"),
                rule(WRITE, "batch", "cronjobs jobs"),
                rule(READ + " " + WRITE, "coordination.k8s.io", "leases"),
                rule(WRITE, "events.k8s.io", "events"),
                rule(WRITE, "networking.k8s.io", "ingresses networkpolicies"),
                rule(WRITE, "policy", "poddisruptionbudgets"));
    }

    /// Returns the rules that all agents of nodes share. [NodePermissions] adds what concerns only
    /// one node.
    private static List<JsonNode> node() {
        return List.of(
                rule(NodePermissions.VERB, "", "nodes"),
                rule("create update patch", "", "events"),
                rule(READ, "", "persistentvolumes pods services"),
                rule(READ, "networking.k8s.io", "networkpolicies"),
                rule(READ, "discovery.k8s.io", "endpointslices"));
    }

    private static ObjectNode role(String name, List<JsonNode> rules) {
        ObjectNode role = Authorization.CLUSTER_ROLES.newObject("", name);
        Metadata.of(role).putObject("labels").put("kubernetes.io/bootstrapping", "rbac-defaults");
        role.putArray("rules").addAll(rules);
        return role;
    }

    /// Returns a role that also includes the rules of all roles labelled `aggregate-to-NAME`.
    ///
    /// @param partOf the role that in turn includes this role; empty for none
    private static ObjectNode aggregating(String name, String partOf, List<JsonNode> rules) {
        ObjectNode role = role(name, rules);
        role.putObject("aggregationRule")
                .putArray("clusterRoleSelectors")
                .addObject()
                .putObject("matchLabels")
                .put(AGGREGATE_TO + name, "true");
        if (!partOf.isEmpty()) {
            Metadata.of(role).withObjectProperty("labels").put(AGGREGATE_TO + partOf, "true");
        }
        return role;
    }
}
