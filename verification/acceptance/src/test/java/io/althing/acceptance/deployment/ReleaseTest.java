package io.althing.acceptance.deployment;

import static io.althing.acceptance.deployment.Deployment.OPS;
import static io.althing.acceptance.deployment.Deployment.at;
import static io.althing.acceptance.deployment.UnpackedImage.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.testkit.process.ChaosNetwork;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Checks the files of `./althing release` on an x86-64 machine. It needs root and the programs that
/// docs/contribute/release.md lists, and fails without them.
@Tag("thorough")
@Timeout(900)
class ReleaseTest {
    private static final int MEMBERS = 3;

    /// Unpacks an archive, starts a member and writes a key, as a new user does.
    private static final String FIRST_PUT = """
        set -e
        began=$(date +%s%3N)
        cd /tmp && tar -xzf /opt/archive.tar.gz && cd althing-*
        bin/althing up --detach
        bin/althing ctl put greeting hello
        echo "$(uname -m): first put after $(($(date +%s%3N) - began)) ms"
        """;

    /// Lets the kernel run programs for arm64 with QEMU, only in a namespace of the command that follows.
    /// The namespace maps the first 65,536 users to themselves. Root must write those maps from outside.
    private static final String WITH_QEMU = """
        mkfifo created mapped
        unshare --user --mount sh -ec 'echo >created; read _ <mapped; exec sh -ec "$0" - "$@"' '
            mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
            grep ^: /usr/lib/binfmt.d/qemu-aarch64.conf >/proc/sys/fs/binfmt_misc/register
            exec "$@"' "$@" &
        read _ <created
        echo 0 0 65536 >/proc/$!/uid_map && echo 0 0 65536 >/proc/$!/gid_map
        echo >mapped
        wait $!
        """;

    @TempDir
    static Path folder;

    private static Path release;
    private static UnpackedImage image;

    @BeforeAll
    static void unpackTheImage() throws IOException {
        String given = System.getProperty("althing.release", "");
        assumeTrue(!given.isEmpty(), "-Dalthing.release names no folder of a release");
        assertThat(run("id", "-u").strip()).as("the user, who must be root").isEqualTo("0");
        release = OPS.resolveSibling(given);
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        image = UnpackedImage.of(file("-image-linux-x86_64.tar"), folder.resolve("x86_64"));
    }

    private static List<Path> filesIn(Path parent) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            return files.sorted().toList();
        }
    }

    /// Returns the file of the release whose name is `althing-VERSION` and then matches the pattern.
    private static Path file(String pattern) throws IOException {
        return filesIn(release).stream()
                .filter(file -> file.getFileName().toString().matches("althing-((?!image).)*" + pattern))
                .findFirst()
                .orElseThrow(() -> new AssertionError(release + " has no file " + pattern));
    }

    @Test
    void theChecksumsAreRightAndComplete() throws IOException {
        String checked = ChildProgram.of("sha256sum", "--check", "--strict", "SHA256SUMS")
                .in(release)
                .run()
                .orThrow();
        for (Path file : filesIn(release)) {
            String name = file.getFileName().toString();
            if (!name.matches("SHA256SUMS.*|.*-maven\\.zip")) {
                assertThat(checked).contains(name + ": OK");
            }
        }
    }

    /// Returns a command that follows [#FIRST_PUT] on the base of an image. The image's `/opt` is
    /// hidden, so the machine has no Java.
    private static ChildProgram firstPut(UnpackedImage base, String archive, String... options) throws IOException {
        // The image's user may not be able to enter the folder of the release.
        Path copy = Files.copy(
                file(archive), Files.createTempDirectory(folder, "archive").resolve("archive"));
        run("chmod", "a+rX", copy.getParent().toString(), copy.toString());
        return ChildProgram.of(base.sandbox())
                .arguments("--unshare-net", "--tmpfs", "/opt", "--ro-bind", copy.toString(), "/opt/archive.tar.gz")
                .arguments("--setenv", "PATH", "/usr/bin", "--setenv", "HOME", "/tmp")
                .arguments(options)
                .arguments("sh", "-c", FIRST_PUT)
                .limit(Duration.ofMinutes(10));
    }

    /// Prints the time of the first put, so that each run records it.
    private static void printTime(String what, String output) {
        long millis = Long.parseLong(output.replaceFirst("(?s).*first put after (\\d+) ms.*", "$1"));
        System.out.println(what + ": the first put came " + millis + " ms after the start of unpacking");
    }

    @Test
    void theArchiveForLinuxNeedsNoJava() throws IOException {
        String output = firstPut(image, "-linux-x86_64.tar.gz").run().orThrow();

        assertThat(output).contains("written at revision 2", "x86_64: first put");
        printTime("x86-64", output);
    }

    @Test
    void thePlainArchiveNeedsAJreButNoCompiler() throws IOException {
        assertThat(firstPut(image, "-any.tar.gz").run().output()).contains("no JRE 25 found");
        Path jre = image.root().resolve("opt/althing/runtime");
        assertThat(jre.resolve("bin/javac")).doesNotExist();

        String output = firstPut(image, "-any.tar.gz", "--ro-bind", jre.toString(), "/opt/jre")
                .run()
                .orThrow();

        assertThat(output).contains("written at revision 2", "x86_64: first put");
    }

    @Test
    void theArchiveForArm64RunsUnderQemu() throws IOException {
        Path own = folder.resolve("aarch64");
        UnpackedImage arm = UnpackedImage.of(file("-image-linux-aarch64.tar"), own);

        // The second JIT compiler is very slow under QEMU.
        String options = "-XX:TieredStopAtLevel=1";
        String output = firstPut(arm, "-linux-aarch64.tar.gz", "--setenv", "JAVA_TOOL_OPTIONS", options)
                .wrappedIn(List.of("sh", "-ec", WITH_QEMU, "-"))
                .in(own)
                .run()
                .orThrow();

        assertThat(output).contains("written at revision 2", "aarch64: first put");
        printTime("arm64 under QEMU", output);
    }

    @Test
    void anArchiveRefusesAnotherProcessor() throws IOException {
        assertThat(firstPut(image, "-linux-aarch64.tar.gz").run().output())
                .contains("this archive is for linux-aarch64, but this machine is Linux x86_64");
    }

    @Test
    void theBillOfMaterialsHasEachLibraryWithItsHash() throws Exception {
        List<Map<String, Object>> components =
                at(UnpackedImage.json(file("-image-linux-x86_64.cdx.json")), "components");
        List<String> hashes = new ArrayList<>();
        for (Path jar : filesIn(image.root().resolve("opt/althing/lib"))) {
            // The folder NAME.native has only a file that was unpacked from the jar beside it.
            if (!jar.getFileName().toString().matches("althing-.*|.*\\.native")) {
                hashes.add(checksum(jar, "SHA-256"));
            }
        }

        assertThat(components.stream().filter(each -> each.containsKey("hashes")))
                .map(each -> Deployment.<String>at(each, "hashes.0.content"))
                .containsExactlyInAnyOrderElementsOf(hashes);
        assertThat(components).map(each -> each.get("name")).contains("rocksdbjni", "preact", "openjdk", "libc6");
    }

    private static String checksum(Path file, String algorithm) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(Files.readAllBytes(file)));
    }

    @Test
    void theBundleHasWhatMavenCentralDemands() throws Exception {
        try (FileSystem bundle = FileSystems.newFileSystem(file("-maven-(unsigned|incomplete).zip"))) {
            List<String> names = new ArrayList<>();
            for (Path module : filesIn(bundle.getPath("io/althing"))) {
                Path version = filesIn(module).getFirst();
                String name = module.getFileName() + "-" + version.getFileName();
                names.add(module.getFileName().toString());
                String pom = Files.readString(version.resolve(name + ".pom"));
                assertThat(pom)
                        .as("the POM of %s, which needs `./althing release --url`", name)
                        .contains("<name>", "<description>", "<url>", "<licenses>", "<developers>", "<scm>");
                List<String> endings = pom.contains("<packaging>pom<")
                        ? List.of(".pom")
                        : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar");
                for (String ending : endings) {
                    Path artifact = version.resolve(name + ending);
                    assertThat(Files.readString(version.resolve(name + ending + ".md5")))
                            .isEqualTo(checksum(artifact, "MD5"));
                    assertThat(Files.readString(version.resolve(name + ending + ".sha1")))
                            .isEqualTo(checksum(artifact, "SHA-1"));
                }
                if (module.endsWith("althing-client")) {
                    assertHas(version.resolve(name + "-sources.jar"), "io/althing/client/Althing.java");
                    assertHas(version.resolve(name + "-javadoc.jar"), "io/althing/client/Althing.html");
                }
            }
            assertThat(names)
                    .contains("althing", "althing-bom", "althing-client", "althing-spring-boot-starter")
                    .contains("althing-testkit", "althing-server");
        }
    }

    @Test
    void theBundleHasTheThinTestKitWithEachArchiveAsItsServer() throws IOException {
        try (FileSystem bundle = FileSystems.newFileSystem(file("-maven-(unsigned|incomplete).zip"))) {
            Path version =
                    filesIn(bundle.getPath("io/althing/althing-embedded")).getFirst();
            String name = "althing-embedded-" + version.getFileName();
            assertHas(version.resolve(name + ".jar"), "io/althing/embedded/EmbeddedAlthing.class");
            for (String platform : List.of("linux-x86_64", "linux-aarch64", "any")) {
                try (FileSystem server = FileSystems.newFileSystem(version.resolve(name + "-" + platform + ".jar"))) {
                    Path archive = server.getPath("io/althing/embedded/server", platform + ".tar.gz");
                    assertThat(Files.mismatch(archive, file("-" + platform + ".tar.gz")))
                            .as("the first byte in which the server for %s differs from its archive", platform)
                            .isEqualTo(-1);
                }
            }
        }
    }

    @Test
    void thePythonPackageHasTheClientAndTheGeneratedApi() throws IOException {
        Path wheel = file("-py3-none-any.whl");
        assertHas(wheel, "althing/aio.py");
        assertHas(wheel, "althing/v1/coordination_pb2_grpc.py");
        assertHas(wheel, "althing/etcd/etcd_pb2.py");
    }

    private static void assertHas(Path jar, String entry) throws IOException {
        try (FileSystem entries = FileSystems.newFileSystem(jar)) {
            assertThat(Files.size(entries.getPath(entry))).isPositive();
        }
    }

    /// The pods of the chart's StatefulSet, each in a network namespace of its own.
    ///
    /// @param container the chart's description of the container
    private record Pods(Object container, ChaosNetwork network, Path files) {
        static Pods render(ChaosNetwork network, Path files) throws IOException {
            String protocols = Deployment.protocols().stream()
                    .map(name -> ",protocols." + name + ".enabled=true")
                    .collect(Collectors.joining());
            String chart = OPS.resolve("helm/althing").toString();
            var objects = Deployment.documents(
                    run("helm", "template", "althing", chart, "-n", "shop", "--set=tls.secretName=a" + protocols));
            Object set = objects.stream()
                    .filter(each -> Objects.equals(at(each, "kind"), "StatefulSet"))
                    .findFirst()
                    .orElseThrow();
            Object user = at(set, "spec.template.spec.securityContext.runAsUser");
            assertThat(image.user()).startsWith(user + ":").doesNotStartWith("0");
            run(OPS.resolve("make-certificates").toString(), files + "/tls", "*.althing-members.shop.svc");
            StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
            for (int pod = 0; pod < MEMBERS; pod++) {
                hosts.append("%s althing-%d.althing-members.shop.svc\n".formatted(network.address(pod), pod));
                Files.createDirectories(files.resolve("data-" + pod));
            }
            // A container runtime creates this file and the mount points.
            Files.writeString(image.root().resolve("etc/hosts"), hosts);
            Files.createDirectories(image.root().resolve("tls/client"));
            Files.createDirectories(image.root().resolve("tls/peer"));
            Files.createDirectories(image.root().resolve("members"));
            Path members = Files.createDirectories(files.resolve("members"));
            for (Object each : objects) {
                if ("ConfigMap".equals(at(each, "kind"))) {
                    for (var entry :
                            Deployment.<Map<String, String>>at(each, "data").entrySet()) {
                        Files.writeString(members.resolve(entry.getKey()), entry.getValue());
                    }
                }
            }
            run("chown", "-R", image.user(), files.toString());
            return new Pods(at(set, "spec.template.spec.containers.0"), network, files);
        }

        /// Returns a command in a pod, with the environment and the volumes of the image and the chart.
        ChildProgram command(int pod, List<String> words) {
            ChildProgram program = ChildProgram.of(image.sandbox());
            for (String variable : Deployment.<List<String>>at(image.config(), "Env")) {
                program.arguments("--setenv").arguments(variable.split("=", 2));
            }
            for (Map<String, String> variable : Deployment.<List<Map<String, String>>>at(container, "env")) {
                program.arguments("--setenv", variable.get("name"), variable.getOrDefault("value", "althing-" + pod));
            }
            for (Map<String, String> mount : Deployment.<List<Map<String, String>>>at(container, "volumeMounts")) {
                String path = mount.get("mountPath");
                switch (mount.get("name")) {
                    case "data" -> program.arguments("--bind", files + "/data-" + pod, path);
                    case "members" -> program.arguments("--ro-bind", files + "/members", path);
                    case "client-tls", "peer-tls" -> program.arguments("--ro-bind", files + "/tls/member", path);
                    default -> program.arguments("--tmpfs", path);
                }
            }
            return network.on(pod, program.arguments(words)).limit(Duration.ofMinutes(5));
        }

        RunningProgram start(int pod, String... moreFlags) throws IOException {
            return command(pod, at(image.config(), "Entrypoint"))
                    .arguments(Deployment.<List<String>>at(container, "args").stream()
                            .map(word -> word.replace("$(POD_NAME)", "althing-" + pod))
                            .toList())
                    .arguments(moreFlags)
                    .start();
        }

        String exec(int pod, String... words) throws IOException {
            return command(pod, List.of(words)).run().orThrow();
        }

        boolean passes(int pod, String hook) {
            try {
                return command(pod, at(container, hook + ".exec.command")).run().exitCode() == 0;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    void threeMembersStartFromTheImageWithTheArgumentsOfTheChart() throws IOException {
        try (ChaosNetwork network = new ChaosNetwork(MEMBERS, true)) {
            Pods pods = Pods.render(network, folder.resolve("pods"));
            assertThat(pods.exec(0, "id", "-un")).isEqualTo("althing\n");
            assertThat(pods.exec(0, "sh", "-c", "! touch /opt/althing/new")).contains("Read-only file system");
            assertThat(pods.passes(0, "readinessProbe")).isFalse();
            try (RunningProgram first = pods.start(0);
                    RunningProgram second = pods.start(1);
                    RunningProgram third = pods.start(2);
                    RunningProgram job = pods.start(0, "--create-cluster")) {
                job.awaitResult().orThrow();
                first.await("the first pod is ready", () -> pods.passes(0, "readinessProbe"));
                second.await("the second pod is ready", () -> pods.passes(1, "readinessProbe"));
                third.await("the third pod is ready", () -> pods.passes(2, "readinessProbe"));
                assertThat(pods.passes(0, "livenessProbe")).isTrue();
                assertThat(pods.passes(0, "lifecycle.preStop")).isTrue();

                pods.exec(0, "ctl", "put", "greeting", "hello");

                for (int pod = 0; pod < MEMBERS; pod++) {
                    String endpoint = "https://althing-" + pod + ".althing-members.shop.svc:2379";
                    assertThat(pods.exec(2, "ctl", "--endpoints", endpoint, "get", "greeting"))
                            .isEqualTo("hello\n");
                }
            }
        }
    }
}
