package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.agent.node.runtime.PodFiles;
import io.althing.feature.kubernetes.object.PodResources;
import io.althing.feature.kubernetes.object.Quantity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Checks a pod's limits on local storage. As in Kubernetes, no write fails at such a limit. The node
/// measures the files now and then, and evicts a pod that has exceeded a limit.
///
/// @param workers the pod's init containers and main containers
record StorageLimits(PodSetup setup, List<ContainerWorker> workers) {
    private static final String RESOURCE = "ephemeral-storage";

    /// Returns the limit that the pod exceeds, in the words of the kubelet; empty if there is none.
    /// It blocks while it measures, and measures nothing for a pod without limits.
    Optional<String> violation() throws IOException, InterruptedException {
        JsonNode spec = setup.pod().path("spec");
        long podLimit = PodResources.limits(spec).getOrDefault(RESOURCE, 0L);
        long total = 0;
        for (JsonNode volume : spec.path("volumes")) {
            JsonNode size = volume.at("/emptyDir/sizeLimit");
            long limit = Quantity.units(size);
            if (volume.has("emptyDir") && !PodVolumes.isInMemory(volume) && (limit > 0 || podLimit > 0)) {
                long used = PodFiles.usedBytes(setup.volumes().folderOf(volume));
                if (limit > 0 && used > limit) {
                    return Optional.of(
                            "Usage of EmptyDir volume " + volume.path("name") + " exceeds the limit " + size + ".");
                }
                total += used;
            }
        }
        if (podLimit == 0) {
            return Optional.empty();
        }
        for (ContainerWorker worker : workers) {
            JsonNode size = worker.container().at("/resources/limits").path(RESOURCE);
            long used = worker.changedFiles().orElse(null) instanceof Path folder ? PodFiles.usedBytes(folder) : 0;
            if (Quantity.units(size) > 0 && used > Quantity.units(size)) {
                return Optional.of(
                        "Container " + worker.name() + " exceeded its local ephemeral storage limit " + size + ".");
            }
            total += used;
        }
        return total > podLimit
                ? Optional.of("Pod ephemeral local storage usage exceeds the total limit of containers, " + podLimit
                        + " bytes.")
                : Optional.empty();
    }
}
