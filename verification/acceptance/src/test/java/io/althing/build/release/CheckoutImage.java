package io.althing.build.release;

import io.althing.build.ProgramFolder;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;

/// Builds the image of a checkout that Maven has packaged, with the code of `./althing release`.
public final class CheckoutImage {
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
        new JavaRuntime(programs, platform, inputs.resolve(platform.id() + "/jdk"))
                .link(work.resolve("program/runtime"), inputs.resolve("authorities"));
        write(file, inputs.resolve(platform.id() + "/base.tar"));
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
