package io.althing.architecture.docs;

import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/// The members against which the commands of a page run.
interface PageCluster {
    /// Replaces the addresses that pages name by those of these members.
    String withRealPorts(String text);

    /// Returns the variables with which the shell's clients find these members.
    default Map<String, String> variables() {
        String endpoints = withRealPorts("127.0.0.1:2379");
        return Map.of(
                "ALTHING_ENDPOINTS", endpoints,
                "ETCDCTL_ENDPOINTS", endpoints,
                "CONSUL_HTTP_ADDR", withRealPorts("127.0.0.1:8500"));
    }

    /// Runs `./althing ctl test ARGUMENTS`, with which the shell controls these members.
    default void control(List<String> arguments, PrintStream out) throws Exception {
        throw new AssertionError("these members cannot be controlled: " + arguments);
    }
}
