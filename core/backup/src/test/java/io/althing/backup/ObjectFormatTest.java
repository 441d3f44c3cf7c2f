package io.althing.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The binary format of segments and manifests.
class ObjectFormatTest {
    private static final Instant TIME = Instant.parse("2026-11-21T13:00:00.123Z");
    private static final LogSegmentName NAME = new LogSegmentName(7, 9, 4, 12, TIME);
    private static final FullBackupName FULL = new FullBackupName(7, 4, 12, TIME);
    private static final LogSegment SEGMENT = new LogSegment(
            0x1234,
            NAME,
            2,
            0xABCD,
            HashChain.firstLink(0x1234, 6, 2),
            List.of(
                    LogEntry.noop(3, 7),
                    new LogEntry(3, 8, EntryKind.COMMAND, new byte[] {1, 2, 3}),
                    new LogEntry(4, 9, EntryKind.CONFIGURATION, new byte[100])));
    private static final BackupManifest MANIFEST = new BackupManifest(
            0x1234,
            FULL,
            3,
            0xABCD,
            List.of(new BackupManifest.File("000012.sst", 1 << 20), new BackupManifest.File("CURRENT", 16)),
            List.of(new BackupManifest.Part((1 << 20) + 16, HashChain.of(new byte[5]))));

    @Test
    void decodingReversesEncoding() throws BackupException {
        assertThat(LogSegment.decode("s", NAME, SEGMENT.encode())).isEqualTo(SEGMENT);
        assertThat(BackupManifest.decode("m", FULL, MANIFEST.encode())).isEqualTo(MANIFEST);
    }

    @Test
    void namesAreParsedAndSortInLogOrder() {
        assertThat(ObjectNames.segment(NAME.text())).isEqualTo(NAME);
        assertThat(ObjectNames.full(FULL.manifest())).isEqualTo(FULL);
        assertThat(ObjectNames.full(FULL.part(12))).isEqualTo(FULL);
        assertThat(new LogSegmentName(10, 11, 1, 1, TIME).text()).isGreaterThan(NAME.text());
        for (String other :
                List.of("log/x", NAME.text() + "x", "full/1/manifest", FULL.text(), "log/" + "9".repeat(70))) {
            assertThat(ObjectNames.segment(other)).isNull();
            assertThat(ObjectNames.full(other)).isNull();
        }
        assertThat(ObjectNames.segment(NAME.text().replace("20261121", "20261399")))
                .isNull();
    }

    @Test
    void everyChangedByteIsDetected() {
        byte[] segment = SEGMENT.encode();
        byte[] manifest = MANIFEST.encode();
        for (int at = 0; at < segment.length; at++) {
            byte[] damaged = segment.clone();
            damaged[at] ^= 4;
            assertThatThrownBy(() -> LogSegment.decode("s", NAME, damaged)).hasMessageContaining("s is damaged");
        }
        for (int at = 0; at < manifest.length; at++) {
            byte[] cut = Arrays.copyOf(manifest, at);
            assertThatThrownBy(() -> BackupManifest.decode("m", FULL, cut)).isInstanceOf(BackupException.class);
        }
    }

    @Test
    void aRenamedObjectIsDetected() {
        LogSegmentName other = new LogSegmentName(7, 9, 4, 13, TIME);
        assertThatThrownBy(() -> LogSegment.decode("s", other, SEGMENT.encode()))
                .hasMessageContaining("s was renamed; its original name is " + NAME.text());
        FullBackupName later = new FullBackupName(7, 4, 12, TIME.plusMillis(1));
        assertThatThrownBy(() -> BackupManifest.decode("m", later, MANIFEST.encode()))
                .hasMessageContaining("m was renamed");
    }

    /// An attacker who can write to the storage can compute a valid hash.
    @Test
    void invalidContentWithAValidHashIsRefused() {
        Random random = new Random(11);
        for (int run = 0; run < 20_000; run++) {
            boolean isSegment = random.nextBoolean();
            byte[] original = isSegment ? SEGMENT.encode() : MANIFEST.encode();
            int length = original.length - HashChain.BYTES - (random.nextInt(4) == 0 ? random.nextInt(40) : 0);
            byte[] changed = Arrays.copyOf(original, length + HashChain.BYTES);
            int at = random.nextInt(length);
            byte before = changed[at];
            changed[at] = (byte) random.nextInt();
            HashChain.appendHash(ByteBuffer.wrap(changed).position(length));
            boolean isSame = length == original.length - HashChain.BYTES && changed[at] == before;
            try {
                if (isSegment) {
                    LogSegment.decode("s", NAME, changed);
                } else {
                    BackupManifest.decode("m", FULL, changed);
                }
                // Some bytes can have any value: payloads, state hashes, file names.
                assertThat(length).isEqualTo(original.length - HashChain.BYTES);
            } catch (BackupException e) {
                assertThat(isSame).as(e.getMessage()).isFalse();
            }
        }
    }

    static byte[] inEarlierFormat(byte[] object) {
        return HashChain.appendHash(
                ByteBuffer.wrap(object.clone()).put(7, (byte) 2).position(object.length - HashChain.BYTES));
    }

    @Test
    void objectsOfAnEarlierBuildAreRefused() {
        assertThatThrownBy(() -> LogSegment.decode("s", NAME, inEarlierFormat(SEGMENT.encode())))
                .hasMessageContainingAll("s was written by another build of Althing, in format 2", "restore it with");
        assertThatThrownBy(() -> BackupManifest.decode("m", FULL, inEarlierFormat(MANIFEST.encode())))
                .hasMessageContaining("m was written by another build of Althing, in format 2");
    }
}
