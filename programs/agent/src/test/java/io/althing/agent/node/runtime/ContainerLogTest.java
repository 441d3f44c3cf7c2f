package io.althing.agent.node.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.kubernetes.logs.LogRequest;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerLogTest {
    private static final long ALL = Long.MAX_VALUE;

    private final Path folder;

    ContainerLogTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private ContainerLog logOf(int bytesMax, int run, String text) {
        var log = new ContainerLog(folder, bytesMax);
        log.write(run, new ByteArrayInputStream(text.getBytes(UTF_8)));
        return log;
    }

    private static String read(ContainerLog log, boolean hasTimestamps, long sinceMillis, long tail, long limit)
            throws Exception {
        var out = new ByteArrayOutputStream();
        new ContainerLogReader(log, 0, new LogRequest("", "", false, false, hasTimestamps, sinceMillis, tail, limit))
                .sendTo(out);
        return out.toString(UTF_8);
    }

    @Test
    void linesAreSelectedAsKubectlAsks() throws Exception {
        String longLine = "é".repeat(20_000) + "\n";
        ContainerLog log = logOf(1 << 20, 0, "one\n\n" + longLine + "last\n");

        assertThat(read(log, false, 0, ALL, ALL)).isEqualTo("one\n\n" + longLine + "last\n");
        assertThat(read(log, false, 0, 2, ALL)).isEqualTo(longLine + "last\n");
        assertThat(read(log, false, 0, 0, ALL)).isEmpty();
        assertThat(read(log, false, 0, ALL, 2)).isEqualTo("on");
        assertThat(read(log, false, System.currentTimeMillis() + 60_000, ALL, ALL))
                .isEmpty();
        assertThat(read(log, true, 0, 2, ALL)).matches("\\S{29}Z é+\n\\S{29}Z last\n");
    }

    @Test
    void aTailHasNoMoreLinesThanAskedForWhileTheLogGrows() throws Exception {
        ContainerLog log = logOf(1 << 20, 0, "one\ntwo\n");
        var hasGrown = new AtomicBoolean();
        var out = new ByteArrayOutputStream() {
            /// The reader first flushes when it has counted the lines.
            @Override
            public void flush() {
                if (!hasGrown.getAndSet(true)) {
                    log.write(0, new ByteArrayInputStream("one\ntwo\nthree\n".getBytes(UTF_8)));
                }
            }
        };

        new ContainerLogReader(log, 0, new LogRequest("", "", false, false, false, 0, 1, ALL)).sendTo(out);

        assertThat(out.toString(UTF_8)).hasLineCount(1);
    }

    @Test
    void onlyTheEndOfTheLastTwoRunsIsKept() throws Exception {
        String text = IntStream.range(0, 1000).mapToObj(i -> i + "\n").collect(Collectors.joining());
        String kept = read(logOf(2000, 0, text), false, 0, ALL, ALL);
        assertThat(text).endsWith(kept);
        assertThat(kept.lines().count()).isBetween(25L, 56L);

        logOf(2000, 1, "a");
        logOf(2000, 2, "b");
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("1-0.log", "2-0.log");
    }

    @Test
    void aFollowerGetsEachLineAcrossRotationsUntilTheRunEnds() throws Exception {
        var log = new ContainerLog(folder, 100);
        Pipe printed = Pipe.open();
        Pipe followed = Pipe.open();
        log.begin(0);
        Thread.startVirtualThread(() -> {
            log.write(0, Channels.newInputStream(printed.source()));
            log.end();
        });
        var follower = new FutureTask<>(() -> {
            try (OutputStream out = Channels.newOutputStream(followed.sink())) {
                new ContainerLogReader(log, 0, new LogRequest("", "", true, false, false, 0, ALL, ALL)).sendTo(out);
            }
            return true;
        });
        Thread.startVirtualThread(follower);
        var lines = new BufferedReader(new InputStreamReader(Channels.newInputStream(followed.source()), UTF_8));
        try (OutputStream container = Channels.newOutputStream(printed.sink())) {
            for (int i = 0; i < 5; i++) {
                container.write(("line " + i + "\n").getBytes(UTF_8));
                assertThat(lines.readLine()).isEqualTo("line " + i);
            }
        }
        assertThat(lines.readLine()).isNull();
        assertThat(follower.get()).isTrue();
    }
}
