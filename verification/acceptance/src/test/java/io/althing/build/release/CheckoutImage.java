package io.althing.build.release;

import io.althing.build.ProgramFolder;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// Builds the image of a checkout that Maven has packaged, with the code of `./althing release`.
public final class CheckoutImage {
    /// The version from which the tests of an upgrade start.
    public static final String LAST_VERSION = "1.1.0";

    private static final String LAST_COMMIT = "f41de958b9dd59285c2144f1b11be343d3a43cf8";

    /// Takes the program and the running JDK as they are, and packs the few programs that the chart
    /// calls with their libraries. The second JIT compiler would only cost time in a short test.
    private static final String FROM_THIS_MACHINE = """
        cd "$1" && mkdir -p program mounted/runtime base/tmp
        cp "$2/althing.jar" "$2/jvm.options" "$2/default-heap.sh" program
        cp -r "$2/lib" mounted
        ln -s /mounted/lib /mounted/runtime program
        printf '%s\\n' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-BytecodeVerificationRemote >>program/jvm.options
        tar -C "$3" -ch --ignore-failed-read --exclude=src.zip --exclude=ct.sym --exclude=classes.jsa \\
            --exclude='*nocoops*' bin/java conf lib | tar -C mounted/runtime -x
        programs='/bin/sh /bin/bash /bin/sleep'
        loaded=$(/sbin/ldconfig -p | grep -oE '/.*/lib(stdc..|z|rt|dl|pthread)[.]so[.][0-9]$')
        linked=$(ldd $programs $loaded | grep -oE '/[^ ]+ ' | sort -u)
        cp -L --parents $programs $loaded $linked base
        chmod -R a+rX base mounted
        tar -C base -cf base.tar .
        """;

    private final Path checkout;
    private final Path work;
    private final Programs programs;
    private final Platform platform = Stream.of(Platform.values())
            .filter(Platform::isThisMachine)
            .findFirst()
            .orElseThrow();

    /// @param work an empty folder on the disk of the checkout
    public CheckoutImage(Path checkout, Path work) {
        this.checkout = checkout.toAbsolutePath().normalize();
        this.work = work.toAbsolutePath();
        this.programs = new Programs(this.checkout.resolve("target/checkout-image.log"));
    }

    /// Writes the image of a release: Debian's base, a linked runtime, and the files of the archive.
    public void writeAsReleased(Path file) throws IOException {
        ForeignPrograms.find("mmdebstrap");
        Path inputs = checkout.resolve("target/release-inputs");
        programs.run(
                "env",
                "JAVA_HOME=" + System.getProperty("java.home"),
                checkout.resolve("build/release-inputs"),
                inputs,
                platform.id());
        ProgramFolder.create(checkout, platform.id(), work.resolve("program"));
        // The second JIT compiler would only cost time in a test.
        Files.writeString(work.resolve("program/jvm.options"), "-XX:TieredStopAtLevel=1\n", StandardOpenOption.APPEND);
        new JavaRuntime(programs, platform, inputs.resolve(platform.id() + "/jdk"))
                .link(work.resolve("program/runtime"), inputs.resolve("authorities"));
        AotCache.addTo(work.resolve("program"), programs, Instant.EPOCH);
        write(file, inputs.resolve(platform.id() + "/base.tar"));
    }

    /// Returns the image of the checkout as [#writeAsReleased] writes it, with the name
    /// `althing:test`. The file is kept until the program or `ops/image` changes.
    public static Path ofCurrentProgram(Path checkout) throws IOException {
        Path folder = Files.createDirectories(checkout.resolve("target/test-images"));
        return once(folder.resolve(fingerprint(checkout) + ".tar"), draft -> {
            // An image has 180 MB, so only the newest is kept.
            for (Path old : Packer.filesIn(folder)) {
                if (old.toString().endsWith(".tar")) {
                    Files.delete(old);
                }
            }
            new CheckoutImage(checkout, draft.getParent()).writeAsReleased(draft);
        });
    }

    /// The files of the last release.
    ///
    /// @param ops its folder `ops`
    /// @param image the archive of `althing:VERSION`
    public record Released(Path ops, Path image) {}

    /// Lets the last release build its own image. The first call takes some minutes.
    public static Released ofLastRelease(Path checkout) throws IOException {
        ForeignPrograms.find("mmdebstrap");
        Path source = checkout.resolve("target/releases/source-" + LAST_VERSION);
        Path image = once(source.resolveSibling("image-" + LAST_VERSION + ".tar"), draft -> {
            var programs = new Programs(checkout.resolve("target/checkout-image.log"));
            programs.run("rm", "-rf", source);
            programs.run("git", "clone", "--quiet", "--shared", "--no-checkout", checkout, source);
            programs.run("git", "-C", source, "checkout", "--quiet", LAST_COMMIT);
            String java = "ALTHING_JAVA_HOME=" + System.getProperty("java.home");
            Path inputs = checkout.resolve("target/release-inputs");
            programs.run("env", java, source.resolve("althing"), "release", "--only", "image", "--inputs", inputs);
            Files.move(
                    Packer.filesIn(source.resolve("target/release")).stream()
                            .filter(file -> file.toString().endsWith(".tar"))
                            .findFirst()
                            .orElseThrow(),
                    draft);
        });
        return new Released(source.resolve("ops"), image);
    }

    private interface Builder {
        void write(Path draft) throws IOException;
    }

    /// Builds a file unless it exists. Test classes run in several JVMs at once.
    private static synchronized Path once(Path file, Builder builder) throws IOException {
        Path lock = Files.createDirectories(file.getParent()).resolve("image.lock");
        try (var channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                var _ = channel.lock()) {
            if (!Files.exists(file)) {
                Path work = Files.createTempDirectory(file.getParent(), "image");
                try {
                    builder.write(work.resolve("image.tar"));
                    Files.move(work.resolve("image.tar"), file, StandardCopyOption.ATOMIC_MOVE);
                } finally {
                    FileTrees.delete(work);
                }
            }
            return file;
        }
    }

    private static String fingerprint(Path checkout) throws IOException {
        var sum = new CRC32();
        for (String folder : List.of("ops/image", "programs/server/target/althing")) {
            for (Path file : Packer.filesIn(checkout.resolve(folder))) {
                // The program's caches are not part of the image.
                if (folder.equals("ops/image") || file.toString().matches(".*[.](jar|options|sh)")) {
                    sum.update(Files.readAllBytes(file));
                }
            }
        }
        return Long.toHexString(sum.getValue());
    }

    /// Writes an image with the same settings and scripts in a few seconds, without a download.
    ///
    /// @return the folder with Java and the libraries, which containers need at `/mounted`. To pack
    ///     and unpack it would take as long as the rest of a short test
    public Path writeFromThisMachine(Path file) throws IOException {
        programs.run(
                "sh",
                "-ec",
                FROM_THIS_MACHINE,
                "-",
                work,
                checkout.resolve("programs/server/target/althing"),
                System.getProperty("java.home"));
        write(file, work.resolve("base.tar"));
        return work.resolve("mounted");
    }

    private void write(Path file, Path base) throws IOException {
        new Image(new Packer(programs, Instant.EPOCH), checkout.resolve("ops/image"), work.resolve("image"))
                .write(file, "test", platform, base, work.resolve("program"));
    }
}
