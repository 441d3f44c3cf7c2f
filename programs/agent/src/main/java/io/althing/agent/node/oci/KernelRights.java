package io.althing.agent.node.oci;

import io.althing.agent.node.runtime.ContainerException;
import io.althing.agent.node.runtime.Privileges;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/// Computes the capabilities that a container may use.
///
/// @param available the capabilities that the agent can pass on
record KernelRights(List<String> available) {
    private static final String ALL = "CAP_ALL";

    /// The capabilities of the level `baseline`. `NET_RAW` is missing, so pods cannot forge packets.
    private static final String DEFAULTS =
            "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID"
                    + " SYS_CHROOT";

    static KernelRights ofMachine(HostPrograms programs) throws IOException {
        String bounding = programs.run("setpriv", "--dump").replaceFirst("(?s).*bounding set: (\\S*).*", "$1");
        return new KernelRights(named(List.of(bounding.split(","))));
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
}
