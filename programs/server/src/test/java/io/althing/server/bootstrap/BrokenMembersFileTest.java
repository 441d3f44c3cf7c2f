package io.althing.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.journal.JournalIdentity;
import io.althing.node.recovery.StoredIdentity;
import io.althing.server.config.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokenMembersFileTest {
    @Test
    void onlyAMemberWithoutDataNeedsTheFileToStart(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("empty"), "");
        Files.writeString(folder.resolve("truncated"), "http://127.0.0.1:1\nhtt");
        for (String name : List.of("missing", "empty", "truncated")) {
            Path file = folder.resolve(name);
            ServerConfig config = ServerConfig.of(List.of("--members-file=" + file, "--data-dir=" + folder));
            var stored = new StoredIdentity(
                    new JournalIdentity(1, 2, new UUID(0, 3)),
                    ClusterBootstrap.founding(config).bootstrapInfo());

            assertThat(MembersFile.join(config, stored)).isEqualTo(ClusterBootstrap.of(stored));
            assertThatThrownBy(() -> MembersFile.join(config, null)).hasMessageContaining("--members-file " + file);
        }
    }
}
