package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.agent.node.runtime.PodFiles;
import io.althing.agent.node.runtime.Privileges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Sets the permissions of a pod's directory, which contains the pod's Secrets. Normally only the
/// agent can enter it. If a root agent runs the pod as other users, the common group of these users
/// can enter it too. The agent stays the owner, so that a pod cannot redirect the agent's writes
/// with links.
final class PodAccess {
    private PodAccess() {}

    /// Creates the directory and sets its permissions. Returns the gid of the group that can enter
    /// it, or null if only the agent can.
    static @Nullable Integer prepare(Path directory, JsonNode spec, boolean isIsolated) throws IOException {
        Files.createDirectories(directory);
        if (isIsolated) {
            // Containers reach their volumes through mounts, and not through this directory.
            JsonNode fsGroup = spec.at("/securityContext/fsGroup");
            return fsGroup.isNumber() ? fsGroup.asInt() : null;
        }
        Integer group = PodFiles.ownerOf(directory) == 0 ? commonGroup(spec) : null;
        if (group != null) {
            Files.setAttribute(directory, "unix:gid", group);
            PodFiles.setMode(Objects.requireNonNull(directory.getParent()), "rwx--x--x");
        }
        PodFiles.setMode(directory, group == null ? "rwx------" : "rwx--x---");
        return group;
    }

    private static @Nullable Integer commonGroup(JsonNode spec) throws IOException {
        Set<Integer> groups = new TreeSet<>();
        for (String list : List.of("initContainers", "containers")) {
            for (JsonNode container : spec.path(list)) {
                Privileges privileges = Privileges.of(spec, container);
                if (privileges.user() instanceof Integer user && user != 0) {
                    groups.add(spec.at("/securityContext/fsGroup").asInt(privileges.groupOf(user)));
                }
            }
        }
        if (groups.size() > 1) {
            throw new IOException("the containers run with the groups " + groups
                    + ", but need a common group to reach their files. Set securityContext.fsGroup");
        }
        return groups.isEmpty() ? null : groups.iterator().next();
    }
}
