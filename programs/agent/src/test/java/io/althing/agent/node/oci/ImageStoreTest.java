package io.althing.agent.node.oci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.althing.agent.node.runtime.ImageRequest;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
@EnabledOnOs(OS.LINUX)
class ImageStoreTest {
    @Test
    void unusedImagesGiveWayToADownloadThatHasFilledTheDisk(@TempDir Path folder) throws IOException {
        var programs = new HostPrograms("/usr/bin:/bin", folder);
        Files.writeString(folder.resolve("index.json"), """
            {"manifests": [{"digest": "sha256:%s", "annotations": {"org.opencontainers.image.ref.name": "big:1"}}]}
            """.formatted("0".repeat(64)));
        programs.run("tar", "-cf", "big.tar", "index.json");
        var freeBytes = new AtomicLong();
        var store = new ImageStore(programs, new OciSettings(folder, List.of(), Duration.ofDays(1)), freeBytes::get);
        Path unused = Files.createDirectory(folder.resolve("images/unused"));
        var request = new ImageRequest(ObjectJson.object().put("image", "big:1"), List.of(), () -> {}, () -> false);

        Throwable failure = catchThrowable(() -> store.pull(ObjectJson.object(), request));
        // The failed download has deleted its files.
        freeBytes.set(Long.MAX_VALUE);
        store.removeUnused();

        assertThat(unused).doesNotExist();
        assertThat(failure).hasMessageContaining("free space").hasMessageNotContaining("imagePullSecrets");
        Files.createDirectory(unused);
        store.removeUnused();
        assertThat(unused).exists();
    }
}
