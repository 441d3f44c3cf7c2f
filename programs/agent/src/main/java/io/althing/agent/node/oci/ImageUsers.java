package io.althing.agent.node.oci;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.runtime.ContainerException;
import io.althing.agent.node.runtime.Privileges;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Resolves the user of a container with the `/etc/passwd` and `/etc/group` of its image.
record ImageUsers(ImageStore.Unpacked image) {
    private static final int FILE_BYTES_MAX = 1 << 20;

    /// Returns `process.user` of the runtime's configuration.
    ObjectNode resolve(Privileges wanted) throws IOException, ContainerException {
        String declared = wanted.user() != null
                ? wanted.user().toString()
                : image.settings().path("User").asText("");
        String[] names = (declared.isEmpty() ? "0" : declared).split(":", 2);
        List<String[]> users = entries("etc/passwd");
        List<String[]> groups = entries("etc/group");
        int uid = idOf(names[0], users);
        wanted.check(uid);
        Optional<String[]> listed =
                users.stream().filter(each -> Integer.parseInt(each[2]) == uid).findFirst();
        String group =
                names.length == 2 ? names[1] : listed.map(each -> each[3]).orElse("0");
        int gid = wanted.group() != null ? wanted.group() : idOf(group, groups);
        Set<Integer> all = new TreeSet<>(wanted.groups());
        all.add(gid);
        if (listed.isPresent() && !wanted.hasOnlyTheseGroups()) {
            groups.stream()
                    .filter(each -> List.of(each[3].split(",")).contains(listed.get()[0]))
                    .forEach(each -> all.add(Integer.valueOf(each[2])));
        }
        return ObjectJson.object().put("uid", uid).put("gid", gid).putPOJO("additionalGids", all);
    }

    private static int idOf(String name, List<String[]> entries) throws ContainerException {
        if (name.matches("\\d{1,10}") && Long.parseLong(name) <= Integer.MAX_VALUE) {
            return Integer.parseInt(name);
        }
        return entries.stream()
                .filter(each -> each[0].equals(name))
                .map(each -> Integer.valueOf(each[2]))
                .findFirst()
                .orElseThrow(() -> new ContainerException(
                        "CreateContainerError",
                        "the image has no user or group \"" + name + "\". Set runAsUser and runAsGroup"));
    }

    /// Reads a file of the image, unless it is a device, a pipe, or a link to a file of the machine.
    private List<String[]> entries(String name) throws IOException {
        Path file = image.root().resolve(name);
        boolean isSafe = Files.isRegularFile(file)
                && file.toRealPath().startsWith(image.root())
                && Files.size(file) <= FILE_BYTES_MAX;
        return isSafe ? Privileges.entriesOf(file.toString()).toList() : List.of();
    }
}
