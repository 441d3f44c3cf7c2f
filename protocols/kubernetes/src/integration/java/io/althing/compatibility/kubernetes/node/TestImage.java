package io.althing.compatibility.kubernetes.node;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/// Builds an image with `umoci`, and publishes it with `skopeo`.
public final class TestImage {
    private final Path folder;

    public TestImage(Path parent) throws IOException {
        this.folder = Files.createTempDirectory(parent, "image");
        run("umoci", "init", "--layout=layout");
        run("umoci", "new", "--image=layout:image");
    }

    /// Creates the folder `files` with BusyBox and the user `app`, and returns its path.
    static Path busyboxFiles(Path parent) throws IOException {
        ChildProgram.of("sh", "-ec", """
            umask 022
            mkdir -p files/bin files/etc
            cp "$0" files/bin/busybox
            for name in $("$0" --list); do [ $name = busybox ] || ln files/bin/busybox files/bin/$name; done
            echo app:x:1234:77::/home/app:/bin/sh >files/etc/passwd
            echo extra:x:88:app >files/etc/group
            """, ForeignPrograms.find("busybox").toString())
                .in(parent)
                .run()
                .orThrow();
        return parent.resolve("files");
    }

    /// Adds a layer with the content of a folder.
    ///
    /// @param options further arguments of `tar`
    public TestImage layer(Path root, String... options) throws IOException {
        ChildProgram.of("tar", "-cf", folder + "/layer.tar", "-C", root.toString(), ".")
                .arguments(options)
                .run()
                .orThrow();
        return run("umoci", "raw", "add-layer", "--image=layout:image", "layer.tar");
    }

    /// @param flags such as `--config.user=1000`
    public TestImage config(String... flags) throws IOException {
        return run(
                "umoci",
                Stream.concat(Stream.of("config", "--image=layout:image"), Stream.of(flags))
                        .toArray(String[]::new));
    }

    public TestImage archive(Path file, String name) throws IOException {
        run("skopeo", "copy", "oci:layout:image", "oci-archive:archive.tar:" + name);
        Files.move(folder.resolve("archive.tar"), file, StandardCopyOption.ATOMIC_MOVE);
        return this;
    }

    /// Pushes the image in Docker's format, which most registries serve.
    public TestImage push(String name) throws IOException {
        return run(
                "skopeo", "copy", "--format=v2s2", "--dest-tls-verify=false", "oci:layout:image", "docker://" + name);
    }

    private TestImage run(String program, String... arguments) throws IOException {
        ChildProgram.of(ForeignPrograms.find(program), arguments)
                .in(folder)
                .run()
                .orThrow();
        return this;
    }
}
