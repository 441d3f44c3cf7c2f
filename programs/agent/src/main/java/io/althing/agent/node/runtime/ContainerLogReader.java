package io.althing.agent.node.runtime;

import io.althing.feature.kubernetes.logs.LogRequest;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Sends the log of one run of a container to one client, with the filters of its [LogRequest].
public final class ContainerLogReader {
    private static final long POLL_MILLIS = 100;
    private static final int TEXT_START = ContainerLog.TIME_LENGTH + 3;

    private final ContainerLog log;
    private final int run;
    private final LogRequest request;
    private final CountDownLatch cancelled = new CountDownLatch(1);
    private final byte[] since;
    private long bytesLeft;
    private long linesToSkip;
    private long linesLeft;
    private boolean isAtLineStart = true;

    private interface Lines {
        void accept(byte[] line) throws IOException;
    }

    public ContainerLogReader(ContainerLog log, int run, LogRequest request) {
        this.log = log;
        this.run = run;
        this.request = request;
        this.since = ContainerLog.TIME
                .format(Instant.ofEpochMilli(request.sinceMillis()))
                .getBytes(StandardCharsets.UTF_8);
        this.bytesLeft = request.limitBytes();
        // The log can grow between the pass that counts its lines and the pass that sends them.
        this.linesLeft = request.follows() ? Long.MAX_VALUE : request.tailLines();
    }

    /// Makes [#sendTo] return soon. Any thread may call it.
    public void cancel() {
        cancelled.countDown();
    }

    public void sendTo(OutputStream out) throws IOException, InterruptedException {
        if (request.tailLines() < Long.MAX_VALUE) {
            linesToSkip = -request.tailLines();
            read(false, line -> linesToSkip += isComplete(line) ? 1 : 0, out);
        }
        read(request.follows(), line -> send(line, out), out);
        out.flush();
    }

    private static boolean isComplete(byte[] line) {
        return line[TEXT_START - 2] == 'F';
    }

    private void send(byte[] line, OutputStream out) throws IOException {
        if (linesToSkip > 0) {
            linesToSkip -= isComplete(line) ? 1 : 0;
        } else if (linesLeft > 0 && Arrays.compare(line, 0, since.length, since, 0, since.length) >= 0) {
            if (request.hasTimestamps() && isAtLineStart) {
                write(out, line, 0, ContainerLog.TIME_LENGTH + 1);
            }
            isAtLineStart = isComplete(line);
            linesLeft -= isAtLineStart ? 1 : 0;
            write(out, line, TEXT_START, line.length - TEXT_START - (isAtLineStart ? 0 : 1));
        }
    }

    private void write(OutputStream out, byte[] line, int from, int length) throws IOException {
        int count = (int) Math.min(length, bytesLeft);
        out.write(line, from, count);
        bytesLeft -= count;
        if (bytesLeft == 0) {
            cancel();
        }
    }

    private void read(boolean follows, Lines lines, OutputStream out) throws IOException, InterruptedException {
        int done = -1;
        while (cancelled.getCount() > 0) {
            boolean isOpen = follows && log.isOpen(run);
            Integer part = log.parts(run).higher(done);
            if (part != null) {
                readPart(part, follows, lines, out);
                done = part;
            } else if (!isOpen || cancelled.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                return;
            }
        }
    }

    private void readPart(int part, boolean follows, Lines lines, OutputStream out)
            throws IOException, InterruptedException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(log.file(run, part)))) {
            var line = new ByteArrayOutputStream();
            boolean isGrowing;
            do {
                // Check whether the log can still grow before reading it, so that lines written in between are not
                // missed.
                isGrowing = follows && log.isOpen(run) && log.parts(run).higher(part) == null;
                for (int next = in.read(); next >= 0 && cancelled.getCount() > 0; next = in.read()) {
                    line.write(next);
                    if (next == '\n' && line.size() > TEXT_START) {
                        lines.accept(line.toByteArray());
                        line.reset();
                    }
                }
                out.flush();
            } while (isGrowing && !cancelled.await(POLL_MILLIS, TimeUnit.MILLISECONDS));
        } catch (NoSuchFileException _) {
            // The part was already deleted, because the container prints faster than the client reads.
        }
    }
}
