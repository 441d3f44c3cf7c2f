package io.althing.agent.node.oci;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.agent.node.runtime.ContainerException;
import io.althing.agent.node.runtime.ImageRequest;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.store.data.Digests;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Downloads, unpacks and removes images. Each image has a folder, which appears and disappears
/// atomically. Thread-safe.
///
/// A name is recorded together with the login that has pulled it. So a pod finds a private image on
/// the node only if it has the same login, and must otherwise ask the registry.
final class ImageStore {
    private static final Duration PULL_TIMEOUT = Duration.ofMinutes(30);

    /// Below this free space, downloads stop, and all unused images are removed.
    private static final long FREE_BYTES_MIN = 1L << 30;

    private static final String DISK_FULL = "the disk of the agent's --data-dir needs more than 1 GiB of free space";
    private static final String NAME_ANNOTATION = "org.opencontainers.image.ref.name";

    /// @param id the name with the digest of the manifest
    /// @param settings the entry point, the user and the other defaults for containers
    record Unpacked(String id, Path root, JsonNode settings) {}

    private final HostPrograms programs;
    private final OciSettings settings;
    private final LongSupplier freeBytes;
    private final Path images;
    private final Path names;
    private final Path scratch;

    /// The folder of the image that each container uses, by `POD_UID/CONTAINER`.
    @GuardedBy("this")
    private final Map<String, Path> used = new HashMap<>();

    @GuardedBy("this")
    private final Map<Path, Long> unusedSinceNanos = new HashMap<>();

    /// Each namespace downloads one image at a time, so that replicas share one download, and a slow
    /// registry delays no other namespace.
    private final Set<String> busyNamespaces = ConcurrentHashMap.newKeySet();

    /// A download that has filled the disk deletes its files, so the disk no longer looks full.
    private final AtomicBoolean needsSpace = new AtomicBoolean();

    ImageStore(HostPrograms programs, OciSettings settings, LongSupplier freeBytes) throws IOException {
        this.freeBytes = freeBytes;
        this.programs = programs;
        this.settings = settings;
        this.images = Files.createDirectories(programs.directory().resolve("images"));
        this.names = Files.createDirectories(programs.directory().resolve("names"));
        this.scratch = programs.directory().resolve("scratch");
        programs.delete(scratch);
        Files.createDirectories(scratch);
    }

    /// Provides an image, which stays until [#release].
    Unpacked pull(JsonNode pod, ImageRequest request) throws ContainerException {
        String text = request.container().path("image").asText();
        ImageName name = ImageName.parse(text)
                .orElseThrow(() -> new ContainerException(
                        "InvalidImageName",
                        "the image \"" + text + "\" is invalid. Write [REGISTRY/]name[:TAG][@DIGEST]"));
        try {
            Path work = Files.createTempDirectory(scratch, "");
            try {
                return new Pull(pod, request, name, work).run();
            } finally {
                programs.delete(work);
            }
        } catch (IOException e) {
            String advice = DISK_FULL.equals(e.getMessage())
                    ? ". The node removes unused images and tries again; if that fails, enlarge the disk"
                    : ". Check the name and the imagePullSecrets, or put an archive into the agent's --image-dir";
            throw new ContainerException(
                    ContainerException.PULL_ERROR,
                    "Failed to pull image \"" + text + "\": "
                            + String.valueOf(e.getMessage()).replaceAll("time=\\S+ level=\\S+ msg=", "")
                            + advice);
        }
    }

    synchronized void release(JsonNode pod) {
        used.keySet().removeIf(each -> each.startsWith(Metadata.uid(pod) + "/"));
    }

    /// Keeps an image from being removed, and returns whether the image exists.
    private synchronized boolean retain(String user, Path image) {
        used.put(user, image);
        unusedSinceNanos.remove(image);
        return Files.exists(image);
    }

    void removeUnused() throws IOException {
        long keepNanos = needsSpace.getAndSet(false) || isDiskFull()
                ? 0
                : settings.keepTime().toNanos();
        Path removed = scratch.resolve("removed");
        programs.delete(removed);
        synchronized (this) {
            long now = System.nanoTime();
            for (Path image : list(images)) {
                if (!used.containsValue(image)
                        && now - unusedSinceNanos.computeIfAbsent(image, _ -> now) >= keepNanos) {
                    Files.move(image, Files.createDirectories(removed).resolve(image.getFileName()));
                    unusedSinceNanos.remove(image);
                }
            }
            for (Path link : list(names)) {
                if (Files.notExists(link)) {
                    Files.delete(link);
                }
            }
        }
        programs.delete(removed);
    }

    private boolean isDiskFull() {
        return freeBytes.getAsLong() < FREE_BYTES_MIN;
    }

    static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.sorted().toList();
        }
    }

    private static String hash(String text) {
        return HexFormat.of().formatHex(Digests.sha256().digest(text.getBytes(StandardCharsets.UTF_8)));
    }

    /// One attempt to provide an image: from an archive, from the node, or from the registry.
    private final class Pull {
        private final String namespace;
        private final String user;
        private final ImageRequest request;
        private final ImageName name;
        private final Path work;

        Pull(JsonNode pod, ImageRequest request, ImageName name, Path work) {
            this.namespace = Metadata.namespace(pod);
            this.user =
                    Metadata.uid(pod) + "/" + request.container().path("name").asText();
            this.request = request;
            this.name = name;
            this.work = work;
        }

        Unpacked run() throws IOException, ContainerException {
            Path image = fromArchive() instanceof Path found ? found : byPolicy();
            JsonNode description =
                    ObjectJson.MAPPER.readTree(image.resolve("config.json").toFile());
            return new Unpacked(
                    Files.readString(image.resolve("id")), image.resolve("root"), description.path("config"));
        }

        private @Nullable Path fromArchive() throws IOException {
            for (Path archive :
                    settings.archives() instanceof Path folder ? list(folder.toAbsolutePath()) : List.<Path>of()) {
                JsonNode manifests = manifestsOf(archive);
                for (JsonNode manifest : manifests) {
                    String reference =
                            manifest.path("annotations").path(NAME_ANNOTATION).asText();
                    String fullName =
                            manifest.at("/annotations/io.containerd.image.name").asText(reference);
                    String digest = manifest.path("digest").asText();
                    if (ImageName.parse(fullName)
                            .filter(each -> name.equals(each) || name.equals(each.withDigest(digest)))
                            .isPresent()) {
                        // Older versions of skopeo find a manifest with Docker's media type only without its name.
                        String choice = manifests.size() == 1 ? "" : ":" + reference;
                        return provide(name.withDigest(digest), List.of("oci-archive:" + archive + choice));
                    }
                }
            }
            return null;
        }

        /// A damaged archive stops all pulls. Otherwise a stranger's image with the same name could
        /// come from a registry.
        private JsonNode manifestsOf(Path archive) throws IOException {
            if (!archive.toString().endsWith(".tar")) {
                return ObjectJson.array();
            }
            try {
                return ObjectJson.MAPPER
                        .readTree(programs.run("tar", "-xOf", archive.toString(), "--no-anchored", "index.json"))
                        .path("manifests");
            } catch (IOException e) {
                throw new IOException(archive + " is not an OCI archive, and must be replaced or removed", e);
            }
        }

        private Path byPolicy() throws IOException, ContainerException {
            String policy = request.container().path("imagePullPolicy").asText();
            List<JsonNode> logins = new ArrayList<>(request.logins());
            logins.add(ObjectJson.object());
            synchronized (ImageStore.this) {
                for (JsonNode login : logins) {
                    Path link = linkFor(login);
                    if (!policy.equals("Always") && Files.exists(link) && retain(user, link.toRealPath())) {
                        return link.toRealPath();
                    }
                }
            }
            if (policy.equals("Never")) {
                throw new ContainerException(
                        "ErrImageNeverPull",
                        "Container image \"" + name + "\" is not present with pull policy of Never."
                                + " Change the policy, or put an archive into the agent's --image-dir");
            }
            List<IOException> failures = new ArrayList<>();
            for (JsonNode login : logins) {
                try {
                    return fromRegistry(login);
                } catch (IOException e) {
                    failures.add(e);
                }
            }
            throw failures.getFirst();
        }

        private Path linkFor(JsonNode login) {
            return names.resolve(hash(name + " " + login));
        }

        private Path fromRegistry(JsonNode login) throws IOException {
            // Copy only the credentials. Other fields of a Secret could name a program for skopeo to run.
            ObjectNode file = ObjectJson.object();
            login.forEachEntry((registry, entry) -> {
                String pair = entry.path("username").asText() + ":"
                        + entry.path("password").asText();
                String encoded = Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
                file.withObjectProperty("auths")
                        .putObject(registry)
                        .put("auth", entry.path("auth").asText(encoded));
            });
            String logins = "--authfile=" + Files.write(work.resolve("logins.json"), ObjectJson.bytes(file));
            String tls = "tls-verify=" + !settings.insecureRegistries().contains(name.registry());
            String manifest = programs.run(
                    List.of("skopeo", "inspect", "--raw", logins, "--" + tls, "docker://" + name),
                    PULL_TIMEOUT,
                    this::checkWanted);
            ImageName exact = name.withDigest("sha256:" + hash(manifest));
            if (name.version().startsWith("@") && !name.equals(exact)) {
                throw new IOException("the registry has sent a manifest with another digest");
            }
            Path image = provide(exact, List.of(logins, "--src-" + tls, "docker://" + exact));
            synchronized (ImageStore.this) {
                Files.deleteIfExists(linkFor(login));
                Files.createSymbolicLink(linkFor(login), names.relativize(image));
            }
            return image;
        }

        /// Returns the folder of an image. The folder depends on the repository too, because a
        /// hostile registry can serve the manifest of a private image without having its layers.
        private Path provide(ImageName exact, List<String> source) throws IOException {
            Path image = images.resolve(hash(exact.toString()));
            while (!retain(user, image)) {
                checkDownload();
                if (busyNamespaces.add(namespace)) {
                    try {
                        unpack(exact, source, image);
                    } finally {
                        busyNamespaces.remove(namespace);
                    }
                } else {
                    LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
                }
            }
            return image;
        }

        private void unpack(ImageName exact, List<String> source, Path image) throws IOException {
            request.onDownload().run();
            Path folder = Files.createTempDirectory(work, "");
            String layout = programs.directory().relativize(work) + "/layout:image";
            List<String> copy =
                    new ArrayList<>(List.of("skopeo", "--tmpdir=" + work, "copy", "--quiet", "--remove-signatures"));
            copy.addAll(source);
            copy.addAll(List.of("--dest-oci-accept-uncompressed-layers", "oci:" + layout));
            programs.run(copy, PULL_TIMEOUT, this::checkDownload);
            programs.run(
                    List.of("umoci", "raw", "unpack", "--image", layout, folder + "/root"),
                    PULL_TIMEOUT,
                    this::checkDownload);
            if (!Files.isDirectory(folder.resolve("root"), LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException("a layer replaces the root directory");
            }
            Files.writeString(
                    folder.resolve("config.json"), programs.run("skopeo", "inspect", "--config", "oci:" + layout));
            Files.writeString(folder.resolve("id"), exact.toString());
            // Without this, a power loss could leave an image with empty files.
            programs.run(List.of("sync", "--file-system", folder.toString()), PULL_TIMEOUT, this::checkWanted);
            synchronized (ImageStore.this) {
                if (Files.notExists(image)) {
                    Files.move(folder, image);
                }
            }
        }

        private void checkWanted() throws IOException {
            if (request.isCancelled().getAsBoolean()) {
                throw new IOException("the pod is stopping");
            }
        }

        private void checkDownload() throws IOException {
            checkWanted();
            if (isDiskFull()) {
                needsSpace.set(true);
                throw new IOException(DISK_FULL);
            }
        }
    }
}
