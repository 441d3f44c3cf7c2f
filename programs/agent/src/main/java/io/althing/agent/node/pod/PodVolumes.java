package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.agent.node.pod.ClusterAccess.ClaimedFolder;
import io.althing.agent.node.runtime.ContainerException;
import io.althing.agent.node.runtime.ContainerSpec;
import io.althing.agent.node.runtime.PodFiles;
import io.althing.feature.kubernetes.object.ApiResource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Provides the volumes of a pod as directories. Only one thread at a time may prepare volumes.
final class PodVolumes {
    private static final int DEFAULT_MODE = 0644;

    /// The volume with the files of the service account. No volume of a pod can have this name.
    private static final String ACCOUNT = "service.account";

    private final Path directory;
    private final PodReferences references;
    private final HostAccess hostAccess;
    private final boolean isIsolated;
    private final Set<String> readOnlyClaims = ConcurrentHashMap.newKeySet();
    private final Map<String, Path> paths = new ConcurrentHashMap<>();
    private final Map<String, Map<String, VolumeFiles.Content>> written = new ConcurrentHashMap<>();
    private volatile @Nullable Integer group;
    private volatile int addedMode;

    PodVolumes(Path directory, PodReferences references, HostAccess hostAccess, boolean isIsolated) {
        this.hostAccess = hostAccess;
        this.isIsolated = isIsolated;
        this.directory = directory;
        this.references = references;
    }

    /// Gives a group access to the volumes, for a pod that runs as other users than the agent. Call
    /// it before [#prepare].
    ///
    /// @param isFsGroup whether the group may read every file, regardless of the file's mode
    void shareWith(int sharedGroup, boolean isFsGroup) throws IOException {
        PodFiles.setMode(Files.createDirectories(directory), "rwx--x--x");
        group = sharedGroup;
        addedMode = isFsGroup ? 0440 : 0;
    }

    /// Resolves an element of `volumeMounts` to a prepared volume. Thread-safe.
    ContainerSpec.Mount mountOf(JsonNode mount, String subPath) throws IOException {
        String volume = mount.path("name").asText();
        Path path = paths.get(volume);
        if (path == null) {
            throw new IOException("the pod has no volume \"" + volume + "\"");
        }
        if (subPath.startsWith("/")) {
            throw new IOException("the subPath \"" + subPath + "\" must not be an absolute path");
        }
        Path source = PodFiles.below(path, subPath);
        // Only the agent writes the files of Secrets and the like, so their links are safe to follow.
        return written.containsKey(volume)
                ? new ContainerSpec.Mount(source, source, true)
                : new ContainerSpec.Mount(
                        path.normalize(),
                        source,
                        mount.path("readOnly").asBoolean() || readOnlyClaims.contains(volume));
    }

    /// Returns the directory with the files of the service account, or null if the pod has none.
    @Nullable
    Path account() {
        return paths.get(ACCOUNT);
    }

    /// Creates or renews the files of the service account.
    void prepareAccount() throws IOException, ContainerException {
        Map<String, VolumeFiles.Content> files = new TreeMap<>();
        references
                .accountFiles()
                .forEach((name, text) -> files.put(
                        name,
                        new VolumeFiles.Content(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), DEFAULT_MODE)));
        if (!files.isEmpty() && !files.equals(written.get(ACCOUNT))) {
            Path path = Files.createDirectories(directory.resolve(ACCOUNT));
            PodFiles.setMode(path, "rwxr-xr-x");
            VolumeFiles.replace(path, files);
            written.put(ACCOUNT, files);
            paths.put(ACCOUNT, path);
        }
    }

    static boolean isInMemory(JsonNode volume) {
        return volume.at("/emptyDir/medium").asText().equals("Memory");
    }

    /// Returns the folder of a volume that the node creates, such as an `emptyDir`.
    Path folderOf(JsonNode volume) {
        return directory.resolve(volume.path("name").asText());
    }

    /// Creates a volume, or updates its files. If this fails, the previous files stay in place.
    void prepare(JsonNode volume) throws IOException, ContainerException {
        String name = volume.path("name").asText();
        if (volume.has("hostPath")) {
            paths.put(
                    name,
                    paths.containsKey(name)
                            ? paths.get(name)
                            : hostAccess.path(volume.path("hostPath"), "the volume " + name));
            return;
        } else if (volume.has("persistentVolumeClaim")) {
            if (volume.at("/persistentVolumeClaim/readOnly").asBoolean()) {
                readOnlyClaims.add(name);
            }
            if (!paths.containsKey(name)) {
                paths.put(
                        name,
                        folderOf(volume.at("/persistentVolumeClaim/claimName").asText()));
            }
            return;
        }
        Path path = Files.createDirectories(folderOf(volume));
        boolean hasFiles = volume.size() > 1 && !volume.has("emptyDir");
        if (group != null && !paths.containsKey(name)) {
            // With the setgid bit, new files get the group of the directory.
            Files.setAttribute(path, "unix:gid", group);
            Files.setAttribute(path, "unix:mode", hasFiles ? 02755 : 02777);
        } else if (isIsolated && !paths.containsKey(name)) {
            Files.setAttribute(path, "unix:mode", hasFiles ? 0755 : 0777);
        }
        if (hasFiles) {
            Map<String, VolumeFiles.Content> files = new TreeMap<>();
            JsonNode projected = volume.path("projected");
            if (projected.isMissingNode()) {
                add(volume, DEFAULT_MODE, files);
            }
            for (JsonNode source : projected.path("sources")) {
                add(source, projected.path("defaultMode").asInt(DEFAULT_MODE), files);
            }
            if (group != null) {
                // Only the agent may write these files.
                files.replaceAll((_, file) -> new VolumeFiles.Content(file.bytes(), (file.mode() | addedMode) & ~022));
            }
            if (!files.equals(written.get(name))) {
                VolumeFiles.replace(path, files);
                written.put(name, files);
            }
        }
        paths.put(name, path);
    }

    private Path folderOf(String claim) throws IOException, ContainerException {
        return switch (references.folderOf(claim, group)) {
            case ClaimedFolder.Provisioned(var path) -> path;
            case ClaimedFolder.OfHost(var volume, var source) ->
                hostAccess.path(source, "the PersistentVolume " + volume);
        };
    }

    private void add(JsonNode holder, int defaultMode, Map<String, VolumeFiles.Content> files)
            throws ContainerException {
        String kind = holder.properties().stream()
                .map(Map.Entry::getKey)
                .filter(key -> !key.equals("name"))
                .findFirst()
                .orElse("");
        JsonNode source = holder.path(kind);
        int mode = source.path("defaultMode").asInt(defaultMode);
        switch (kind) {
            case "configMap" -> addEntries(ApiResource.CONFIG_MAPS, source, mode, files);
            case "secret" -> addEntries(ApiResource.SECRETS, source, mode, files);
            case "serviceAccountToken" ->
                addItem(source, references.token(source).getBytes(StandardCharsets.UTF_8), mode, files);
            case "downwardAPI" -> {
                for (JsonNode item : source.path("items")) {
                    addItem(item, references.downward(item, "").getBytes(StandardCharsets.UTF_8), mode, files);
                }
            }
            default ->
                throw ContainerException.ofConfiguration("this node does not support " + kind
                        + ": use configMap, secret, downwardAPI, emptyDir, hostPath or persistentVolumeClaim");
        }
    }

    private void addEntries(ApiResource type, JsonNode source, int mode, Map<String, VolumeFiles.Content> files)
            throws ContainerException {
        boolean isOptional = source.path("optional").asBoolean();
        Map<String, byte[]> entries = references.entries(
                type, source.path("secretName").asText(source.path("name").asText()), isOptional);
        if (source.path("items").isEmpty()) {
            entries.forEach((key, value) -> files.put(key, new VolumeFiles.Content(ByteBuffer.wrap(value), mode)));
        }
        for (JsonNode item : source.path("items")) {
            byte[] value = entries.get(item.path("key").asText());
            if (value != null) {
                addItem(item, value, mode, files);
            } else if (!isOptional) {
                throw ContainerException.ofConfiguration("references non-existent " + type.kind() + " key: "
                        + item.path("key").asText());
            }
        }
    }

    private static void addItem(JsonNode item, byte[] value, int mode, Map<String, VolumeFiles.Content> files) {
        files.put(
                item.path("path").asText(),
                new VolumeFiles.Content(
                        ByteBuffer.wrap(value), item.path("mode").asInt(mode)));
    }
}
