package io.althing.agent.node.runtime;

import io.althing.store.data.Limit;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Stores the output of the last two runs of a container. The output of a run is split into files
/// named `RUN-PART.log`, and only the last two parts are kept. Each line has the form `TIME F
/// TEXT`, with `P` instead of `F` if the text did not end with a newline.
public final class ContainerLog {
    @Limit(
            of = "log of one run of a container",
            per = Limit.Per.OWNER,
            unit = Limit.Unit.BYTES,
            beyond = "its older half is deleted",
            harmless = "as in Kubernetes, collect the logs that you must keep")
    public static final int BYTES_MAX = 10 << 20;

    static final int TIME_LENGTH = 30;
    static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private static final System.Logger LOG = System.getLogger(ContainerLog.class.getName());
    private static final int LINE_BYTES_MAX = 16 << 10;

    private final Path directory;
    private final int partBytesMax;

    /// The number of the run that is being written, or -1 if there is none.
    private volatile int openRun = -1;

    public ContainerLog(Path directory, int bytesMax) {
        this.directory = directory;
        this.partBytesMax = bytesMax / 2;
    }

    /// Marks a run as open before it starts, so that readers that follow the log wait for its
    /// output.
    public void begin(int run) {
        openRun = run;
    }

    public void end() {
        openRun = -1;
    }

    /// Copies the output of a run to the log files, and blocks until the output ends. If writing
    /// fails, for example on a full disk, the rest is discarded so that the container keeps
    /// running.
    public void write(int run, InputStream output) {
        try (var in = new BufferedInputStream(output)) {
            try {
                Files.createDirectories(directory);
                for (int part : parts(run - 2)) {
                    Files.delete(file(run - 2, part));
                }
                for (int part = 0; writePart(in, file(run, part)); part++) {
                    Files.deleteIfExists(file(run, part - 1));
                }
            } catch (IOException e) {
                LOG.log(System.Logger.Level.WARNING, "event=container_log_not_written reason=\"{0}\"", e.toString());
                in.transferTo(OutputStream.nullOutputStream());
            }
        } catch (IOException _) {
            // The container is gone.
        }
    }

    /// Copies output into one file until the file is full or the output ends. Returns whether more
    /// output may follow.
    private boolean writePart(InputStream in, Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            var text = new ByteArrayOutputStream();
            var line = new ByteArrayOutputStream();
            for (long size = 0; size < partBytesMax; size += line.size()) {
                text.reset();
                int next = in.read();
                for (; next >= 0 && next != '\n'; next = in.read()) {
                    text.write(next);
                    if (text.size() == LINE_BYTES_MAX) {
                        break;
                    }
                }
                if (next < 0 && text.size() == 0) {
                    return false;
                }
                line.reset();
                line.writeBytes(
                        (TIME.format(Instant.now()) + (next == '\n' ? " F " : " P ")).getBytes(StandardCharsets.UTF_8));
                text.writeTo(line);
                line.write('\n');
                line.writeTo(out);
            }
            return true;
        }
    }

    boolean isOpen(int run) {
        return openRun == run;
    }

    Path file(int run, int part) {
        return directory.resolve(run + "-" + part + ".log");
    }

    NavigableSet<Integer> parts(int run) throws IOException {
        NavigableSet<Integer> parts = new TreeSet<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, run + "-*.log")) {
                for (Path file : files) {
                    parts.add(Integer.valueOf(String.valueOf(file.getFileName()).replaceAll(".*-|\\.log", "")));
                }
            }
        }
        return parts;
    }
}
