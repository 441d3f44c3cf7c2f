package io.althing.agent.node.oci;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.runtime.ContainerException;
import io.althing.agent.node.runtime.Privileges;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/// Computes the capabilities and the system calls that a container may use.
///
/// @param available the capabilities that the agent can pass on
/// @param profile the default seccomp profile of Podman and CRI-O, which is installed with `skopeo`
record KernelRights(List<String> available, JsonNode profile) {
    private static final String ALL = "CAP_ALL";

    /// The capabilities of the level `baseline`. `NET_RAW` is missing, so pods cannot forge packets.
    private static final String DEFAULTS =
            "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID"
                    + " SYS_CHROOT";

    private static final String ARCHITECTURE = System.getProperty("os.arch").replace("aarch64", "arm64");

    static KernelRights ofMachine(HostPrograms programs) throws IOException {
        String bounding = programs.run("setpriv", "--dump").replaceFirst("(?s).*bounding set: (\\S*).*", "$1");
        return new KernelRights(
                named(List.of(bounding.split(","))),
                ObjectJson.MAPPER.readTree(new File("/usr/share/containers/seccomp.json")));
    }

    private static List<String> named(List<String> names) {
        return names.stream()
                .map(each -> each.toUpperCase(Locale.ROOT).replaceFirst("^(CAP_)?", "CAP_"))
                .toList();
    }

    /// As in Kubernetes, `ALL` is applied first, then the added names, and then the dropped names.
    List<String> capabilities(Privileges wanted) throws ContainerException {
        List<String> added = named(wanted.added());
        List<String> dropped = named(wanted.dropped());
        for (String each : added) {
            if (!each.equals(ALL) && !available.contains(each)) {
                throw ContainerException.ofConfiguration(
                        "the agent cannot grant " + each + ". Remove it from capabilities.add");
            }
        }
        List<String> base = added.contains(ALL) ? available : named(List.of(DEFAULTS.split(" ")));
        return available.stream()
                .filter(each -> added.contains(each) || (base.contains(each) && !dropped.contains(ALL)))
                .filter(each -> !dropped.contains(each))
                .toList();
    }

    /// Returns the profile with only the rules for this machine and these capabilities.
    JsonNode seccomp(List<String> capabilities) {
        ObjectNode result = profile.deepCopy();
        result.withArrayProperty("syscalls").removeIf(rule -> {
            List<String> architectures = ObjectJson.texts(rule.at("/includes/arches"));
            return (!architectures.isEmpty() && !architectures.contains(ARCHITECTURE))
                    || ObjectJson.texts(rule.at("/excludes/arches")).contains(ARCHITECTURE)
                    || !capabilities.containsAll(ObjectJson.texts(rule.at("/includes/caps")))
                    || ObjectJson.texts(rule.at("/excludes/caps")).stream().anyMatch(capabilities::contains);
        });
        return result;
    }
}
