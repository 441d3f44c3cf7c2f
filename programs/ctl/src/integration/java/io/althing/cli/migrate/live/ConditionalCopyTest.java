package io.althing.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.consul.ConsulSystem;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.NameFeed;
import io.althing.cli.migrate.etcd.EtcdConnector;
import io.althing.cli.migrate.zookeeper.EnsembleOptions;
import io.althing.cli.terminal.Terminal;
import io.althing.testkit.migration.OldSystem;
import io.althing.testkit.migration.StoreClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Writes to a real source between an adapter's read of an item and its write.
@Tag("thorough")
@Timeout(300)
class ConditionalCopyTest {
    @ParameterizedTest
    @EnumSource(OldSystem.Kind.class)
    void aCopyReplacesOnlyWhatTheGuardHasSeen(OldSystem.Kind kind, @TempDir Path folder) throws Exception {
        String root = kind == OldSystem.Kind.ZOOKEEPER ? "/" : "";
        String key = StoreClient.name(1);
        ByteString name = ByteString.copyFromUtf8(root + key);
        try (var old = OldSystem.start(kind, 1, folder);
                StoreClient client = old.connect(true);
                MigrationSource source = open(old, root + "app")) {
            client.fill(0, 2, "old");
            for (int i = 0; i < 4; i++) {
                client.write(1, "copy");
            }
            source.replaceMark(source.mark(), "first");
            MigrationItem copy = source.read(List.of(name)).getFirst();
            for (String change : List.of("create", "update", "delete")) {
                List<MigrationItem> items = List.of(change.equals("delete") ? Items.absent(name) : copy);
                client.write(1, null);
                if (!change.equals("create")) {
                    client.write(1, "old");
                }
                try (NameFeed feed = source.changes(0)) {
                    List<ByteString> deferred = source.write(items, Long.MAX_VALUE, _ -> client.write(1, "stray"));
                    assertThat(client.read(1)).as(change).containsEntry(key, "stray");
                    assertThat(deferred).as(change).contains(name);

                    deferred = source.write(items, Long.MAX_VALUE, before -> {
                        assertThat(before).isEqualTo(source.read(List.of(name)));
                        assertThat(feed.takeBeforeWrite()).contains(name);
                    });
                    assertThat(deferred).as(change).isEmpty();
                    assertThat(client.read(1).get(key)).isEqualTo(change.equals("delete") ? null : "copy");
                }
            }
        }
    }

    private static MigrationSource open(OldSystem old, String prefix) throws IOException {
        SourceSystem system = switch (old.kind()) {
            case ETCD -> new EtcdConnector();
            case CONSUL -> new ConsulSystem();
            case ZOOKEEPER -> new EnsembleOptions();
        };
        Arguments.commandLine(system).parseArgs(old.options().stream().skip(3).toArray(String[]::new));
        var terminal = new Terminal(
                InputStream.nullInputStream(),
                System.out,
                System.err,
                Map.of("ALTHING_FROM_PASSWORD", OldSystem.SECRET),
                null);
        return system.open(new SourceSystem.Location("old", old.options().get(2), prefix), new CommonOptions(terminal));
    }
}
