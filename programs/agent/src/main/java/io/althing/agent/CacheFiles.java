package io.althing.agent;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.store.data.Digests;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores cached responses on disk, so that an agent can still answer if it starts while no member
/// is reachable. Each file is named after the hash of query and token, so a client without that
/// token cannot read the response through the agent. Thread-safe.
final class CacheFiles {
    private static final System.Logger LOG = System.getLogger(CacheFiles.class.getName());
    private static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(3);

    private final Path directory;

    /// The files whose last write failed. They contain an old response, so [#confirm] must not
    /// advance their time. Guarded by this.
    @GuardedBy("this")
    private final Set<Path> outdated = new HashSet<>();

    @GuardedBy("this")
    private boolean isClosed;

    /// Creates the directory if needed, and deletes the responses that no member has confirmed for
    /// three days.
    CacheFiles(Path directory) throws IOException {
        // Only the owner may read the directory, because responses can contain data that needs a token.
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
        this.directory = Files.createDirectories(directory, ownerOnly);
        long oldest = System.currentTimeMillis() - KEPT_MILLIS;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                boolean isResponse = file.getFileName().toString().matches("[0-9a-f]{64}");
                if (isResponse && Files.getLastModifiedTime(file).toMillis() < oldest) {
                    Files.delete(file);
                }
            }
        }
    }

    private Path file(String uri, String token) {
        byte[] key = (token + "\n" + uri).getBytes(StandardCharsets.UTF_8);
        byte[] hash = Digests.sha256().digest(key);
        return directory.resolve(HexFormat.of().formatHex(hash));
    }

    /// Stops all further writes, because another agent may soon use the directory.
    synchronized void close() {
        isClosed = true;
    }

    synchronized void write(String uri, String token, CachedResponse cached) {
        if (isClosed) {
            return;
        }
        var bytes = new ByteArrayOutputStream();
        Path file = file(uri, token);
        try (var out = new DataOutputStream(bytes)) {
            out.writeLong(cached.confirmedMillis());
            out.writeInt(cached.response().status());
            out.writeInt(cached.response().headers().size());
            for (Map.Entry<String, String> header : cached.response().headers().entrySet()) {
                out.writeUTF(header.getKey());
                out.writeUTF(header.getValue());
            }
            out.write(cached.response().body());
            Path written = directory.resolve("new");
            Files.write(written, bytes.toByteArray());
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            outdated.remove(file);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=cache_not_written file={0} reason=\"{1}\"", file, e.toString());
            outdated.add(file);
        }
    }

    /// Records in the file that its response was still current at the given time.
    synchronized void confirm(String uri, String token, long confirmedMillis) {
        Path file = file(uri, token);
        if (isClosed || outdated.contains(file)) {
            return;
        }
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(Long.BYTES).putLong(0, confirmedMillis));
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=cache_not_written file={0} reason=\"{1}\"", file, e.toString());
            outdated.add(file);
        }
    }

    @Nullable
    CachedResponse read(String uri, String token) {
        Path file = file(uri, token);
        try (var in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)))) {
            long confirmedMillis = in.readLong();
            int status = in.readInt();
            Map<String, String> headers = new TreeMap<>();
            for (int i = in.readInt(); i > 0; i--) {
                headers.put(in.readUTF(), in.readUTF());
            }
            return new CachedResponse(new ServerResponse(status, headers, in.readAllBytes()), confirmedMillis);
        } catch (NoSuchFileException _) {
            return null;
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=cache_not_read file={0} reason=\"{1}\"", file, e.toString());
            return null;
        }
    }
}
