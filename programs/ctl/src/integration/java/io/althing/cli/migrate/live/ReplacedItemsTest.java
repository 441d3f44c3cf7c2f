package io.althing.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.ReadMigrationItemsRequest;
import io.althing.api.v1.ReadMigrationItemsResponse;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrateCtl;
import io.althing.testkit.migration.OldSystem;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("extended")
class ReplacedItemsTest {
    private static MigrationItem.Builder item(String name) {
        return MigrationItem.newBuilder().setName(ByteString.copyFromUtf8(name));
    }

    @Test
    void aRecoveryNamesTheItemsThatItLeavesOut(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("etcd.items");
        try (OutputStream out = Files.newOutputStream(file)) {
            ReadMigrationItemsRequest.newBuilder().setKind("etcd").build().writeDelimitedTo(out);
            ReadMigrationItemsResponse.newBuilder()
                    .addItems(item("plain"))
                    .addItems(item("leased").setHold(MigrationItem.Hold.OWNED))
                    .build()
                    .writeDelimitedTo(out);
        }
        try (var cluster = TestCluster.inJvm(1).startAll();
                var ctl = new MigrateCtl(cluster, OldSystem.SECRET)) {
            assertThat(ctl.run(0, "recover --write " + file))
                    .contains("wrote plain", "left out leased")
                    .doesNotContain("wrote leased");
        }
    }
}
