package io.althing.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.althing.fuzz.Corpus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/// Segment files with torn or damaged content.
class JournalSegmentFuzzTest {
    private static final int RECORD_BYTES_MAX = 1 << 16;

    static List<byte[]> corpus() {
        return Corpus.of("segment");
    }

    @MethodSource("corpus")
    @FuzzTest
    void aScanFindsWholeBatchesAndSaysWhereTheyEnd(byte[] input) {
        SegmentHeader header;
        try {
            header = SegmentHeader.decode(Path.of("segment"), ByteBuffer.wrap(input));
        } catch (IllegalArgumentException | JournalException _) {
            return;
        }
        SegmentScan scan = SegmentScan.of(input, header, RECORD_BYTES_MAX);
        try {
            int before = SegmentHeader.BYTES;
            do {
                while (scan.next() instanceof SegmentScan.Batch batch) {
                    assertThat(batch.end()).isGreaterThan(before).isEqualTo(scan.end());
                    assertThat(batch.syncedEnd()).isLessThan(batch.end());
                    before = batch.end();
                }
                assertThat(scan.end()).isBetween(before, input.length);
                assertThat(scan.dataEnd()).isBetween(scan.end(), input.length);
            } while (scan.skipDamage() != null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The header is valid; the rest is fuzzed.
    @MethodSource("corpus")
    @FuzzTest
    void whatFollowsAGoodHeaderMayBeAnything(byte[] input) {
        byte[] good = Corpus.of("segment").getFirst();
        byte[] mixed = Arrays.copyOf(good, SegmentHeader.BYTES + input.length);
        System.arraycopy(input, 0, mixed, SegmentHeader.BYTES, input.length);
        aScanFindsWholeBatchesAndSaysWhereTheyEnd(mixed);
    }

    @Test
    void slice() {
        Corpus.fuzz("segment", this::aScanFindsWholeBatchesAndSaysWhereTheyEnd);
        Corpus.fuzz("segment", this::whatFollowsAGoodHeaderMayBeAnything);
    }
}
