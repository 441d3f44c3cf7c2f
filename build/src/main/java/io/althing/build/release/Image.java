package io.althing.build.release;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds a container image as a tar file in the OCI image layout. The image has two layers: a base
/// file system, and the program with its runtime. Each instance builds one image.
///
/// The manifest has Docker's media types, which all engines read. OCI's own types have no health
/// check, so Podman would drop it.
final class Image {
    private static final String MEDIA_TYPE = "application/vnd.docker.";
    private static final String MANIFEST = "distribution.manifest.v2+json";
    private static final String BLOBS = "blobs/sha256/";

    private final Packer packer;
    private final Path sources;
    private final Path work;
    private final Path layout;
    private final Properties settings = new Properties();

    /// Reads the settings of the image.
    ///
    /// @param sources the folder `ops/image`
    /// @param work a folder for temporary files, which does not exist yet
    Image(Packer packer, Path sources, Path work) throws IOException {
        this.packer = packer;
        this.sources = sources;
        this.work = work;
        this.layout = work.resolve("layout");
        Files.createDirectories(layout.resolve(BLOBS));
        try (Reader reader = Files.newBufferedReader(sources.resolve("image.properties"))) {
            settings.load(reader);
        }
    }

    /// Writes the image `althing:VERSION`.
    ///
    /// @param base the base file system as a tar file
    /// @param program the folder of an archive with a runtime, which this method moves away
    void write(Path file, String version, Platform platform, Path base, Path program) throws IOException {
        List<String> uncompressed = new ArrayList<>();
        List<Map<String, Object>> layers = new ArrayList<>();
        for (Path tar : List.of(Files.copy(base, work.resolve("base.tar")), programLayer(program))) {
            uncompressed.add("sha256:" + Packer.sha256(tar));
            layers.add(addBlob("image.rootfs.diff.tar.gzip", packer.gzip(tar)));
        }
        Map<String, Object> config = addBlob(
                "container.image.v1+json",
                Map.of(
                        "created", packer.time().toString(),
                        "os", "linux",
                        "architecture", platform.architecture,
                        "config", containerSettings(version),
                        "rootfs", Map.of("type", "layers", "diff_ids", uncompressed)));
        Map<String, Object> manifest = addBlob(
                MANIFEST,
                Map.ofEntries(
                        Map.entry("schemaVersion", 2),
                        Map.entry("mediaType", MEDIA_TYPE + MANIFEST),
                        Map.entry("config", config),
                        Map.entry("layers", layers)));
        String name = "althing:" + version;
        manifest.put("platform", Map.of("os", "linux", "architecture", platform.architecture));
        // containerd does not complete a short name when it imports an image, but Kubernetes asks for the full one.
        manifest.put(
                "annotations",
                Map.of(
                        "org.opencontainers.image.ref.name",
                        name,
                        "io.containerd.image.name",
                        "docker.io/library/" + name));
        writeJson("oci-layout", Map.of("imageLayoutVersion", "1.0.0"));
        writeJson("index.json", Map.of("schemaVersion", 2, "manifests", List.of(manifest)));
        // Without containerd's image store, `docker load` reads only this file.
        List<String> layerPaths = layers.stream().map(Image::path).toList();
        writeJson(
                "manifest.json",
                List.of(Map.of("Config", path(config), "RepoTags", List.of(name), "Layers", layerPaths)));
        for (String entry : List.of("oci-layout", "index.json", "manifest.json", "blobs")) {
            packer.addToTar(file, layout, entry);
        }
    }

    private Path programLayer(Path program) throws IOException {
        Path root = work.resolve("root");
        Path home =
                Files.move(program, Files.createDirectories(root.resolve("opt")).resolve("althing"));
        install("entrypoint", home);
        install("healthcheck", home);
        install("ctl", root.resolve("usr/local/bin"));
        String user = setting("user");
        Path etc = Files.createDirectories(root.resolve("etc"));
        Files.writeString(
                etc.resolve("passwd"),
                "root:x:0:0::/root:/bin/sh\nalthing:x:%s:%s::%s:/bin/false\n".formatted(user, user, setting("volume")));
        Files.writeString(etc.resolve("group"), "root:x:0:\nalthing:x:" + user + ":\n");
        Path layer = work.resolve("program.tar");
        for (String top : List.of("etc", "opt", "usr")) {
            packer.addToTar(layer, root, top);
        }
        // Docker gives a new volume the owner of the folder at which it is mounted.
        for (String folder : List.of(setting("volume"), setting("backups"))) {
            Files.createDirectories(root.resolve(folder.substring(1)));
            packer.addToTar(layer, root, folder.substring(1), user, "u=rwx,go=,a-s");
        }
        return layer;
    }

    private void install(String script, Path folder) throws IOException {
        packer.programs().run("install", "-D", "--mode=755", sources.resolve(script), folder.resolve(script));
    }

    private Map<String, Object> containerSettings(String version) {
        List<String> check = new ArrayList<>(List.of("CMD"));
        check.addAll(words("healthcheck"));
        Map<String, Object> ports = Stream.concat(words("ports").stream(), words("protocol-ports").stream())
                .collect(Collectors.toMap(port -> port.contains("/") ? port : port + "/tcp", _ -> Map.of()));
        Map<String, Object> all = new HashMap<>();
        all.put("User", setting("user") + ":" + setting("user"));
        all.put("Entrypoint", words("entrypoint"));
        all.put("Env", words("environment"));
        all.put("ExposedPorts", ports);
        all.put("Volumes", Map.of(setting("volume"), Map.of()));
        all.put("StopSignal", "SIGTERM");
        all.put(
                "Healthcheck",
                Map.of("Test", check, "Interval", nanos(10), "Timeout", nanos(5), "StartPeriod", nanos(600)));
        all.put(
                "Labels",
                Map.of("org.opencontainers.image.title", "Althing", "org.opencontainers.image.version", version));
        return all;
    }

    private static long nanos(int seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }

    private String setting(String name) {
        String value = settings.getProperty(name);
        if (value == null) {
            throw new IllegalStateException(sources.resolve("image.properties") + " does not set " + name);
        }
        return value;
    }

    private List<String> words(String name) {
        return List.of(setting(name).strip().split("\\s+"));
    }

    private Map<String, Object> addBlob(String type, Map<String, ?> json) throws IOException {
        return addBlob(type, Files.writeString(work.resolve("blob.json"), Json.of(json)));
    }

    /// Moves a file into the layout, and returns the descriptor by which other files refer to it.
    private Map<String, Object> addBlob(String type, Path file) throws IOException {
        String hash = Packer.sha256(file);
        Path blob = Files.move(file, layout.resolve(BLOBS + hash));
        return new HashMap<>(
                Map.of("mediaType", MEDIA_TYPE + type, "digest", "sha256:" + hash, "size", Files.size(blob)));
    }

    private static String path(Map<String, Object> descriptor) {
        return String.valueOf(descriptor.get("digest")).replace("sha256:", BLOBS);
    }

    private void writeJson(String name, Object json) throws IOException {
        Files.writeString(layout.resolve(name), Json.of(json));
    }
}
