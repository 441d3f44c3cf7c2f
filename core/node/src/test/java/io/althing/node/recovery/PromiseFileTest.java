package io.althing.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.journal.JournalIdentity;
import io.althing.journal.disk.Disk;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.BootstrapInfo;
import io.althing.node.environment.RunPromise;
import io.althing.raft.Promise;
import io.althing.raft.log.LogPosition;
import io.althing.raft.membership.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PromiseFileTest {
    private static final PromiseFile.Content EMPTY = new PromiseFile.Content(RunHistory.EMPTY, new TreeMap<>(), false);

    private final Disk disk = new LocalDisk();

    @TempDir
    Path root;

    private DataDirectory directory(long id) {
        var identity = new JournalIdentity(1, 2, new UUID(id, id));
        var bootstrap = BootstrapInfo.forExistingCluster(List.of());
        return new DataDirectory(root, root.resolve("journal"), identity, bootstrap, true, () -> {});
    }

    /// Returns content with as many runs and peers as the file must hold.
    private static PromiseFile.Content largest(long index) {
        RunHistory history = RunHistory.EMPTY.rejoined(new LogPosition(2, 3)).abstaining();
        for (int run = 0; run < RunHistory.RUNS_MAX; run++) {
            history = history.started(-run, new Promise(4, true, index), new LogPosition(4, index));
        }
        var peers = new TreeMap<MemberId, RunPromise>();
        for (int peer = 1; peer <= PromiseFile.PEERS_MAX; peer++) {
            peers.put(new MemberId(peer), new RunPromise(peer, -peer, new Promise(5, false, index)));
        }
        return new PromiseFile.Content(history, peers, index == 3);
    }

    @BeforeEach
    void writeThreeTimes() {
        var file = new PromiseFile(disk, directory(1), largest(1));
        file.write(largest(2));
        file.close(largest(3));
    }

    private void flip(int offset) throws IOException {
        Path file = root.resolve(PromiseFile.NAME);
        byte[] content = Files.readAllBytes(file);
        content[offset] ^= 1;
        Files.write(file, content);
    }

    @Test
    void theNewestIntactPageCounts() throws IOException {
        assertThat(PromiseFile.read(disk, directory(1))).isEqualTo(largest(3));
        flip(100);
        assertThat(PromiseFile.read(disk, directory(1))).isEqualTo(largest(2));
        flip(5_000);
        assertThat(PromiseFile.read(disk, directory(1))).isEqualTo(EMPTY);
    }

    @Test
    void theFileOfAnotherMemberIsIgnored() {
        assertThat(PromiseFile.read(disk, directory(2))).isEqualTo(EMPTY);
    }
}
