package io.althing.feature.kubernetes.admission;

import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks a pod or a pod template against the Pod Security Standards of Kubernetes 1.34. The
/// reasons and their order match those of kube-apiserver, and the detail of each violation names
/// the offending fields.
final class SecurityStandards {
    private static final int FIELDS_SHOWN_MAX = 5;
    private static final String NET_BIND_SERVICE = "NET_BIND_SERVICE";
    private static final Set<String> PROFILES = words("RuntimeDefault Localhost");
    private static final Set<String> CAPABILITIES = words("AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD"
            + " NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT");
    private static final Set<String> VOLUME_FIELDS =
            words("name configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret");
    private static final Set<String> SELINUX_TYPES = words("container_t container_init_t container_kvm_t");

    /// The allowed sysctls, grouped by the minor version of Kubernetes that first allowed them.
    private static final Map<Integer, Set<String>> SYSCTLS = Map.of(
            0,
            words("kernel.shm_rmid_forced net.ipv4.ip_local_port_range net.ipv4.tcp_syncookies"
                    + " net.ipv4.ping_group_range net.ipv4.ip_unprivileged_port_start"),
            27,
            words("net.ipv4.ip_local_reserved_ports"),
            29,
            words("net.ipv4.tcp_keepalive_time net.ipv4.tcp_fin_timeout net.ipv4.tcp_keepalive_intvl"
                    + " net.ipv4.tcp_keepalive_probes"),
            32,
            words("net.ipv4.tcp_rmem net.ipv4.tcp_wmem"));

    /// One violated rule.
    ///
    /// @param detail the offending fields, and what is wrong with them
    record Violation(String reason, String detail) {
        @Override
        public String toString() {
            return reason + " (" + detail + ")";
        }
    }

    private final SecurityLevel level;
    private final ObjectField pod;
    private final ObjectField spec;
    private final List<Violation> violations = new ArrayList<>();

    private SecurityStandards(SecurityLevel level, ObjectField pod) {
        this.level = level;
        this.pod = pod;
        this.spec = pod.get("spec");
    }

    static List<Violation> violations(SecurityLevel level, ObjectField pod) {
        var check = new SecurityStandards(level, pod);
        if (!level.isPrivileged()) {
            check.baseline();
        }
        if (level.isRestricted()) {
            check.restricted();
        }
        return check.violations;
    }

    private static Set<String> words(String text) {
        return Set.of(text.split(" "));
    }

    /// Checks the rules of the level `baseline`. At the level `restricted`, a rule is skipped if
    /// that level has a stricter rule for the same field.
    private void baseline() {
        forbid(
                "forbidden AppArmor profile",
                Stream.concat(
                        profileTypes("appArmorProfile"),
                        annotations("container\\.apparmor\\.security\\.beta\\.kubernetes\\.io/.*")
                                .filter(each -> !each.text().matches("|runtime/default|localhost/.*"))));
        if (!level.isRestricted() || !level.isAtLeast(22)) {
            forbid("non-default capabilities", addedCapabilities().filter(each -> !CAPABILITIES.contains(each.text())));
        }
        forbid(
                "host namespaces",
                Stream.of("hostNetwork", "hostPID", "hostIPC").map(spec::get).filter(this::isTrue));
        if (!level.isRestricted()) {
            forbid(
                    "hostPath volumes",
                    volumes().map(each -> each.get("hostPath")).filter(ObjectField::isSet));
        }
        forbid(
                "hostPort",
                containers()
                        .flatMap(each -> each.get("ports").items().stream())
                        .map(each -> each.get("hostPort"))
                        .filter(each -> each.number() != 0));
        if (level.isAtLeast(34)) {
            forbid("probe or lifecycle host", containers().flatMap(SecurityStandards::handlerHosts));
        }
        forbid("privileged", ofContainers("privileged").filter(this::isTrue));
        forbid("procMount", ofContainers("procMount").filter(each -> each.isSet() && !each.is("Default")));
        forbid("seLinuxOptions", ofAll("seLinuxOptions").flatMap(this::forbiddenSeLinuxOptions));
        if (!level.isAtLeast(19)) {
            forbid(
                    "seccompProfile",
                    annotations("(container\\.)?seccomp\\.security\\.alpha\\.kubernetes\\.io/.*")
                            .filter(each -> !each.text().matches("(runtime|docker)/default|localhost/.*")));
        } else if (!level.isRestricted()) {
            forbid("seccompProfile", profileTypes("seccompProfile"));
        }
        forbid(
                "forbidden sysctls",
                ofPod("sysctls").items().stream()
                        .map(each -> each.get("name"))
                        .filter(name -> SYSCTLS.entrySet().stream()
                                .noneMatch(each -> level.isAtLeast(each.getKey())
                                        && each.getValue().contains(name.text()))));
        forbid(
                "hostProcess",
                ofAll("windowsOptions").map(each -> each.get("hostProcess")).filter(this::isTrue));
    }

    private void restricted() {
        boolean hasLinuxRules =
                !level.isAtLeast(25) || !spec.get("os").get("name").is("windows");
        if (level.isAtLeast(8) && hasLinuxRules) {
            report(
                    "allowPrivilegeEscalation != false",
                    "must be false",
                    ofContainers("allowPrivilegeEscalation")
                            .filter(each -> each.node().asBoolean(true)));
        }
        if (level.isAtLeast(22) && hasLinuxRules) {
            report(
                    "unrestricted capabilities",
                    "drop must contain ALL, and add only " + NET_BIND_SERVICE,
                    Stream.concat(
                            ofContainers("capabilities")
                                    .map(each -> each.get("drop"))
                                    .filter(each ->
                                            !ObjectJson.texts(each.node()).contains("ALL")),
                            addedCapabilities().filter(each -> !each.is(NET_BIND_SERVICE))));
        }
        forbid(
                "restricted volume types",
                volumes()
                        .flatMap(volume -> volume.names().stream()
                                .filter(each -> !VOLUME_FIELDS.contains(each))
                                .map(volume::get)));
        report("runAsNonRoot != true", "must be true", unmet("runAsNonRoot", this::isTrue));
        if (level.isAtLeast(23)) {
            forbid("runAsUser=0", ofAll("runAsUser").filter(each -> each.isSet() && each.number() == 0));
        }
        if (level.isAtLeast(19) && hasLinuxRules) {
            report(
                    "seccompProfile",
                    "type must be RuntimeDefault or Localhost",
                    unmet(
                            "seccompProfile",
                            each -> PROFILES.contains(each.get("type").text())));
        }
    }

    /// Returns the fields that violate a required setting which containers inherit from their pod:
    /// all wrong values, and the containers for which neither they nor the pod set it.
    private Stream<ObjectField> unmet(String setting, Predicate<ObjectField> isRight) {
        return Stream.concat(
                ofAll(setting).filter(each -> each.isSet() && !isRight.test(each)),
                ofContainers(setting)
                        .filter(each -> !each.isSet() && !ofPod(setting).isSet()));
    }

    private Stream<ObjectField> forbiddenSeLinuxOptions(ObjectField options) {
        ObjectField type = options.get("type");
        boolean isTypeAllowed =
                SELINUX_TYPES.contains(type.text()) || (level.isAtLeast(31) && type.is("container_engine_t"));
        return Stream.of("type", "user", "role")
                .skip(isTypeAllowed ? 1 : 0)
                .map(options::get)
                .filter(ObjectField::isSet);
    }

    private static Stream<ObjectField> handlerHosts(ObjectField container) {
        return Stream.concat(
                        Stream.of("livenessProbe", "readinessProbe", "startupProbe")
                                .map(container::get),
                        Stream.of("postStart", "preStop").map(container.get("lifecycle")::get))
                .flatMap(each -> Stream.of(
                        each.get("httpGet").get("host"), each.get("tcpSocket").get("host")))
                .filter(ObjectField::isSet);
    }

    private Stream<ObjectField> profileTypes(String setting) {
        return ofAll(setting)
                .map(each -> each.get("type"))
                .filter(each -> each.isSet() && !PROFILES.contains(each.text()));
    }

    private Stream<ObjectField> addedCapabilities() {
        return ofContainers("capabilities").flatMap(each -> each.get("add").items().stream());
    }

    private Stream<ObjectField> annotations(String keyPattern) {
        ObjectField all = pod.get("metadata").get("annotations");
        return all.names().stream().filter(each -> each.matches(keyPattern)).map(all::key);
    }

    private Stream<ObjectField> volumes() {
        return spec.get("volumes").items().stream();
    }

    private Stream<ObjectField> containers() {
        return Stream.of("initContainers", "containers", "ephemeralContainers")
                .flatMap(each -> spec.get(each).items().stream());
    }

    private ObjectField ofPod(String setting) {
        return spec.get("securityContext").get(setting);
    }

    private Stream<ObjectField> ofContainers(String setting) {
        return containers().map(each -> each.get("securityContext").get(setting));
    }

    private Stream<ObjectField> ofAll(String setting) {
        return Stream.concat(Stream.of(ofPod(setting)), ofContainers(setting));
    }

    private boolean isTrue(ObjectField field) {
        return field.node().asBoolean();
    }

    private void forbid(String reason, Stream<ObjectField> fields) {
        report(reason, "not allowed", fields);
    }

    private void report(String reason, String rule, Stream<ObjectField> fields) {
        String paths = fields.limit(FIELDS_SHOWN_MAX).map(ObjectField::path).collect(Collectors.joining(", "));
        if (!paths.isEmpty()) {
            violations.add(new Violation(reason, paths + ": " + rule));
        }
    }
}
