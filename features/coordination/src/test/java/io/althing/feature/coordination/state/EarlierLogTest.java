package io.althing.feature.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.feature.Features;
import io.althing.store.Store;
import io.althing.store.command.CommandCodec;
import io.althing.store.command.CommandResult;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.engine.MemoryDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Members of different versions compare their states, and backups replay old logs: a log that an
/// earlier version wrote must lead to the same state.
class EarlierLogTest {
    /// Commands of version 0.1 before modules had numbers: puts, transactions, leases, all requests
    /// of the coordination module, and a compaction.
    private static List<byte[]> commands() {
        return lines("earlier-log.txt").stream().map(HexFormat.of()::parseHex).toList();
    }

    private static List<String> lines(String resource) {
        try (InputStream in = EarlierLogTest.class.getResourceAsStream(resource);
                BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
            return lines.lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void leadsToTheSameState() {
        var home = new MemoryDirectory();
        var store = Store.open(home.open(), Features.stateMachines());
        long index = 0;
        for (byte[] command : commands()) {
            store.apply(1, ++index, List.of(CommandCodec.decode(ByteBuffer.wrap(command))));
            if (index % 5 == 0) {
                store.publish();
            }
        }
        store.publish();

        checkState(store);
    }

    /// The rows are those of the earlier version after the same commands, with an index checkpoint.
    @Test
    void opensTheDataDirectoryOfTheEarlierVersion() {
        Engine engine = new MemoryDirectory().open();
        Engine.Batch rows = engine.newBatch();
        for (String line : lines("earlier-rows.txt")) {
            String[] row = line.split(" ", -1);
            rows.put(
                    Column.valueOf(row[0]),
                    HexFormat.of().parseHex(row[1]),
                    HexFormat.of().parseHex(row[2]));
        }
        engine.write(rows);

        checkState(Store.open(engine, Features.stateMachines()));
    }

    /// Compares with what the earlier version computed.
    private static void checkState(Store store) {
        assertThat(store.revision()).isEqualTo(243);
        assertThat(store.stateHash()).isEqualTo(-7826286639788001881L);
        assertThat(store.liveBytes()).isEqualTo(2424);
        assertThat(store.leaseCount()).isEqualTo(5);
        assertThat(store.hash(0))
                .isInstanceOfSatisfying(
                        CommandResult.Hashed.class,
                        hashed -> assertThat(hashed.hash()).isEqualTo(240881723));
        assertThat(new CoordinationQueries(store.keys(CoordinationModule.NUMBER)).totals())
                .isEqualTo(new CoordinationQueries.Totals(4, 5, 3, 1, 4));
        new CoordinationModule().checkInvariants(store.keys(CoordinationModule.NUMBER));
    }

    @Test
    void isEncodedAsBefore() {
        for (byte[] command : commands()) {
            assertThat(CommandCodec.encode(CommandCodec.decode(ByteBuffer.wrap(command))))
                    .isEqualTo(command);
        }
    }
}
