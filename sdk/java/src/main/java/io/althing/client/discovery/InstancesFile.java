package io.althing.client.discovery;

import io.althing.api.v1.SubscribeResponse;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Stores the last known instances of a service on disk. The file's modification time records when
/// the cluster last confirmed them. Failures are only logged.
final class InstancesFile {
    private static final System.Logger LOG = System.getLogger(InstancesFile.class.getName());

    private final Path file;
    private long savedRevision;
    private boolean isClosed;

    /// The instances read from the file.
    ///
    /// @param age the time since the cluster last confirmed them
    record Saved(SubscribeResponse instances, Duration age) {}

    InstancesFile(Path folder, String service) {
        this.file = folder.resolve(URLEncoder.encode(service, StandardCharsets.UTF_8) + ".instances");
    }

    @Nullable
    Saved read() {
        try {
            SubscribeResponse instances = SubscribeResponse.parseFrom(Files.readAllBytes(file));
            Duration age = Duration.between(Files.getLastModifiedTime(file).toInstant(), Instant.now());
            return new Saved(instances, age.isNegative() ? Duration.ZERO : age);
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot read the saved instances " + file, e);
            return null;
        }
    }

    /// Waits for a write that is running, and ignores all later ones.
    synchronized void close() {
        isClosed = true;
    }

    synchronized void write(SubscribeResponse instances) {
        if (isClosed) {
            return;
        }
        try {
            if (instances.getRevision() == savedRevision) {
                Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
                return;
            }
            Files.createDirectories(file.toAbsolutePath().getParent());
            // Write to a temporary file with a unique name, because another process may use the same folder.
            Path temporary = Files.createTempFile(file.toAbsolutePath().getParent(), "althing", ".tmp");
            Files.write(temporary, instances.toByteArray());
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            savedRevision = instances.getRevision();
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot save the instances to " + file, e);
        }
    }
}
