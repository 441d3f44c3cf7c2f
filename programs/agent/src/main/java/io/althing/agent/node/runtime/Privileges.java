package io.althing.agent.node.runtime;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The user and the privileges with which a container must run.
///
/// @param user the uid; null for the runtime's default
/// @param group the primary gid; null for that of the user
/// @param groups the supplementary gids
/// @param hasOnlyTheseGroups whether the process must have no other supplementary group
/// @param dropped names of capabilities, such as `NET_RAW` or `ALL`
/// @param added the capabilities that stay although `dropped` has `ALL`
public record Privileges(
        @Nullable Integer user,
        @Nullable Integer group,
        List<Integer> groups,
        boolean hasOnlyTheseGroups,
        boolean mustNotBeRoot,
        boolean mustNotEscalate,
        List<String> dropped,
        List<String> added) {
    private static final String ID = "\\d{1,9}";

    /// The privileges of a container without a `securityContext`, which runs with the agent's user
    /// and groups.
    public static final Privileges INHERITED =
            new Privileges(null, null, List.of(), false, false, false, List.of(), List.of());

    /// Reads the privileges from the `securityContext` of a container and of its pod. The
    /// container's settings take precedence.
    public static Privileges of(JsonNode podSpec, JsonNode container) {
        JsonNode pod = podSpec.path("securityContext");
        JsonNode own = container.path("securityContext");
        Function<String, JsonNode> setting = name -> own.hasNonNull(name) ? own.path(name) : pod.path(name);
        return new Privileges(
                id(setting.apply("runAsUser")),
                id(setting.apply("runAsGroup")),
                Stream.concat(Stream.of(pod.path("fsGroup")), ObjectJson.stream(pod.path("supplementalGroups")))
                        .map(Privileges::id)
                        .filter(Objects::nonNull)
                        .toList(),
                pod.path("supplementalGroupsPolicy").asText().equals("Strict"),
                setting.apply("runAsNonRoot").asBoolean(),
                !own.path("allowPrivilegeEscalation").asBoolean(true),
                ObjectJson.texts(own.at("/capabilities/drop")),
                ObjectJson.texts(own.at("/capabilities/add")));
    }

    /// Parses a uid or gid, or returns null if it is absent. A number that does not fit into an int
    /// becomes -1, which is rejected later, so that it cannot wrap around to root.
    private static @Nullable Integer id(JsonNode number) {
        return !number.isNumber() ? null : Integer.valueOf(number.canConvertToInt() ? number.asInt() : -1);
    }

    /// Checks the ids, for a container that would run as the given user.
    public void check(int uid) throws ContainerException {
        if (uid < 0 || (group != null && group < 0) || groups.stream().anyMatch(each -> each < 0)) {
            throw ContainerException.ofConfiguration(
                    "the ids of users and groups must be from 0 to " + Integer.MAX_VALUE);
        } else if (uid == 0 && mustNotBeRoot) {
            throw ContainerException.ofConfiguration(
                    "the container has runAsNonRoot, but would run as root. Set runAsUser to another user");
        }
    }

    /// Returns the primary group: `runAsGroup`, or the group of the user in `/etc/passwd`, or else
    /// the group with the number of the user.
    public int groupOf(int uid) throws IOException {
        return group != null ? group : listedGroupOf(uid).orElse(uid);
    }

    /// Refuses the groups of this machine for a container that must not be root, because a group
    /// such as `disk` or `docker` is as powerful as root. Only the user's own group in
    /// `/etc/passwd` is allowed, unless that is the group of root.
    void checkGroups(int uid) throws IOException, ContainerException {
        if (!mustNotBeRoot) {
            return;
        }
        Set<Integer> ofMachine = entriesOf("/etc/group")
                .map(fields -> Integer.valueOf(fields[2]))
                .collect(Collectors.toSet());
        int own = listedGroupOf(uid).orElse(0);
        for (int each : Stream.concat(Stream.of(groupOf(uid)), groups.stream()).toList()) {
            if (each == 0 || (each != own && ofMachine.contains(each))) {
                throw ContainerException.ofConfiguration("the container has runAsNonRoot, but its group " + each
                        + " is a group of this machine, which can give it the rights of root. Use numbers that are"
                        + " not in /etc/group for runAsGroup, fsGroup and supplementalGroups");
            }
        }
    }

    private static Optional<Integer> listedGroupOf(int uid) throws IOException {
        return entriesOf("/etc/passwd")
                .filter(fields -> fields[2].equals(Integer.toString(uid)) && fields[3].matches(ID))
                .map(fields -> Integer.valueOf(fields[3]))
                .findFirst();
    }

    /// Returns the fields of each line in `/etc/passwd` or `/etc/group`. The third field is the id.
    public static Stream<String[]> entriesOf(String file) throws IOException {
        Path path = Path.of(file);
        return (Files.exists(path) ? Files.readAllLines(path, StandardCharsets.ISO_8859_1) : List.<String>of())
                .stream().map(line -> line.split(":", -1)).filter(fields -> fields.length > 3 && fields[2].matches(ID));
    }
}
