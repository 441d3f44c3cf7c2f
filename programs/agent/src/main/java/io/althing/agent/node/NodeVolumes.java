package io.althing.agent.node;

import static io.althing.feature.kubernetes.object.ApiResource.VOLUMES;
import static io.althing.feature.kubernetes.object.ApiResource.VOLUME_CLAIMS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.api.NodeApi;
import io.althing.agent.node.api.NodeEvent;
import io.althing.agent.node.pod.ClusterAccess.ClaimedFolder;
import io.althing.agent.node.runtime.PodFiles;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.LocalVolumes;
import io.althing.feature.kubernetes.object.Metadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Provides the folders of PersistentVolumes, and deletes those that the cluster has discarded.
///
/// A folder is deleted only if its volume says so, never because the volume is missing. So an agent
/// that is pointed to an empty or restored cluster loses no data.
record NodeVolumes(NodeApi api, String node, Path directory, boolean isIsolated, Consumer<NodeEvent> events) {
    /// See [ClusterAccess#folderOf].
    ClaimedFolder folderOf(String namespace, String name, @Nullable Integer group) throws IOException {
        ObjectNode claim = api.find(VOLUME_CLAIMS, namespace, name)
                .orElseThrow(() -> new IOException("persistentvolumeclaim \"" + name + "\" not found"));
        String volumeName = claim.at("/spec/volumeName").asText();
        ObjectNode volume =
                volumeName.isEmpty() ? null : api.find(VOLUMES, "", volumeName).orElse(null);
        if (volume == null || !LocalVolumes.isBound(claim, volume)) {
            throw new IOException("the claim " + name + " is not bound yet; `kubectl describe pvc` shows why");
        }
        JsonNode spec = volume.path("spec");
        String home = LocalVolumes.nodeOf(volume);
        if (!home.isEmpty() && !home.equals(node)) {
            throw new IOException("the folder of the claim " + name + " is on the node " + home);
        } else if (!home.isEmpty()) {
            return new ClaimedFolder.Provisioned(create(volume, claim, group));
        } else if (spec.path("volumeMode").asText().equals("Block") || !(spec.has("hostPath") || spec.has("local"))) {
            throw new IOException(
                    "the volume " + volumeName + " is not a folder: a node supports only local and hostPath");
        }
        return new ClaimedFolder.OfHost(
                volumeName,
                spec.has("local")
                        ? spec.path("local").<ObjectNode>deepCopy().put("type", "Directory")
                        : spec.path("hostPath"));
    }

    private Path create(JsonNode volume, JsonNode claim, @Nullable Integer group) throws IOException {
        PodFiles.setMode(Files.createDirectories(directory), "rwx--x--x");
        Path folder = PodFiles.below(directory, Metadata.name(volume));
        if (Files.notExists(folder)) {
            // Any user of a container may write. The data directory keeps the users of the machine out.
            PodFiles.setMode(Files.createDirectories(folder), isIsolated ? "rwxrwxrwx" : "rwx------");
            events.accept(NodeEvent.normal(
                    claim, "", "FolderCreated", "The node " + node + " has created the empty folder " + folder));
        }
        if (group != null) {
            Files.setAttribute(folder, "unix:gid", group);
            Files.setAttribute(folder, "unix:mode", isIsolated ? 02777 : 02770);
        }
        return folder;
    }

    /// Deletes the folders of the discarded volumes, and reports that.
    void deleteDiscarded(Collection<ObjectNode> volumes) {
        for (ObjectNode volume : volumes) {
            if (LocalVolumes.isDiscarded(volume)
                    && LocalVolumes.nodeOf(volume).equals(node)
                    && !volume.at("/status/reason").asText().equals(LocalVolumes.FOLDER_DELETED)) {
                try {
                    // The watch may lag behind an operator who has just changed the policy to Retain.
                    if (api.find(VOLUMES, "", Metadata.name(volume))
                                    .filter(LocalVolumes::isDiscarded)
                                    .orElse(null)
                            instanceof ObjectNode latest) {
                        PodFiles.delete(PodFiles.below(directory, Metadata.name(latest)));
                        latest.withObjectProperty("status").put("reason", LocalVolumes.FOLDER_DELETED);
                        api.updateStatus(VOLUMES, latest);
                    }
                } catch (IOException | ApiStatusException e) {
                    events.accept(NodeEvent.warning(volume, "", "VolumeFailedDelete", e.toString()));
                }
            }
        }
    }
}
