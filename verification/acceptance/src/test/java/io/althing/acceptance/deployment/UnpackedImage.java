package io.althing.acceptance.deployment;

import static io.althing.acceptance.deployment.Deployment.at;

import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A container image that umoci has verified and unpacked, and whose programs bubblewrap runs.
///
/// @param root the image's file system
/// @param config the image's settings, such as `User` and `Entrypoint`
record UnpackedImage(Path root, Object config) {
    static UnpackedImage of(Path tar, Path folder) throws IOException {
        Path layout = Files.createDirectories(folder.resolve("layout"));
        run("tar", "-xf", tar.toString(), "-C", layout.toString());
        // umoci reads only OCI's media types.
        String converted = folder.resolve("converted") + ":image";
        run("skopeo", "copy", "oci:" + layout, "oci:" + converted);
        Path root = folder.resolve("root");
        run("umoci", "raw", "unpack", "--image", converted, root.toString());
        Object manifest = blob(layout, at(json(layout.resolve("index.json")), "manifests.0.digest"));
        return new UnpackedImage(root, at(blob(layout, at(manifest, "config.digest")), "config"));
    }

    private static Object blob(Path layout, String digest) throws IOException {
        return json(layout.resolve("blobs").resolve(digest.replace(':', '/')));
    }

    static Object json(Path file) throws IOException {
        return Deployment.documents(Files.readString(file)).getFirst();
    }

    static String run(String... command) throws IOException {
        return ChildProgram.of(command).limit(Duration.ofMinutes(5)).run().orThrow();
    }

    /// Returns the numbers of the user and the group, such as `10001:10001`.
    String user() {
        return at(config, "User");
    }

    /// Returns the start of a command that runs as the image's user, without capabilities, on the
    /// image's file system, which is read-only. The environment is empty, and `/tmp` is writable.
    /// All processes end with the command. The caller appends more options of bubblewrap, and a program.
    List<String> sandbox() {
        String[] ids = user().split(":");
        List<String> command = new ArrayList<>();
        command.addAll(List.of("setpriv", "--reuid=" + ids[0], "--regid=" + ids[1], "--clear-groups"));
        command.addAll(List.of("bwrap", "--unshare-user", "--unshare-pid", "--die-with-parent", "--clearenv"));
        command.addAll(List.of("--ro-bind", root.toString(), "/", "--proc", "/proc", "--dev", "/dev"));
        command.addAll(List.of("--tmpfs", "/tmp", "--chdir", "/"));
        return command;
    }
}
